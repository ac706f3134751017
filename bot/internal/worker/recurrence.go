package worker

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// noteRecurrence says under a first verdict what comes back: the same consumer time and again, or
// the same cause. It wants another cure than the first time.
func (b *Batch) noteRecurrence(ctx context.Context, t *touchedIncident) {
	f := t.state.Diagnosis.Primary()
	if !f.Class.Decides() || playbooks.Urgency(f) == diagnose.NothingToDo || len(t.state.Subjects) == 0 {
		return
	}

	found, err := past.List(ctx, b.w.Store, past.Query{Since: b.Now.Add(-past.Lately), Cluster: t.state.Cluster, Subject: t.state.Subjects[0]}, b.Now)
	if err != nil {
		b.w.Log.Warn("whether it happened before can't be told", "incident_id", t.state.ID, "error", err)
		return
	}

	found = slices.DeleteFunc(found, func(x past.Summary) bool { return x.ID == t.state.ID || x.Class != f.Class })
	words := b.describeHabit(ctx, t.state, f.Class)
	last := "Last time"

	if words == "" && len(found) > 0 {
		words = "The same happened at " + say.Clock(found[0].Began)
		last = "Its thread"
		if more := len(found) - 1; more > 0 {
			words += " and " + playbooks.Count(more, "more time") + " in the last 7 days"
		}

		words += "."
	}

	if words == "" {
		return
	}

	m := playbooks.Remark(b.w.Cards.View(t.state), words)
	if len(found) > 0 {
		if link := b.LinkTo(ctx, found[0].ID); link != "" {
			m.Summary = append(m.Summary, playbooks.Span{Text: " "}, playbooks.Span{Text: last, URL: link})
		}
	}

	t.replies = append(t.replies, reply{message: m})
}

// describeHabit says that it is always the same consumer that a group loses, if it just did.
func (b *Batch) describeHabit(ctx context.Context, st incident.State, class diagnose.Class) string {
	if st.Subjects[0].Kind != incident.SubjectGroup || !class.Empties() {
		return ""
	}

	episodes, err := b.w.Episodes.ListOfGroup(ctx, st.Cluster, st.Subjects[0].Name, b.Now.Add(-past.Lately))
	if err != nil {
		b.w.Log.Warn("what the group did before can't be told", "incident_id", st.ID, "error", err)
		return ""
	}

	h, ok := past.Habit(episodes, b.Now)
	if !ok || b.Now.Sub(episodes[0].To) > time.Hour {
		return ""
	}

	return h.String()
}
