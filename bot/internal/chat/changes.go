package chat

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/intent"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// showChanges answers "what changed?" about any subject and span. In a thread, without a name, that is the incident's subject.
func (b *batch) showChanges(ctx context.Context, asked typed, query slack.Query) string {
	cmd := asked.Command
	reading := *asked.Intent
	target, ok := b.resolveTarget(cmd, targetOf(query))
	if !ok {
		return "cluster"
	}

	if reading.Unknown != "" { // a topic that was deleted is the one name that the cluster lacks and the journal has
		target = diagnose.Target{Cluster: target.Cluster, Topic: reading.Unknown}
	} else if here, inThread := b.findThreadIncident(ctx, cmd, slack.Query{}); inThread && target.IsCluster() && here.Cluster == target.Cluster {
		target, _ = here.Target()
	}

	var from, to time.Time
	if reading.Past != nil {
		from = reading.Past.From
		to = reading.Past.To
	}

	report, err := b.chat.Journals.Search(ctx, target, from, to)
	if err != nil {
		b.chat.Log.Error("the change log could not be read", "command_id", cmd.ID, "error", err)
		b.reply(cmd, card.Sentence("I couldn't read my change log; my log has the reason."))
		return "failed"
	}

	if reading.Unknown != "" && !hasOwnChange(report) {
		b.reply(cmd, b.addOffers(card.Sentence(reading.NotFound()+"."), cmd, offerOthers(reading, intent.Changes)...))
		return "choice"
	}

	message := playbooks.ChangesAnswer(describeTarget(target), report, b.Now)
	reading.Fits = []diagnose.Target{target}
	reading.Typed = ""
	message.Subject = playbooks.T(reading.Understood())
	b.reply(cmd, b.addOffers(message, cmd, offerIntent(intent.Intent{Verb: intent.Diagnose, Fits: reading.Fits})))

	return "ok"
}

func hasOwnChange(r diagnose.ChangeReport) bool {
	return slices.ContainsFunc(r.List, func(c diagnose.Change) bool { return c.Of == r.Around.Subject })
}
