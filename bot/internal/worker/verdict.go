package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// takeVerdict takes a result in: for the incident, and for those who asked.
func (b *Batch) takeVerdict(ctx context.Context, v check.Verdict) {
	weighsLog := v.Job.Log != nil // chat decides what that does to the incident
	if st, ok := b.Incident(v.Job.Incident); ok && !weighsLog {
		b.applyVerdict(ctx, st, v)
	}

	b.w.Chat.AnswerVerdict(ctx, b, v)
}

func (b *Batch) applyVerdict(ctx context.Context, st incident.State, v check.Verdict) {
	if v.Unsilenced && findPageSilenceEnd(st).Equal(v.Job.SilencedUntil) {
		st = b.Step(st, incident.SilenceExpired{})
	}

	first := st.FirstAt.IsZero()
	var e incident.Event = incident.LookFailed{Seq: v.Job.Seq, Trouble: v.Trouble}
	switch {
	case v.Diagnosis != nil:
		d := *v.Diagnosis
		found := incident.Diagnosed{Seq: v.Job.Seq, Diagnosis: d, Worked: b.w.listWorkedSteps(st, d), Skipped: b.w.findSkippedStep(st, d)}
		e = incident.Examined{Diagnosed: found, Unseen: b.w.listUnseenSteps(st, d), Traits: v.Traits, Others: v.Others,
			OutageAt: b.w.index.FindOutage(st), OutageFrom: b.w.index.FindOutageStart(st), Beginnings: b.w.listBeginnings(st),
			EndedBefore: b.w.index.FindLastRecovery(st), EvidenceID: v.Job.ID}
	case v.Job.OnlyOthers:
		e = incident.Examined{Diagnosed: incident.Diagnosed{Seq: v.Job.Seq}, Others: v.Others}
	}

	t := b.stepAndTouch(st, e)
	if first && !t.state.FirstAt.IsZero() && !t.state.Hidden {
		took := t.state.FirstAt.Sub(t.state.Opened)
		b.AfterCommit(func() { b.w.Metrics.VerdictSeconds.Observe(took.Seconds()) })
		if !b.mergeByCause(ctx, t) {
			b.noteRecurrence(ctx, t)
		}
	} else if st.Lead == (incident.Subject{}) && t.state.Lead != st.Lead { // the group that it has found may have a card
		b.mergeByCause(ctx, t)
	}

	b.absorbExplained(ctx, t.state)
	b.followIgnoreRules(t)
	b.tellHeldUpOwners(ctx, t.state, v.HeldUp)
}

// listWorkedSteps lists the done steps of which a diagnosis shows that they worked.
func (w *Worker) listWorkedSteps(st incident.State, fresh diagnose.Diagnosis) []string {
	var out []string
	for _, d := range st.Done {
		if !d.Pending() {
			continue
		}

		ok, err := w.Config().Playbooks.Worked(d.Class, d.Step, fresh)
		if err != nil {
			w.Log.Warn("whether a step has worked can't be told", "incident_id", st.ID, "step", d.Step, "error", err)
		}

		if ok {
			out = append(out, d.Step)
		}
	}

	return out
}

// stepToButton is how long before pressing Done somebody may have carried a step out.
const stepToButton = 10 * time.Minute

// listUnseenSteps lists the done steps whose own effect a diagnosis doesn't show. An effect is a step's only if it came
// after the trouble had a card, and after the step before.
func (w *Worker) listUnseenSteps(st incident.State, fresh diagnose.Diagnosis) (unseen []string) {
	after := st.Since
	for _, d := range st.Done {
		from := slices.MaxFunc([]time.Time{st.Since, after, d.At.Add(-stepToButton)}, time.Time.Compare)
		if d.Pending() && !w.Config().Playbooks.ShowsEffect(d.Class, d.Step, fresh, from, d.At) {
			unseen = append(unseen, d.Step)
		}

		if d.Wait > 0 {
			after = d.At
		}
	}

	return unseen
}

// findSkippedStep is the title of the step that was shown, if it doesn't apply any more although the
// cause is the same. It is empty for the others.
func (w *Worker) findSkippedStep(st incident.State, fresh diagnose.Diagnosis) string {
	if st.Diagnosis == nil || st.Advised().Primary().Class != fresh.Primary().Class {
		return ""
	}

	shown, ok := w.Config().Playbooks.Next(*st.Advised(), st.DoneSteps())
	if !ok || slices.ContainsFunc(w.Config().Playbooks.Steps(fresh), func(x playbooks.Step) bool { return x.ID == shown.ID }) {
		return ""
	}

	return shown.Title
}

func (b *Batch) takeSenderAnswer(e check.Asked) {
	if st, ok := b.Incident(e.Incident); ok {
		b.Step(st, e.Asked)
	}
}

// listBeginnings returns the troubles of other cards that an incident's card may name.
func (w *Worker) listBeginnings(st incident.State) []incident.Beginning {
	return slices.DeleteFunc(w.index.ListBeginnings(st), func(x incident.Beginning) bool {
		return w.Config().HidesSubject(st.Cluster, routing.Ref{Group: x.Group}.Subject(), st.Owner().Channel)
	})
}

// findPageSilenceEnd is zero unless Alertmanager holds a silence only for an incident's pages. Nothing else asks about that one.
func findPageSilenceEnd(st incident.State) time.Time {
	if s := st.Silence; s != nil && s.Posted && s.Local {
		return s.Until
	}
	return time.Time{}
}

// AddJob stores a job with the batch, for package check to run.
func (b *Batch) AddJob(j check.Job) {
	now := b.Now
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := json.Marshal(j)
		if err != nil {
			return fmt.Errorf("encoding a diagnosis to make: %w", err)
		}
		return tx.AddLook(ctx, store.Look{ID: j.ID, Priority: check.Priority(j.Purpose), Due: now, Body: body})
	})
}

// RecallEarlier returns what a check of an incident has to know of the past.
func (b *Batch) RecallEarlier(st incident.State) *diagnose.Earlier {
	return st.Earlier(b.w.index.FindLastRecovery(st))
}
