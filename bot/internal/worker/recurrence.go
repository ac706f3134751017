package worker

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/subjects"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// noteRecurrence replies to a first verdict if the trouble keeps coming back: the group loses the same consumer time and
// again, or the subject has had the same cause before. That calls for another remedy than a first time does.
func (b *Batch) noteRecurrence(ctx context.Context, touched *touchedIncident) {
	state := touched.state
	finding := state.Diagnosis.Primary()
	if !finding.Class.Decides() || playbooks.Urgency(finding) == diagnose.NothingToDo || len(state.Subjects) == 0 {
		return
	}

	// The cluster's earlier incidents may have been about another broker.
	if state.Subjects[0].Kind == incident.SubjectCluster && subjects.Parse(finding.Subject).Kind == subjects.Broker {
		return
	}

	query := past.Query{Since: b.Now.Add(-past.Lately), Cluster: state.Cluster, Subject: state.Subjects[0]}
	earlier, err := past.List(ctx, b.w.Store, query, b.Now)
	if err != nil {
		b.w.Log.Warn("whether it happened before can't be told", "incident_id", state.ID, "error", err)
		return
	}

	earlier = slices.DeleteFunc(earlier, func(summary past.Summary) bool {
		return summary.ID == state.ID || summary.Class != finding.Class
	})

	text := b.describeHabit(ctx, state, finding.Class)
	linkText := "Last time"
	if text == "" && len(earlier) > 0 {
		text = describeEarlier(earlier)
		linkText = "Its thread"
	}
	if text == "" {
		return
	}

	message := playbooks.Remark(b.w.Cards.View(state), text)
	if len(earlier) > 0 {
		if link := b.LinkTo(ctx, earlier[0].ID); link != "" {
			message.Summary = append(message.Summary, playbooks.Span{Text: " "}, playbooks.Span{Text: linkText, URL: link})
		}
	}

	touched.replies = append(touched.replies, reply{message: message})
}

// describeEarlier says when the first of some earlier incidents began, and counts the others.
func describeEarlier(earlier []past.Summary) string {
	text := "The same happened at " + say.Clock(earlier[0].Began)
	if more := len(earlier) - 1; more > 0 {
		text += " and " + playbooks.Count(more, "more time") + " in the last 7 days"
	}
	return text + "."
}

// describeHabit says that a group always loses the same consumer, if it has just done so again. Otherwise it is "".
func (b *Batch) describeHabit(ctx context.Context, state incident.State, class diagnose.Class) string {
	if state.Subjects[0].Kind != incident.SubjectGroup || !class.Empties() {
		return ""
	}

	episodes, err := b.w.Episodes.ListOfGroup(ctx, state.Cluster, state.Subjects[0].Name, b.Now.Add(-past.Lately))
	if err != nil {
		b.w.Log.Warn("what the group did before can't be told", "incident_id", state.ID, "error", err)
		return ""
	}

	habit, ok := past.Habit(episodes, b.Now)
	if !ok || b.Now.Sub(episodes[0].To) > time.Hour {
		return ""
	}

	return habit.String()
}
