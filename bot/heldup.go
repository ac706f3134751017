package bot

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// tellHeldUpOwners tells the owners of the groups that an outage of brokers holds up, once, and again at its end. It
// mentions nobody: they can't fix it, and whoever can has the card.
func (b *batch) tellHeldUpOwners(ctx context.Context, st incident.State, groups []string) {
	cfg := b.s.cfg()
	if len(st.ToldChannels) > 0 && !st.IsAiling() {
		for _, channel := range st.ToldChannels {
			b.postToChannel(channel, b.describeForOthers(ctx, st, channel, "The outage that held up your groups is over",
				"I go on watching them. One that doesn't resume is an incident of its own."))
		}
		b.step(st, incident.OthersTold{})
	}
	if len(groups) == 0 || !st.IsAiling() || st.Hidden || st.Lead.Kind == incident.SubjectGroup || st.Diagnosis == nil || b.s.readUrgency(st) != diagnose.ActNow {
		return
	}
	if f := st.Diagnosis.Primary(); !f.Class.Is(diagnose.CutsOffClients) || f.Class == diagnose.KafkaUnreachable { // perhaps only the bot is cut off
		return
	}
	byChannel := map[string][]string{}
	for _, name := range groups {
		sub := groupRef{Group: name}.subject()
		channel := cfg.FindOwner(st.Cluster, sub).Channel
		if channel != cfg.channelOf(st) && !slices.Contains(st.ToldChannels, channel) {
			byChannel[channel] = append(byChannel[channel], playbooks.Clean(name, nameShown))
		}
	}
	channels := slices.Sorted(maps.Keys(byChannel))
	for _, channel := range channels {
		names := byChannel[channel]
		title := "An outage of the brokers holds up " + say.Fitting(len(names), "group ", "groups ") + say.Some(names, len(names))
		b.postToChannel(channel, b.describeForOthers(ctx, st, channel, title,
			"A partition's leader or the group's coordinator is offline, so restarting the consumers won't help. I will say here when it is over."))
	}
	if len(channels) > 0 {
		b.step(st, incident.OthersTold{Channels: slices.Concat(st.ToldChannels, channels)})
	}
}

func (b *batch) describeForOthers(ctx context.Context, st incident.State, channel, title, text string) playbooks.Message {
	m := playbooks.Message{Text: title + ". " + text, Title: playbooks.Rich{{Text: title, Style: playbooks.Bold}}, Summary: playbooks.T(text)}
	if b.s.isSpokenOf(st, channel) {
		headline := playbooks.Span{Text: playbooks.Root(b.s.view(st)).Headline().String(), URL: b.linkTo(ctx, st.ID)}
		m.Subject = playbooks.Rich{headline}
		if team := st.Owner().Team; team != "" {
			m.Subject = append(m.Subject, playbooks.Span{Text: " · team " + team})
		}
	}
	return b.s.addCluster(m, st.Cluster)
}

// postToChannel posts a message that belongs to no thread.
func (b *batch) postToChannel(channel string, m playbooks.Message) {
	if b.s.cfg().WithoutSlack {
		return
	}
	th := store.Thread{ID: "notice " + b.s.deps.NewID(), Lane: channel}
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := encode(outgoing{Message: m})
		if err != nil {
			return err
		}
		return errors.Join(tx.SaveThread(ctx, th), b.post(ctx, tx, th, store.KindRoot, body, 1))
	})
}
