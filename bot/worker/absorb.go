package worker

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// withholdCardFor is how long a card is kept from being posted while its incident is being absorbed. It only matters if
// the commit that absorbs the incident never happens.
const withholdCardFor = 30 * time.Second

// absorbExplained moves other incidents into one whose fresh verdict explains them. That is only done while nobody has
// seen them, because their cards still wait for their own verdicts.
func (b *Batch) absorbExplained(ctx context.Context, into incident.State) {
	for _, other := range b.w.index.All() {
		if current, ok := b.Incident(other.ID); ok {
			other = current
		}

		if !b.mayAbsorb(into, other) {
			continue
		}

		// An incident that is hidden, or was opened in this very batch, has no card to withhold yet.
		touched, isTouched := b.touched[other.ID]
		if (isTouched && touched.needsCard) || other.Hidden {
			into = b.absorbInto(into, other)
			continue
		}

		// The card is withheld first, so that it can't go out before the commit.
		isWithheld, err := b.w.Store.Withhold(ctx, other.ID, b.Now.Add(withholdCardFor))
		if err != nil {
			b.w.Log.Warn("an incident could not be absorbed", "incident_id", other.ID, "into", into.ID, "error", err)
		}

		if isWithheld {
			into = b.absorbInto(into, other)
		}
	}
}

// mayAbsorb reports whether an incident explains another that is young and has no trouble of its own.
func (b *Batch) mayAbsorb(into, other incident.State) bool {
	touched, isTouched := b.touched[other.ID]
	isYoung := b.Now.Sub(other.Opened) <= 2*b.w.Config().FirstVerdict

	switch {
	case isTouched && touched.isSplit:
		return false
	case !isYoung:
		return false
	case into.Hidden || into.Phase == incident.Closed:
		return false
	case other.Diagnosis != nil && other.Ailed():
		return false
	default:
		return into.Absorbs(other, b.w.Config().Incident, b.Now)
	}
}

// mergeByCause moves an incident into one that has the cause of its first verdict, or the group that this has found.
// It reports whether it did.
func (b *Batch) mergeByCause(ctx context.Context, touched *touchedIncident) bool {
	home, found := b.w.index.FindHome(touched.state)
	if !found {
		return false
	}

	isWithheld, err := b.w.Store.Withhold(ctx, touched.state.ID, b.Now.Add(withholdCardFor))
	if err != nil {
		b.w.Log.Warn("an incident could not be absorbed", "incident_id", touched.state.ID, "into", home.ID, "error", err)
		return false
	}

	isUnseen := isWithheld || touched.needsCard
	b.absorbInto(home, touched.state)

	// If a slow verdict has let the card go out, that card is edited to say where the alerts went.
	touched.isAbsorbed = isUnseen
	touched.needsEdit = !isUnseen

	return true
}

// absorbInto closes an incident without showing it, and gives its alerts and waiting questions to home. It returns the
// new state of home.
func (b *Batch) absorbInto(home, other incident.State) incident.State {
	policy := b.w.Config().Incident
	policy.Call = len(b.w.Config().ListCalled(home))+len(b.w.Config().ListCalled(other)) > 0

	joined := b.w.Config().CallAnew(home, other)
	merged, closed, effects := policy.Absorb(joined, other, b.Now)
	b.w.index.Put(closed)
	b.takeStep(home, merged, nil, effects)

	absorbed := b.touch(closed)
	absorbed.needsCard = false
	absorbed.needsEdit = false
	absorbed.needsDetails = false
	absorbed.replies = nil
	absorbed.isAbsorbed = true

	b.AfterCommit(func() {
		b.w.Log.Info("incident absorbed", "incident_id", closed.ID, "into", merged.ID)
	})

	for _, ask := range b.w.waitingAsks {
		if ask.Incident == closed.ID {
			moved := *ask
			moved.Incident = merged.ID
			b.KeepAsk(&moved)
		}
	}

	return merged
}
