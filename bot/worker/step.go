package worker

import (
	"cmp"
	"context"
	"fmt"
	"slices"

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
	// An incident gets the current plans before any other event, unless that is the one that opens it.
	_, isReplanned := event.(incident.Replanned)
	isOpened := state.Phase != ""
	if isOpened && !isReplanned {
		state = b.syncPlans(state, "")
	}

	policy := b.w.Config().Incident
	policy.Call = len(b.w.Config().ListCalled(state)) > 0

	next, effects := policy.Step(state, event, b.Now)
	return b.takeStep(state, next, event, effects)
}

// takeStep keeps an incident's new state, and carries out the effects of its step.
func (b *Batch) takeStep(previous, next incident.State, event incident.Event, effects []incident.Effect) *touchedIncident {
	touched := b.touch(next)

	happened := incident.Happened(previous, next, event, effects, b.Now)
	touched.happened = append(touched.happened, happened...)
	b.logMentions(previous, next, happened)
	b.logOutages(previous, next)

	isRelapse := next.Occurrence > previous.Occurrence && previous.Occurrence > 0
	if isRelapse {
		b.endOccurrence(previous)
	}

	b.w.index.Put(next)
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
	state.Ended = cmp.Or(state.Ended, state.Gone, state.LeadStanding().Course.WellSince, b.Now)
	b.ended = append(b.ended, endedOccurrence{makeOccurrence(state), history.ListUnrecoveredGroups(state)})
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
	case incident.OpenRoot:
		touched.needsCard = true
	case incident.EditRoot:
		touched.needsEdit = true
	case incident.ShowDetails:
		touched.needsDetails = true
	case incident.Say:
		touched.replies = append(touched.replies, b.w.wordReply(state, effect))
	case incident.Look:
		b.AddJob(b.makeCheckJob(state, effect))
	case incident.Split:
		b.splitOff(state.Cluster, effect)
	case incident.TroubleFound:
		b.openForTrouble(state.Cluster, effect)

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
		timer := store.Timer{Incident: state.ID, Kind: string(effect.Timer), Seq: effect.Seq, Due: effect.At}
		b.InTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.SetTimer(ctx, timer) })
	case incident.Decided:
		b.logDecision(state, effect)
	}
}

// makeCheckJob returns the job for an incident's next check.
func (b *Batch) makeCheckJob(state incident.State, effect incident.Look) check.Job {
	request := askAboutSilence(effect.Request, state)
	request = askAboutConnectors(request, state)

	return check.Job{
		ID:            fmt.Sprintf("%s/%d", state.ID, effect.Seq),
		Incident:      state.ID,
		Seq:           effect.Seq,
		Request:       request,
		Purpose:       check.Purpose(effect.First),
		Others:        state.Others(),
		OnlyOthers:    state.Gathers(),
		Lines:         state.ListGivenLines(),
		SilencedUntil: findPostedSilenceEnd(state),
		Earlier:       b.RecallEarlier(state),
		Turns:         state.Turns,
	}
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
func (b *Batch) logIgnored(cluster string, alert incident.Alert, why incident.Reason) {
	b.logDecision(incident.State{Cluster: cluster}, incident.Decided{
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

// logMentions logs each mention, each change of the reason for or against one, and each command that mutes.
func (b *Batch) logMentions(previous, state incident.State, happened []incident.Entry) {
	log := b.w.Log.With("incident_id", state.ID)
	mention := state.Mention
	mutedBy := card.FindMuter(state)

	// That an incident begins as not urgent is no news.
	beginsQuietly := mention.Reason == incident.QuietNotUrgent && previous.Mention.Reason == ""
	if mention.Reason != previous.Mention.Reason && !beginsQuietly {
		b.AfterCommit(func() {
			log.Info("next mention decided", "reason", string(mention.Reason), "by", mutedBy, "at", mention.At)
		})
	}

	for _, entry := range happened {
		b.AfterCommit(func() {
			switch entry.What {
			case incident.PeopleCalled:
				log.Info("people mentioned", "reason", entry.Text)
			case incident.MadeSilent:
				log.Info("incident muted", "reason", string(entry.What), "by", entry.By, "until", entry.Silence.Until)
			case incident.WasDismissed:
				log.Info("incident muted",
					"reason", string(entry.Dismissal.Reason), "by", entry.By, "until", entry.Dismissal.Until)
			case incident.WasUnmuted:
				log.Info("incident unmuted", "by", entry.By)
			default:
			}
		})
	}
}

// logOutages logs each new decision on an outage.
func (b *Batch) logOutages(previous, state incident.State) {
	for _, outage := range state.Outages {
		if slices.Contains(previous.Outages, outage) {
			continue
		}

		b.AfterCommit(func() {
			b.w.Log.Info("outage decided", "incident_id", state.ID, "subject", outage.Subject.String(),
				"pages", outage.Hold.Reason == "", "reason", string(outage.Hold.Reason), "by", outage.Hold.By)
		})
	}
}
