package worker

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// withheld is how long a root stays back while its incident is being absorbed.
// It only matters when the commit that absorbs it never happens.
const withheld = 30 * time.Second

// absorb takes incidents in that a fresh verdict explains and that nobody has
// seen: their root still waits for its own verdict. The root is withheld first,
// so that it cannot go out meanwhile.
func (b *Batch) absorb(ctx context.Context, st incident.State) {
	for _, o := range b.w.index.All() {
		if now, ok := b.Incident(o.ID); ok {
			o = now
		}

		young := b.Now.Sub(o.Opened) <= 2*b.w.Config().FirstVerdict
		if t, ok := b.state[o.ID]; ok && t.split {
			continue
		}

		if !young || st.Hidden || st.Phase == incident.Closed || (o.Diagnosis != nil && o.Ailed()) || !st.Absorbs(o, b.w.Config().Incident, b.Now) {
			continue
		}

		if t, ok := b.state[o.ID]; (ok && t.open) || o.Hidden {
			// Hidden, or opened in this very batch: there is no root to withhold yet.
			st = b.swallow(st, o)
			continue
		}

		held, err := b.w.Store.Withhold(ctx, o.ID, b.Now.Add(withheld))
		if err != nil {
			b.w.Log.Warn("an incident could not be absorbed", "incident_id", o.ID, "into", st.ID, "error", err)
		}

		if held {
			st = b.swallow(st, o)
		}
	}
}

// mergeByCause moves an incident into one that has the cause of its first verdict, or the group that it has found.
// If a slow verdict let its root go out, that root says where the alerts went.
func (b *Batch) mergeByCause(ctx context.Context, t *touched) bool {
	st, found := b.w.index.FindHome(t.st)
	if !found {
		return false
	}

	held, err := b.w.Store.Withhold(ctx, t.st.ID, b.Now.Add(withheld))
	if err != nil {
		b.w.Log.Warn("an incident could not be absorbed", "incident_id", t.st.ID, "into", st.ID, "error", err)
		return false
	}

	held = held || t.open
	b.swallow(st, t.st)
	t.absorbed = held
	t.edit = !held

	return true
}

func (b *Batch) swallow(st, o incident.State) incident.State {
	policy, called, calledToo := b.w.Config().Incident, b.w.Config().ListCalled(st), b.w.Config().ListCalled(o)
	policy.Call = len(called)+len(calledToo) > 0
	into, closed, effects := policy.Absorb(b.w.Config().CallAnew(st, o), o, b.Now)
	b.w.index.Put(closed)
	b.takeStep(st, into, nil, effects)
	gone := b.touch(closed)
	gone.open = false
	gone.edit = false
	gone.details = false
	gone.says = nil
	gone.absorbed = true
	b.AfterCommit(func() {
		b.w.Log.Info("incident absorbed", "incident_id", closed.ID, "into", into.ID)
	})

	for _, a := range b.w.asking {
		if a.Incident == closed.ID {
			moved := *a
			moved.Incident = into.ID
			b.KeepAsk(&moved)
		}
	}

	return into
}
