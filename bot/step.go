package bot

import (
	"cmp"
	"context"
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// step applies an event to an incident, and returns its new state.
func (b *batch) step(st incident.State, e incident.Event) incident.State {
	return b.stepAndTouch(st, e).st
}

// stepAndTouch is step for callers that go on to change what is shown of it.
func (b *batch) stepAndTouch(st incident.State, e incident.Event) *touched {
	if _, tellsPlans := e.(incident.Replanned); !tellsPlans && st.Phase != "" {
		st = b.tellPlans(st, "")
	}
	policy := b.s.cfg().Incident
	policy.Call = len(b.s.cfg().listCalled(st)) > 0
	next, effects := policy.Step(st, e, b.now)
	return b.takeStep(st, next, e, effects)
}

// takeStep keeps an incident's new state and does what its step asks for.
func (b *batch) takeStep(st, next incident.State, e incident.Event, effects []incident.Effect) *touched {
	t, happened := b.touch(next), incident.Happened(st, next, e, effects, b.now)
	t.happened = append(t.happened, happened...)
	b.logMentions(st, next, happened)
	if next.Occurrence > st.Occurrence && st.Occurrence > 0 {
		b.endOccurrence(st)
	}
	b.s.index.Put(next)
	for _, f := range effects {
		b.effect(t, f)
	}
	return t
}

// endedOccurrence has the groups too, which the incident forgets with its relapse.
type endedOccurrence struct {
	store.Occurrence
	groups []string
}

// endOccurrence stores the end of an occurrence that a relapse follows, as its alerts may never have ended.
func (b *batch) endOccurrence(st incident.State) {
	o := store.Occurrence{Incident: st.ID, Number: st.Occurrence}
	st.Ended = cmp.Or(st.Ended, st.Gone, st.LeadStanding().Course.WellSince, b.now)
	if o.Started, o.Ended = st.Span(); st.Diagnosis != nil {
		o.Class = string(st.Diagnosis.Primary().Class)
	}
	b.ended = append(b.ended, endedOccurrence{o, past.ListAilingGroups(st)})
}

func (b *batch) touch(st incident.State) *touched {
	t, ok := b.state[st.ID]
	if !ok {
		t = &touched{}
		b.state[st.ID] = t
		b.order = append(b.order, st.ID)
	}
	t.st = st
	b.s.noteCluster(st)
	return t
}

// incident returns an incident as the batch left it.
func (b *batch) incident(id string) (incident.State, bool) {
	if t, ok := b.state[id]; ok {
		return t.st, true
	}
	return b.s.index.Get(id)
}

func (b *batch) effect(t *touched, f incident.Effect) {
	switch f := f.(type) {
	case incident.OpenRoot:
		t.open = true
	case incident.EditRoot:
		t.edit = true
	case incident.ShowDetails:
		t.details = true
	case incident.Say:
		t.says = append(t.says, b.s.line(t.st, f))
	case incident.Look:
		b.addLook(lookJob{
			ID: fmt.Sprintf("%s/%d", t.st.ID, f.Seq), Incident: t.st.ID, Seq: f.Seq, Request: askAboutConnectors(askAboutSilence(f.Request, t.st), t.st), Purpose: purpose(f.First),
			Others: t.st.Others(), OnlyOthers: t.st.Gathers(), Lines: t.st.ListGivenLines(), SilencedUntil: findPageSilenceEnd(t.st),
		})
	case incident.Split:
		b.split(t.st.Cluster, f)
	case incident.AskSender:
		b.addLook(lookJob{ID: fmt.Sprintf("%s/ask/%d", t.st.ID, b.now.UnixMilli()), Incident: t.st.ID, Ask: f.Fingerprints, Purpose: purposeAsk})
	case incident.SetTimer:
		b.inTransaction(func(ctx context.Context, tx *store.Tx) error {
			return tx.SetTimer(ctx, store.Timer{Incident: t.st.ID, Kind: string(f.Timer), Seq: f.Seq, Due: f.At})
		})
	case incident.Decided:
		b.decided(t.st, f)
	}
}

// decided is the one line that says what became of an alert.
func (b *batch) decided(st incident.State, d incident.Decided) {
	cluster, id := st.Cluster, st.ID
	b.afterCommit(func() {
		b.s.metrics.alerts.WithLabelValues(string(d.Decision), string(d.Reason)).Inc()
		b.s.deps.Log.Info("alert decided", "decision", string(d.Decision), "reason", string(d.Reason),
			"alert", d.Name, "fingerprint", d.Fingerprint, "cluster", cluster, "incident_id", id)
	})
}

// sayInThread adds a reply to the thread of an incident that the batch has changed.
func (b *batch) sayInThread(id string, m playbooks.Message) {
	if t, ok := b.state[id]; ok {
		t.says = append(t.says, saying{message: m})
	}
}
