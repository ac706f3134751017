package worker

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// tellHeldUpOwners tells the owners of the groups that an outage of brokers holds up, once, and again at its end. It
// mentions nobody: they can't fix it, and whoever can has the card.
func (b *Batch) tellHeldUpOwners(ctx context.Context, state incident.State, groups []string) {
	cfg := b.w.Config()

	isOfBrokers := func(c *incident.Case) bool { return c.Subject.IsOfBrokers() && c.IsInTrouble() }

	if len(state.ToldChannels) > 0 && len(state.ListCases(isOfBrokers)) == 0 {
		for _, channel := range state.ToldChannels {
			message := b.describeForOthers(ctx, state, channel, "The outage that held up your groups is over",
				"I go on watching them. One that doesn't resume is an incident of its own.")
			b.PostToChannel(channel, message)
		}
		b.Step(state, incident.OthersTold{})
	}

	if len(groups) == 0 || !b.isBrokerOutage(state) {
		return
	}

	groupsByChannel := map[string][]string{}
	for _, name := range groups {
		subject := routing.Ref{Group: name}.Subject()
		channel := cfg.FindOwner(state.Cluster, subject).Channel

		isTold := channel == state.Owner.Channel || slices.Contains(state.ToldChannels, channel)
		if !isTold {
			groupsByChannel[channel] = append(groupsByChannel[channel], richtext.Clean(name, card.MaxName))
		}
	}

	channels := slices.Sorted(maps.Keys(groupsByChannel))
	for _, channel := range channels {
		names := groupsByChannel[channel]
		title := "An outage of the brokers holds up " +
			say.Fitting(len(names), "group ", "groups ") + say.Some(names, len(names))
		message := b.describeForOthers(ctx, state, channel, title,
			"A partition's leader or the group's coordinator is unavailable, so restarting the consumers won't help. I will say here when it is over.")
		b.PostToChannel(channel, message)
	}

	if len(channels) > 0 {
		b.Step(state, incident.OthersTold{Channels: slices.Concat(state.ToldChannels, channels)})
	}
}

// isBrokerOutage reports whether an incident's card shows an urgent outage of brokers that cuts clients off.
func (b *Batch) isBrokerOutage(state incident.State) bool {
	switch {
	case !state.IsInTrouble() || state.Hidden:
		return false
	case state.Lead().Subject.IsGroup() || state.Diagnosis() == nil:
		return false
	case b.w.Cards.ReadUrgency(state) != diagnose.ActNow:
		return false
	}

	// Where Kafka is unreachable, perhaps only the bot is cut off.
	class := state.Diagnosis().Primary().Class
	return class.Is(diagnose.CutsOffClients) && class != diagnose.KafkaUnreachable
}

// describeForOthers words a notice of an incident for another channel. It links the incident if that channel may hear
// of it.
func (b *Batch) describeForOthers(
	ctx context.Context, state incident.State, channel, title, text string,
) richtext.Message {
	message := richtext.Message{
		Text:    title + ". " + text,
		Title:   richtext.Rich{{Text: title, Style: richtext.Bold}},
		Summary: richtext.T(text),
	}

	if b.w.Config().IsSpokenOf(state, channel) {
		rendered := wording.Card(b.w.Cards.View(state))
		message.Subject = richtext.Rich{{Text: rendered.Headline().String(), URL: b.LinkTo(ctx, state.ID)}}
		if team := state.Owner.Team; team != "" {
			message.Subject = append(message.Subject, richtext.Span{Text: " · team " + team})
		}
	}

	return b.w.Cards.AddCluster(message, state.Cluster)
}

// PostToChannel posts a message that belongs to no thread.
func (b *Batch) PostToChannel(channel string, message richtext.Message) {
	if b.w.Config().WithoutSlack {
		return
	}

	thread := store.Thread{ID: "notice " + b.w.NewID(), Lane: channel}
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := outbox.Encode(outbox.Outgoing{Message: message})
		if err != nil {
			return err
		}

		saveErr := tx.SaveThread(ctx, thread)
		enqueueErr := b.enqueue(ctx, tx, thread, store.KindCard, body, 1)
		return errors.Join(saveErr, enqueueErr)
	})
}
