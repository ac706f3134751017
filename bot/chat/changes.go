package chat

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// showChanges answers "what changed?" about any subject and span. In a thread, a question without a name is about the
// incident's subject.
func (b *batch) showChanges(ctx context.Context, asked typed) string {
	cmd := asked.Command
	reading := *asked.Intent

	target, ok := b.resolveTarget(cmd, asked.target())
	if !ok {
		return "cluster"
	}

	if reading.Unknown != "" {
		// A name that the cluster lacks can be in the change log only as a deleted topic.
		target = diagnose.Target{Cluster: target.Cluster, Topic: reading.Unknown}
	} else {
		here, inThread := b.findThreadIncident(ctx, cmd)
		if inThread && target.IsCluster() && here.Cluster == target.Cluster {
			target = here.Target()
		}
	}

	var from, to time.Time
	if reading.Past != nil {
		from = reading.Past.From
		to = reading.Past.To
	}

	report, err := b.chat.ChangeLogs.Search(ctx, target, from, to)
	if err != nil {
		b.chat.Log.Error("the change log could not be read", "command_id", cmd.ID, "error", err)
		b.reply(cmd, card.Sentence("I couldn't read my change log; my log has the reason."))
		return "failed"
	}

	if reading.Unknown != "" && !hasOwnChange(report) {
		notFound := card.Sentence(reading.NotFound() + ".")
		b.reply(cmd, b.addOffers(notFound, cmd, offerOthers(reading, intent.Changes)...))
		return "choice"
	}

	message := wording.ChangesAnswer(describeTarget(target), report, b.Now)
	reading.Fits = []diagnose.Target{target}
	reading.Typed = ""
	message.Subject = richtext.T(reading.Understood())

	diagnosis := offerIntent(intent.Intent{Verb: intent.Diagnose, Fits: reading.Fits})
	b.reply(cmd, b.addOffers(message, cmd, diagnosis))
	return "ok"
}

// hasOwnChange reports whether a report has a change of its own subject, and not only of things around it.
func hasOwnChange(r diagnose.ChangeReport) bool {
	return slices.ContainsFunc(r.List, func(c diagnose.Change) bool { return c.Of == r.Around.Subject })
}
