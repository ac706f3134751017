package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// takeVerdict gives a job's result to its incident, and then to the people who wait for it.
func (b *Batch) takeVerdict(ctx context.Context, verdict check.Verdict) {
	weighsLog := verdict.Job.Purpose == check.PurposeLog // chat decides what that does to the incident
	if state, ok := b.Incident(verdict.Job.Incident); ok && !weighsLog {
		b.applyVerdict(ctx, state, verdict)
	}

	b.w.Chat.AnswerVerdict(ctx, b, verdict)
}

// applyVerdict steps an incident with the result of its check, and does what follows for other incidents and teams.
func (b *Batch) applyVerdict(ctx context.Context, state incident.State, verdict check.Verdict) {
	if verdict.Unsilenced && findPostedSilenceEnd(state).Equal(verdict.Job.SilencedUntil) {
		state = b.Step(state, incident.SilenceExpired{})
	}

	touched := b.stepAndTouch(state, b.w.makeVerdictEvent(state, verdict))

	isFirstVerdict := state.FirstAt.IsZero() && !touched.state.FirstAt.IsZero()
	hasFoundLead := state.Lead == (incident.Subject{}) && touched.state.Lead != state.Lead

	switch {
	case isFirstVerdict && !touched.state.Hidden:
		took := touched.state.FirstAt.Sub(touched.state.Opened)
		b.AfterCommit(func() { b.w.Metrics.VerdictSeconds.Observe(took.Seconds()) })

		isMerged := b.mergeByCause(ctx, touched)
		if !isMerged {
			b.noteRecurrence(ctx, touched)
		}
	case hasFoundLead: // the group that the check has found may have a card already
		b.mergeByCause(ctx, touched)
	}

	b.absorbExplained(ctx, touched.state)
	b.followIgnoreRules(touched)
	b.tellHeldUpOwners(ctx, touched.state, verdict.HeldUp)
}

// makeVerdictEvent turns a check's result into an event. It adds what the incident can't know by itself: what the
// playbooks make of the diagnosis, and what other incidents have seen.
func (w *Worker) makeVerdictEvent(state incident.State, verdict check.Verdict) incident.Event {
	job := verdict.Job

	switch {
	case verdict.Diagnosis != nil:
		diagnosis := *verdict.Diagnosis
		return incident.Examined{
			Diagnosed: incident.Diagnosed{
				Seq:       job.Seq,
				Diagnosis: diagnosis,
				Worked:    w.listWorkedSteps(state, diagnosis),
				Skipped:   w.findSkippedStep(state, diagnosis),
			},
			Unseen:      w.listUnseenSteps(state, diagnosis),
			Traits:      verdict.Traits,
			Others:      verdict.Others,
			OutageAt:    w.index.FindOutage(state),
			OutageFrom:  w.index.FindOutageStart(state),
			Beginnings:  w.listBeginnings(state),
			EndedBefore: w.index.FindLastRecovery(state),
			Elsewhere:   w.findElsewhere(state),
			Question:    w.findQuestion(state),
			EvidenceID:  job.ID,
		}
	case job.OnlyOthers:
		return incident.Examined{Diagnosed: incident.Diagnosed{Seq: job.Seq}, Others: verdict.Others}
	default:
		return incident.LookFailed{Seq: job.Seq, Trouble: verdict.Trouble}
	}
}

func (w *Worker) choosePlaybooks(state incident.State) *playbooks.Set {
	return card.ChoosePlaybooks(state, w.Config().Playbooks)
}

// findQuestion returns what an incident's card asks, zero if nothing.
func (w *Worker) findQuestion(state incident.State) incident.Question {
	if state.Diagnosis == nil {
		return incident.Question{}
	}

	step := w.Cards.View(state).Step
	if step == nil || step.Question == nil {
		return incident.Question{}
	}

	return incident.Question{
		Class: state.Advised().Primary().Class,
		Step:  step.ID,
		Title: step.Title,
		Text:  step.Question.Text,
		Yes:   step.Question.Yes,
		No:    step.Question.No,
	}
}

// listWorkedSteps lists the done steps that a fresh diagnosis shows to have worked.
func (w *Worker) listWorkedSteps(state incident.State, fresh diagnose.Diagnosis) []string {
	var worked []string
	for _, done := range state.Done {
		if !done.Pending() {
			continue
		}

		hasWorked, err := w.choosePlaybooks(state).Worked(done.Class, done.Step, fresh)
		if err != nil {
			w.Log.Warn("whether a step has worked can't be told",
				"incident_id", state.ID, "step", done.Step, "error", err)
		}

		if hasWorked {
			worked = append(worked, done.Step)
		}
	}

	return worked
}

// stepToButton is how long before pressing Done somebody may have carried a step out.
const stepToButton = 10 * time.Minute

// listUnseenSteps lists the done steps whose own effect a fresh diagnosis doesn't show. An effect is a step's only if it
// came after the trouble had a card, and after the step before.
func (w *Worker) listUnseenSteps(state incident.State, fresh diagnose.Diagnosis) (unseen []string) {
	previousStepAt := state.Since
	for _, done := range state.Done {
		bounds := []time.Time{state.Since, previousStepAt, done.At.Add(-stepToButton)}
		from := slices.MaxFunc(bounds, time.Time.Compare)
		if done.Pending() && !w.choosePlaybooks(state).ShowsEffect(done.Class, done.Step, fresh, from, done.At) {
			unseen = append(unseen, done.Step)
		}

		if done.Wait > 0 {
			previousStepAt = done.At
		}
	}

	return unseen
}

// findSkippedStep returns the title of the step that the card showed, if that no longer applies although the cause is
// the same. Otherwise it returns "".
func (w *Worker) findSkippedStep(state incident.State, fresh diagnose.Diagnosis) string {
	if state.Diagnosis == nil || state.Advised().Primary().Class != fresh.Primary().Class {
		return ""
	}

	shown, ok := w.choosePlaybooks(state).Next(*state.Advised(), state.DoneSteps())
	if !ok {
		return ""
	}

	freshSteps := w.choosePlaybooks(state).Steps(fresh)
	stillApplies := slices.ContainsFunc(freshSteps, func(step richtext.Step) bool { return step.ID == shown.ID })
	if stillApplies {
		return ""
	}

	return shown.Title
}

// takeSenderAnswer tells an incident what Alertmanager has said about its alerts.
func (b *Batch) takeSenderAnswer(answer check.Asked) {
	if state, ok := b.Incident(answer.Incident); ok {
		b.Step(state, answer.Asked)
	}
}

// listBeginnings returns the troubles of other cards that an incident's card may name. It leaves out those of private
// teams in other channels.
func (w *Worker) listBeginnings(state incident.State) []incident.Beginning {
	return slices.DeleteFunc(w.index.ListBeginnings(state), func(beginning incident.Beginning) bool {
		subject := routing.Ref{Group: beginning.Group}.Subject()
		return w.Config().HidesSubject(state.Cluster, subject, state.Owner().Channel)
	})
}

// findPostedSilenceEnd returns the end of the silence that the bot has made in Alertmanager for an incident, zero without
// one. Checks ask whether that silence is still there.
func findPostedSilenceEnd(state incident.State) time.Time {
	if silence := state.Silence; silence != nil && silence.Posted {
		return silence.Until
	}
	return time.Time{}
}

// AddJob stores a job with the batch, for package check to run.
func (b *Batch) AddJob(job check.Job) {
	now := b.Now
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := json.Marshal(job)
		if err != nil {
			return fmt.Errorf("encoding a diagnosis to make: %w", err)
		}

		row := store.Job{ID: job.ID, Priority: check.Priority(job.Purpose), Due: now, Body: body}
		return tx.AddJob(ctx, row)
	})
}

// RecallEarlier returns what a check of an incident has to know of the past.
func (b *Batch) RecallEarlier(state incident.State) *diagnose.Earlier {
	earlier := state.Earlier(b.w.index.FindLastRecovery(state))
	if target, _ := state.Target(); target.Group != "" {
		earlier.Groups = b.RecallGroups(target, state.Owner().Channel)
	}

	// An incident keeps its own cause, and needs to see when a diagnosis no longer finds it.
	for i := range earlier.Groups {
		earlier.Groups[i].Unresolved = nil
	}

	earlier.Groups = append(earlier.Groups, state.RecallOthers()...)

	return earlier
}

// RecallGroups returns what incidents know of a target's groups, as far as a channel may hear of it.
func (b *Batch) RecallGroups(target diagnose.Target, channel string) []diagnose.EarlierGroup {
	states := b.w.index.ListAbout(target.Cluster, routing.Ref{Group: target.Group}.Subject())
	if target.Group == "" {
		states = b.w.index.All()
	}

	for i, indexed := range states {
		states[i], _ = b.Incident(indexed.ID)
	}

	cfg := b.w.Config()
	states = slices.DeleteFunc(states, func(state incident.State) bool { return cfg.FindTeamOf(state).IsHiddenFrom(channel) })

	return slices.DeleteFunc(incident.RecallGroups(states, target), func(group diagnose.EarlierGroup) bool {
		return cfg.HidesSubject(target.Cluster, routing.Ref{Group: group.ID}.Subject(), channel)
	})
}
