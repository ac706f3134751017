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
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// takeVerdict gives a job's result to its incident, and then to the people who wait for it.
func (b *Batch) takeVerdict(ctx context.Context, verdict check.Verdict) {
	weighsLog := verdict.Job.Purpose == check.PurposeLog // chat decides what that does to the incident
	if state, ok := b.Incident(verdict.Job.Incident); ok && !weighsLog {
		b.applyVerdict(ctx, state, verdict)
	}

	b.w.Chat.AnswerVerdict(ctx, b, verdict)
}

// applyVerdict gives each result of a check to its case. A case that begins with it gets its thread first.
func (b *Batch) applyVerdict(ctx context.Context, state incident.State, verdict check.Verdict) {
	job := verdict.Job
	if !state.Check.Awaits(job.Seq) {
		return
	}
	if verdict.Unsilenced && findPostedSilenceEnd(state).Equal(job.SilencedUntil) {
		state = b.Step(state, incident.SilenceExpired{})
	}

	checked := incident.Checked{Failed: verdict.Failed, Failure: verdict.Trouble, Question: b.w.findQuestion(state)}
	results := verdict.Further

	if verdict.Diagnosis == nil {
		checked.Failed = append(checked.Failed, job.Keys...)
	} else {
		diagnosis := *verdict.Diagnosis
		results = slices.Insert(results, 0, incident.Result{Keys: job.Keys, Diagnosis: diagnosis, Traits: verdict.Traits})
		checked.Diagnosis, checked.EvidenceID = diagnosis, job.ID
		checked.Worked, checked.Unseen = b.w.listWorkedSteps(state, diagnosis), b.w.listUnseenSteps(state, diagnosis)
	}

	// If there is room for only some threads, the worst get them.
	slices.SortStableFunc(results, func(a, b incident.Result) int {
		return diagnose.ByUrgency(a.Diagnosis.Primary().Urgency, b.Diagnosis.Primary().Urgency)
	})

	for _, result := range results {
		var staying []incident.Key
		for _, key := range result.Keys {
			if hasBegun := b.beginCase(ctx, state.ID, key, result, job.ID); !hasBegun {
				staying = append(staying, key)
			}
		}

		result.Keys = staying
		checked.Results = append(checked.Results, result)
	}

	state, _ = b.Incident(state.ID)
	checked.Around = b.w.survey(state)
	touched := b.stepAndTouch(state, checked)

	if touched.state.Into != "" {
		b.withdrawCard(ctx, touched)
	}
	b.followIgnoreRules(touched)
	b.linkThreads(ctx, touched.state)
	b.tellHeldUpOwners(ctx, touched.state, verdict.HeldUp)
}

func (w *Worker) choosePlaybooks(state incident.State) *playbooks.Set {
	return card.ChoosePlaybooks(state, w.Config().Playbooks)
}

// findQuestion returns what an incident's card asks, zero if nothing.
func (w *Worker) findQuestion(state incident.State) incident.Question {
	if state.Diagnosis() == nil {
		return incident.Question{}
	}

	step := w.Cards.View(state).Step
	if step == nil || step.Question == nil {
		return incident.Question{}
	}

	return incident.Question{
		Class: state.Lead().Advised().Primary().Class,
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

// listUnseenSteps lists the done steps whose own effect a fresh diagnosis doesn't show. An effect is a step's only if it
// came after the trouble had a card, and after the step before.
func (w *Worker) listUnseenSteps(state incident.State, fresh diagnose.Diagnosis) (unseen []string) {
	previousStepAt := state.Since
	for _, done := range state.Done {
		bounds := []time.Time{state.Since, previousStepAt, done.At.Add(-incident.DoneWithin)}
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

// takeSenderAnswer tells an incident what Alertmanager has said about its alerts.
func (b *Batch) takeSenderAnswer(answer check.Asked) {
	if state, ok := b.Incident(answer.Incident); ok {
		b.Step(state, answer.Asked)
	}
}

// findPostedSilenceEnd returns the end of the silence that the bot has made in Alertmanager for an incident, zero without
// one. Checks ask whether that silence is still there.
func findPostedSilenceEnd(state incident.State) time.Time {
	if silence := state.FindMute(incident.MuteSilence); silence != nil && silence.Posted {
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

// RecallEarlier returns what a diagnosis of an incident's lead has to know of the past.
func (b *Batch) RecallEarlier(state incident.State) *diagnose.Earlier {
	earlier := state.Recall()
	b.addGroupsPast(earlier, state.Target(), state)
	return earlier
}

// addGroupsPast adds what all incidents know of a group. A case keeps its own cause, and needs to see when a diagnosis
// no longer finds it, so that cause is left out.
func (b *Batch) addGroupsPast(earlier *diagnose.Earlier, target diagnose.Target, of incident.State) {
	if target.Group == "" {
		return
	}

	earlier.Recovered = timeline.Later(earlier.Recovered, b.w.index.FindRecovery(target.Cluster, incident.SubjectOf(target)))
	earlier.Groups = b.RecallGroups(target, of.Owner.Channel)
	for i := range earlier.Groups {
		earlier.Groups[i].Unresolved = nil
	}
}

// RecallGroups returns what incidents know of a target's groups, as far as a channel may hear of it.
func (b *Batch) RecallGroups(target diagnose.Target, channel string) []diagnose.EarlierGroup {
	states := b.w.index.ListAbout(target.Cluster, routing.Ref{Group: target.Group}.Subject())
	if target.Group == "" {
		states = b.w.index.All()
	}

	cfg := b.w.Config()
	states = slices.DeleteFunc(states, func(state incident.State) bool { return cfg.FindTeamOf(state).IsHiddenFrom(channel) })

	return slices.DeleteFunc(incident.RecallGroups(states, target), func(group diagnose.EarlierGroup) bool {
		return cfg.HidesSubject(target.Cluster, routing.Ref{Group: group.ID}.Subject(), channel)
	})
}
