package worker

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Step applies an event to an incident, and returns its new state.
func (b *Batch) Step(st incident.State, e incident.Event) incident.State {
	return b.stepAndTouch(st, e).state
}

// stepAndTouch is step for callers that go on to change what is shown of it.
func (b *Batch) stepAndTouch(st incident.State, e incident.Event) *touchedIncident {
	if _, tellsPlans := e.(incident.Replanned); !tellsPlans && st.Phase != "" {
		st = b.syncPlans(st, "")
	}
	policy := b.w.Config().Incident
	policy.Call = len(b.w.Config().ListCalled(st)) > 0
	next, effects := policy.Step(st, e, b.Now)
	return b.takeStep(st, next, e, effects)
}

// takeStep keeps an incident's new state and does what its step asks for.
func (b *Batch) takeStep(st, next incident.State, e incident.Event, effects []incident.Effect) *touchedIncident {
	t := b.touch(next)
	happened := incident.Happened(st, next, e, effects, b.Now)
	t.happened = append(t.happened, happened...)
	b.logMentions(st, next, happened)
	b.logOutages(st, next)

	if next.Occurrence > st.Occurrence && st.Occurrence > 0 {
		b.endOccurrence(st)
	}

	b.w.index.Put(next)
	for _, f := range effects {
		b.applyEffect(t, f)
	}

	return t
}

// endedOccurrence has the groups too, which the incident forgets with its relapse.
type endedOccurrence struct {
	store.Occurrence
	groups []string
}

// endOccurrence stores the end of an occurrence that a relapse follows, as its alerts may never have ended.
func (b *Batch) endOccurrence(st incident.State) {
	o := store.Occurrence{Incident: st.ID, Number: st.Occurrence}
	st.Ended = cmp.Or(st.Ended, st.Gone, st.LeadStanding().Course.WellSince, b.Now)
	if o.Started, o.Ended = st.Span(); st.Diagnosis != nil {
		o.Class = string(st.Diagnosis.Primary().Class)
	}
	b.ended = append(b.ended, endedOccurrence{o, past.ListAilingGroups(st)})
}

func (b *Batch) touch(st incident.State) *touchedIncident {
	t, ok := b.touched[st.ID]
	if !ok {
		t = &touchedIncident{}
		b.touched[st.ID] = t
		b.touchedOrder = append(b.touchedOrder, st.ID)
	}

	t.state = st
	b.w.noteCluster(st)

	return t
}

// Incident returns an incident as the batch left it.
func (b *Batch) Incident(id string) (incident.State, bool) {
	if t, ok := b.touched[id]; ok {
		return t.state, true
	}
	return b.w.index.Get(id)
}

func (b *Batch) applyEffect(t *touchedIncident, f incident.Effect) {
	switch f := f.(type) {
	case incident.OpenRoot:
		t.needsRoot = true
	case incident.EditRoot:
		t.needsEdit = true
	case incident.ShowDetails:
		t.needsDetails = true
	case incident.Say:
		t.replies = append(t.replies, b.w.wordReply(t.state, f))
	case incident.Look:
		b.AddJob(check.Job{
			ID: fmt.Sprintf("%s/%d", t.state.ID, f.Seq), Incident: t.state.ID, Seq: f.Seq, Request: askAboutConnectors(askAboutSilence(f.Request, t.state), t.state), Purpose: check.Purpose(f.First),
			Others: t.state.Others(), OnlyOthers: t.state.Gathers(), Lines: t.state.ListGivenLines(), SilencedUntil: findPageSilenceEnd(t.state),
			Earlier: b.RecallEarlier(t.state), Turns: t.state.Turns,
		})
	case incident.Split:
		b.splitOff(t.state.Cluster, f)
	case incident.ExpireSilences:
		b.AddJob(check.Job{ID: fmt.Sprintf("%s/expiry/%d", t.state.ID, b.Now.UnixMilli()), Incident: t.state.ID, Expiry: &check.ExpiryOrder{}, Purpose: check.PurposeSilence})
	case incident.AskSender:
		b.AddJob(check.Job{ID: fmt.Sprintf("%s/ask/%d", t.state.ID, b.Now.UnixMilli()), Incident: t.state.ID, Ask: f.Fingerprints, Purpose: check.PurposeAsk})
	case incident.SetTimer:
		b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
			return tx.SetTimer(ctx, store.Timer{Incident: t.state.ID, Kind: string(f.Timer), Seq: f.Seq, Due: f.At})
		})
	case incident.Decided:
		b.logDecision(t.state, f)
	}
}

// logDecision is the one line that says what became of an alert.
func (b *Batch) logDecision(st incident.State, d incident.Decided) {
	cluster := st.Cluster
	id := st.ID
	b.AfterCommit(func() {
		b.w.Metrics.Alerts.WithLabelValues(string(d.Decision), string(d.Reason)).Inc()
		b.w.Log.Info("alert decided", "decision", string(d.Decision), "reason", string(d.Reason),
			"alert", d.Name, "fingerprint", d.Fingerprint, "cluster", cluster, "incident_id", id)
	})
}

// SayInThread adds a reply to the thread of an incident that the batch has changed.
func (b *Batch) SayInThread(id string, m playbooks.Message) {
	if t, ok := b.touched[id]; ok {
		t.replies = append(t.replies, reply{message: m})
	}
}

// logMentions logs each mention, each change of the reason for or against one, and each order that mutes.
func (b *Batch) logMentions(was, st incident.State, happened []incident.Entry) {
	log, m, by := b.w.Log.With("incident_id", st.ID), st.Mention, card.FindMuter(st)
	if m.Reason != was.Mention.Reason && (m.Reason != incident.QuietNotUrgent || was.Mention.Reason != "") {
		b.AfterCommit(func() { log.Info("next mention decided", "reason", string(m.Reason), "by", by, "at", m.At) })
	}

	for _, e := range happened {
		b.AfterCommit(func() {
			switch e.What {
			case incident.PeopleCalled:
				log.Info("people mentioned", "reason", e.Text)
			case incident.MadeSilent:
				log.Info("incident muted", "reason", string(e.What), "by", e.By, "until", e.Silence.Until)
			case incident.WasDismissed:
				log.Info("incident muted", "reason", string(e.Dismissal.Reason), "by", e.By, "until", e.Dismissal.Until)
			case incident.WasUnmuted:
				log.Info("incident unmuted", "by", e.By)
			default:
			}
		})
	}
}

// logOutages logs each new decision on an outage.
func (b *Batch) logOutages(was, st incident.State) {
	for _, outage := range st.Outages {
		if slices.Contains(was.Outages, outage) {
			continue
		}

		b.AfterCommit(func() {
			b.w.Log.Info("outage decided", "incident_id", st.ID, "subject", outage.Subject.String(),
				"pages", outage.Hold.Reason == "", "reason", string(outage.Hold.Reason), "by", outage.Hold.By)
		})
	}
}
