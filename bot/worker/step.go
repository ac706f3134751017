package worker

import (
	"cmp"
	"context"
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Step applies an event to an incident, and returns its new state.
func (b *Batch) Step(state incident.State, event incident.Event) incident.State {
	return b.stepAndTouch(state, event).state
}

// stepAndTouch is Step for callers that go on to change what is shown of the incident.
func (b *Batch) stepAndTouch(state incident.State, event incident.Event) *touchedIncident {
	cfg := b.w.Config()
	policy := cfg.Incident
	policy.Call = len(cfg.ListCalled(state)) > 0

	next, effects := policy.Step(state, event, b.ListPlansOf(state), b.Now)
	if len(state.Cases) == 0 && !policy.Call && len(cfg.ListCalled(next)) > 0 { // only its first case says who is on call
		policy.Call = true
		next, effects = policy.Step(state, event, b.ListPlansOf(state), b.Now)
	}

	touched := b.touch(next)
	b.w.index.Put(next)
	b.logDecisions(state, next)
	b.noteAttended(state, next)

	if next.Occurrence > state.Occurrence && state.Occurrence > 0 {
		b.endOccurrence(state)
	}
	for _, effect := range effects {
		b.applyEffect(touched, effect)
	}
	return touched
}

// endedOccurrence is an occurrence that a relapse has followed, with its groups, which the incident then forgets.
type endedOccurrence struct {
	store.Occurrence
	groups []string
}

// endOccurrence stores the end of an occurrence that a relapse follows, as its alerts may never have ended.
func (b *Batch) endOccurrence(state incident.State) {
	state.Ended = cmp.Or(state.Ended, state.Lead().Episode.Ended, b.Now)
	b.ended = append(b.ended, endedOccurrence{makeOccurrence(state), history.ListTroubledGroups(state)})
}

// touch records an incident's state in the batch, so that it is stored with the commit.
func (b *Batch) touch(state incident.State) *touchedIncident {
	touched, ok := b.touched[state.ID]
	if !ok {
		touched = &touchedIncident{}
		b.touched[state.ID] = touched
		b.touchedOrder = append(b.touchedOrder, state.ID)
	}

	touched.state = state
	b.w.noteCluster(state)

	return touched
}

// Incident returns an incident as the batch left it.
func (b *Batch) Incident(id string) (incident.State, bool) {
	if touched, ok := b.touched[id]; ok {
		return touched.state, true
	}
	return b.w.index.Get(id)
}

// applyEffect does what an incident's step asks for, or notes it for the commit.
func (b *Batch) applyEffect(touched *touchedIncident, effect incident.Effect) {
	state := touched.state

	switch effect := effect.(type) {
	case incident.PostCard:
		touched.needsCard = true
	case incident.EditCard:
		touched.needsEdit = true
	case incident.ShowDetails:
		touched.needsDetails = true
	case incident.Say:
		touched.replies = append(touched.replies, b.w.wordReply(state, effect))
	case incident.RunCheck:
		b.AddJob(b.makeCheckJob(state, effect))
	case incident.Entry:
		touched.happened = append(touched.happened, effect)
		b.logEntry(state, effect)

	case incident.ExpireSilences:
		b.AddJob(check.Job{
			ID:       fmt.Sprintf("%s/expiry/%d", state.ID, b.Now.UnixMilli()),
			Incident: state.ID,
			Expiry:   &check.ExpiryRequest{},
			Purpose:  check.PurposeSilence,
		})
	case incident.AskSender:
		b.AddJob(check.Job{
			ID:       fmt.Sprintf("%s/ask/%d", state.ID, b.Now.UnixMilli()),
			Incident: state.ID,
			Ask:      effect.Fingerprints,
			Purpose:  check.PurposeAsk,
		})
	case incident.SetTimer:
		timer := store.Timer{Incident: state.ID, Kind: "wake", Seq: effect.At.UnixMilli(), Due: effect.At}
		b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.SetTimer(ctx, timer) })
	case incident.Decided:
		b.logDecision(state, effect)
	}
}

// makeCheckJob returns the job for an incident's next check.
func (b *Batch) makeCheckJob(state incident.State, run incident.RunCheck) check.Job {
	job := check.Job{
		ID:          fmt.Sprintf("%s/%d", state.ID, run.Seq),
		Incident:    state.ID,
		Seq:         run.Seq,
		Purpose:     check.Purpose(run.First),
		Further:     run.Requests,
		OnlyFurther: state.IsList() || len(run.Requests) == 0,
	}

	for _, request := range run.Requests {
		b.addGroupsPast(request.Earlier, request.Request.Target, state)
	}

	if !job.OnlyFurther {
		lead := run.Requests[0]
		job.Keys, job.Request, job.Earlier, job.Further = lead.Keys, lead.Request, lead.Earlier, run.Requests[1:]
		job.Lines, job.Turns, job.SilencedUntil = state.ListGivenLines(), state.Turns, findPostedSilenceEnd(state)
	}
	return job
}

// logDecision counts what became of an alert, and writes the one log line that says so.
func (b *Batch) logDecision(state incident.State, decided incident.Decided) {
	cluster := state.Cluster
	id := state.ID

	b.AfterCommit(func() {
		b.w.Metrics.Alerts.WithLabelValues(string(decided.Decision), string(decided.Reason)).Inc()
		b.w.Log.Info("alert decided", "decision", string(decided.Decision), "reason", string(decided.Reason),
			"alert", decided.Name, "fingerprint", decided.Fingerprint, "cluster", cluster, "incident_id", id)
	})
}

// logIgnored is logDecision for an alert that goes into no incident.
func (b *Batch) logIgnored(alert incident.Alert, why incident.Reason) {
	b.logDecision(incident.State{Cluster: alert.Cluster}, incident.Decided{
		Fingerprint: alert.Fingerprint,
		Name:        alert.Name,
		Decision:    incident.Ignored,
		Reason:      why,
	})
}

// SayInThread adds a reply to the thread of an incident that the batch has changed.
func (b *Batch) SayInThread(id string, message richtext.Message) {
	if touched, ok := b.touched[id]; ok {
		touched.replies = append(touched.replies, reply{message: message})
	}
}

// logEntry logs each mention, and each command that mutes.
func (b *Batch) logEntry(state incident.State, entry incident.Entry) {
	b.AfterCommit(func() {
		log := b.w.Log.With("incident_id", state.ID)

		switch entry.What {
		case incident.PeopleCalled:
			log.Info("people mentioned", "reason", entry.Text)
		case incident.MadeSilent:
			log.Info("incident muted", "reason", string(entry.What), "by", entry.By, "until", entry.Silence.Until)
		case incident.WasDismissed:
			log.Info("incident muted", "reason", string(entry.Dismissal.Kind), "by", entry.By, "until", entry.Dismissal.Until)
		case incident.WasUnmuted:
			log.Info("incident unmuted", "by", entry.By)
		default:
		}
	})
}

// logDecisions logs each change of the reason for or against a mention, and each new decision on an outage.
func (b *Batch) logDecisions(previous, state incident.State) {
	mentions := state.Mentions
	beginsQuietly := mentions.Reason == incident.QuietNotUrgent && previous.Mentions.Reason == ""

	if mentions.Reason != previous.Mentions.Reason && !beginsQuietly {
		mutedBy := card.FindMuter(state)
		b.AfterCommit(func() {
			b.w.Log.Info("next mention decided", "incident_id", state.ID, "reason", string(mentions.Reason), "by", mutedBy, "at", mentions.Next)
		})
	}

	decided := map[incident.Key]incident.Hold{}
	for _, outage := range previous.ListOutages() {
		decided[outage.Key] = outage.Hold
	}

	for _, outage := range state.ListOutages() {
		subject, hold := outage.Subject.String(), outage.Hold
		if known, isKnown := decided[outage.Key]; !isKnown || known != hold {
			b.AfterCommit(func() {
				b.w.Log.Info("outage decided", "incident_id", state.ID, "subject", subject,
					"pages", hold.Reason == "", "reason", string(hold.Reason), "by", hold.By)
			})
		}
	}
}
