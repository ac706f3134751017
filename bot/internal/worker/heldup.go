package worker

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// tellHeldUpOwners tells the owners of the groups that an outage of brokers holds up, once, and again at its end. It
// mentions nobody: they can't fix it, and whoever can has the card.
func (b *Batch) tellHeldUpOwners(ctx context.Context, st incident.State, groups []string) {
	cfg := b.w.Config()
	if len(st.ToldChannels) > 0 && !st.IsAiling() {
		for _, channel := range st.ToldChannels {
			b.PostToChannel(channel, b.describeForOthers(ctx, st, channel, "The outage that held up your groups is over",
				"I go on watching them. One that doesn't resume is an incident of its own."))
		}
		b.Step(st, incident.OthersTold{})
	}

	if len(groups) == 0 || !st.IsAiling() || st.Hidden || st.Lead.Kind == incident.SubjectGroup || st.Diagnosis == nil || b.w.Cards.ReadUrgency(st) != diagnose.ActNow {
		return
	}
	if f := st.Diagnosis.Primary(); !f.Class.Is(diagnose.CutsOffClients) || f.Class == diagnose.KafkaUnreachable { // perhaps only the bot is cut off
		return
	}

	byChannel := map[string][]string{}
	for _, name := range groups {
		sub := routing.Ref{Group: name}.Subject()
		channel := cfg.FindOwner(st.Cluster, sub).Channel
		if channel != cfg.ChannelOf(st) && !slices.Contains(st.ToldChannels, channel) {
			byChannel[channel] = append(byChannel[channel], playbooks.Clean(name, card.MaxName))
		}
	}

	channels := slices.Sorted(maps.Keys(byChannel))
	for _, channel := range channels {
		names := byChannel[channel]
		title := "An outage of the brokers holds up " + say.Fitting(len(names), "group ", "groups ") + say.Some(names, len(names))
		b.PostToChannel(channel, b.describeForOthers(ctx, st, channel, title,
			"A partition's leader or the group's coordinator is offline, so restarting the consumers won't help. I will say here when it is over."))
	}

	if len(channels) > 0 {
		b.Step(st, incident.OthersTold{Channels: slices.Concat(st.ToldChannels, channels)})
	}
}

func (b *Batch) describeForOthers(ctx context.Context, st incident.State, channel, title, text string) playbooks.Message {
	m := playbooks.Message{Text: title + ". " + text, Title: playbooks.Rich{{Text: title, Style: playbooks.Bold}}, Summary: playbooks.T(text)}
	if b.w.Config().IsSpokenOf(st, channel) {
		headline := playbooks.Span{Text: playbooks.Root(b.w.Cards.View(st)).Headline().String(), URL: b.LinkTo(ctx, st.ID)}
		m.Subject = playbooks.Rich{headline}
		if team := st.Owner().Team; team != "" {
			m.Subject = append(m.Subject, playbooks.Span{Text: " · team " + team})
		}
	}

	return b.w.Cards.AddCluster(m, st.Cluster)
}

// PostToChannel posts a message that belongs to no thread.
func (b *Batch) PostToChannel(channel string, m playbooks.Message) {
	if b.w.Config().WithoutSlack {
		return
	}

	th := store.Thread{ID: "notice " + b.w.NewID(), Lane: channel}
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := outbox.Encode(outbox.Outgoing{Message: m})
		if err != nil {
			return err
		}
		return errors.Join(tx.SaveThread(ctx, th), b.enqueue(ctx, tx, th, store.KindRoot, body, 1))
	})
}
