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

// tellChanges answers "what changed?" about any subject and span. In a thread, without a name, that is the incident's subject.
func (b *batch) tellChanges(ctx context.Context, asked typed, q slack.Query) string {
	c := asked.Command
	in := *asked.Intent
	t, ok := b.resolveTarget(c, targetOf(q))
	if !ok {
		return "cluster"
	}

	if in.Unknown != "" { // a topic that was deleted is the one name that the cluster lacks and the journal has
		t = diagnose.Target{Cluster: t.Cluster, Topic: in.Unknown}
	} else if here, inThread := b.threadOf(ctx, c, slack.Query{}); inThread && t.IsCluster() && here.Cluster == t.Cluster {
		t, _ = here.Target()
	}

	var from, to time.Time
	if in.Past != nil {
		from = in.Past.From
		to = in.Past.To
	}

	report, err := b.chat.Journals.Search(ctx, t, from, to)
	if err != nil {
		b.chat.Log.Error("the change log could not be read", "command_id", c.ID, "error", err)
		b.reply(c, card.Sentence("I couldn't read my change log; my log has the reason."))
		return "failed"
	}

	if in.Unknown != "" && !hasOwnChange(report) {
		b.reply(c, b.addOffers(card.Sentence(in.NotFound()+"."), c, offerOthers(in, intent.Changes)...))
		return "choice"
	}

	m := playbooks.ChangesAnswer(aloud(t), report, b.Now)
	in.Fits = []diagnose.Target{t}
	in.Typed = ""
	m.Subject = playbooks.T(in.Understood())
	b.reply(c, b.addOffers(m, c, offerIntent(intent.Intent{Verb: intent.Diagnose, Fits: in.Fits})))

	return "ok"
}

func hasOwnChange(r diagnose.ChangeReport) bool {
	return slices.ContainsFunc(r.List, func(c diagnose.Change) bool { return c.Of == r.Around.Subject })
}
