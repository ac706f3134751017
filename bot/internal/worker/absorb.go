package worker

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// withholdRootFor is how long a root stays back while its incident is being absorbed.
// It only matters when the commit that absorbs it never happens.
const withholdRootFor = 30 * time.Second

// absorbExplained takes incidents in that a fresh verdict explains and that nobody has
// seen: their root still waits for its own verdict. The root is withheld first,
// so that it cannot go out meanwhile.
func (b *Batch) absorbExplained(ctx context.Context, st incident.State) {
	for _, o := range b.w.index.All() {
		if now, ok := b.Incident(o.ID); ok {
			o = now
		}

		young := b.Now.Sub(o.Opened) <= 2*b.w.Config().FirstVerdict
		if t, ok := b.touched[o.ID]; ok && t.isSplit {
			continue
		}

		if !young || st.Hidden || st.Phase == incident.Closed || (o.Diagnosis != nil && o.Ailed()) || !st.Absorbs(o, b.w.Config().Incident, b.Now) {
			continue
		}

		if t, ok := b.touched[o.ID]; (ok && t.needsRoot) || o.Hidden {
			// Hidden, or opened in this very batch: there is no root to withhold yet.
			st = b.absorbInto(st, o)
			continue
		}

		held, err := b.w.Store.Withhold(ctx, o.ID, b.Now.Add(withholdRootFor))
		if err != nil {
			b.w.Log.Warn("an incident could not be absorbed", "incident_id", o.ID, "into", st.ID, "error", err)
		}

		if held {
			st = b.absorbInto(st, o)
		}
	}
}

// mergeByCause moves an incident into one that has the cause of its first verdict, or the group that it has found.
// If a slow verdict let its root go out, that root says where the alerts went.
func (b *Batch) mergeByCause(ctx context.Context, t *touchedIncident) bool {
	st, found := b.w.index.FindHome(t.state)
	if !found {
		return false
	}

	held, err := b.w.Store.Withhold(ctx, t.state.ID, b.Now.Add(withholdRootFor))
	if err != nil {
		b.w.Log.Warn("an incident could not be absorbed", "incident_id", t.state.ID, "into", st.ID, "error", err)
		return false
	}

	held = held || t.needsRoot
	b.absorbInto(st, t.state)
	t.isAbsorbed = held
	t.needsEdit = !held

	return true
}

func (b *Batch) absorbInto(st, o incident.State) incident.State {
	policy, called, calledToo := b.w.Config().Incident, b.w.Config().ListCalled(st), b.w.Config().ListCalled(o)
	policy.Call = len(called)+len(calledToo) > 0
	into, closed, effects := policy.Absorb(b.w.Config().CallAnew(st, o), o, b.Now)
	b.w.index.Put(closed)
	b.takeStep(st, into, nil, effects)
	gone := b.touch(closed)
	gone.needsRoot = false
	gone.needsEdit = false
	gone.needsDetails = false
	gone.replies = nil
	gone.isAbsorbed = true
	b.AfterCommit(func() {
		b.w.Log.Info("incident absorbed", "incident_id", closed.ID, "into", into.ID)
	})

	for _, a := range b.w.waitingAsks {
		if a.Incident == closed.ID {
			moved := *a
			moved.Incident = into.ID
			b.KeepAsk(&moved)
		}
	}

	return into
}
