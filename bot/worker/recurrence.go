package worker

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// noteRecurrence replies to a first verdict if its subject has had the same cause in another thread, and links that.
func (b *Batch) noteRecurrence(ctx context.Context, touched *touchedIncident) {
	state := touched.state
	finding := state.Diagnosis().Primary()
	if !finding.Class.Decides() || wording.Urgency(finding) == diagnose.NothingToDo {
		return
	}

	// The cluster's earlier incidents may have been about another broker.
	if state.Lead().Subject.Kind == incident.SubjectCluster && diagnose.ParseSubject(finding.Subject).Kind == diagnose.SubjectBroker {
		return
	}

	query := history.Query{Since: b.Now.Add(-history.Lately), Cluster: state.Cluster, Subject: state.Lead().Subject}
	earlier, err := history.List(ctx, b.w.Store, query, b.Now)
	if err != nil {
		b.w.Log.Warn("whether it happened before can't be told", "incident_id", state.ID, "error", err)
		return
	}

	earlier = slices.DeleteFunc(earlier, func(summary history.Summary) bool {
		return summary.ID == state.ID || summary.Class != finding.Class
	})

	if len(earlier) == 0 {
		return
	}

	message := wording.Remark(b.w.Cards.View(state), describeEarlier(earlier))
	if link := b.LinkTo(ctx, earlier[0].ID); link != "" {
		message.Summary = append(message.Summary, richtext.Span{Text: " "}, richtext.Span{Text: "Its thread", URL: link})
	}

	touched.replies = append(touched.replies, reply{message: message})
}

// describeEarlier says when the first of some earlier incidents began, and counts the others.
func describeEarlier(earlier []history.Summary) string {
	text := "The same happened at " + say.Clock(earlier[0].Began)
	if more := len(earlier) - 1; more > 0 {
		text += " and " + richtext.Count(more, "more time") + " in the last 7 days"
	}
	return text + "."
}
