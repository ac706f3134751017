package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file has the rules on when a card may end, and on what may change it afterwards.

// checkGreen wants the troubles of a card's subjects measured absent as it turns green or Fixed.
func (a audit) checkGreen(earlier []card, next card) {
	previous := earlier[len(earlier)-1]
	isNews := previous.colour != green || next.isFixed() && !previous.isFixed()
	if next.colour != green || next.isClosed || !isNews {
		return
	}

	// A group may have left for a card of its own. A broker stays on the card, whichever leads it at the end.
	var troubles []truth.Trouble
	for _, c := range earlier {
		troubles = append(troubles, c.listBrokerTroubles()...)
	}
	if len(troubles) == 0 {
		troubles = listGroupTroubles(next.groups, truth.Progress, truth.Members)
	}

	for _, trouble := range troubles {
		if found, isPresent := a.findLastPresence(trouble, next.At); isPresent {
			breach := fmt.Sprintf("%s was found at %s, and not absent since: %s", trouble, formatClock(found), next.Lines[0])
			a.record(GreenIsMeasured, trouble.Subject, next.At, breach)
			return
		}
	}

	a.record(GreenIsMeasured, next.findSubject(), next.At, "")
}

// findLastPresence returns when a trouble was last found before an edit, unless it has been measured absent since.
// What was found while the edit was on its way doesn't count against it.
func (a audit) findLastPresence(trouble truth.Trouble, edited time.Duration) (_ time.Duration, isPresent bool) {
	for _, diagnosis := range slices.Backward(a.Diagnoses) {
		switch presence := diagnosis.Troubles[trouble]; {
		case diagnosis.At > edited:
		case presence == truth.Absent:
			return 0, false
		case presence == truth.Present && diagnosis.At < edited-editDelay:
			return diagnosis.At, true
		}
	}

	return 0, false
}

// checkBlindEdit wants a group's card to keep its cause, and to get no calmer, while the bot reaches no broker.
func (a audit) checkBlindEdit(previous, next card) {
	isBlind := a.isInGap(next.At) && a.isInGap(next.At-editDelay)
	isOfTrouble := previous.colour >= orange && previous.findSubject().Group != ""
	if !isBlind || !isOfTrouble {
		return
	}

	isByPerson := next.isPlanned || next.isClosed || a.followsAction(next)
	if isByPerson {
		return
	}

	breach := ""
	if next.colour < previous.colour || next.class != previous.class {
		breach = fmt.Sprintf("the bot reaches no broker: %s → %s", describeAnswer(previous), describeAnswer(next))
	}

	a.record(GreenIsMeasured, previous.findSubject(), next.At, breach)
}

// checkEditAfterEnd lets an ended card change only for a trouble that it has had, or for what a person does.
func (a audit) checkEditAfterEnd(earlier []card, next card) {
	previous := earlier[len(earlier)-1]
	if !previous.hasEnded() || a.followsAction(next) {
		return
	}

	breach := ""
	switch {
	case next.colour > green && !next.hasEnded():
		if !a.isRelapse(earlier, next) {
			breach = fmt.Sprintf("another trouble reopens it: %s → %s", previous.Lines[0], next.Lines[0])
		}
	case next.isFixed() && !previous.isFixed(): // somebody's change has held
	default:
		if added, found := next.findAddedSentence(previous); found {
			breach = fmt.Sprintf("%s has ended, and now says: %s", previous.Lines[0], added)
		}
	}

	a.record(EndedCardsRest, next.findSubject(), next.At, breach)
}

// isRelapse reports whether a card that opens again shows a trouble that it has shown before. One that never showed
// any may open again for its alert.
func (a audit) isRelapse(earlier []card, next card) bool {
	var had []truth.Trouble
	for _, c := range earlier {
		if c.colour > green || c.isClosed && !c.hasEnded() { // a closed card still follows its trouble
			had = append(had, a.listShownTroubles(c, c.span())...)
		}
	}

	has := a.listShownTroubles(next, truth.Span{From: next.At - editDelay, To: next.At})
	if len(had) == 0 {
		return len(has) == 0
	}

	return slices.ContainsFunc(has, func(trouble truth.Trouble) bool { return slices.Contains(had, trouble) })
}

// slowReading is the part of a group's progress that is no stall. Only relapses tell the two apart: a poll timeout
// ends a hang, and says nothing of a group that reads too slowly.
const slowReading truth.TroubleKind = "lag"

// listShownTroubles returns those of a card's playbook, and what diagnoses found of its groups in a span.
func (a audit) listShownTroubles(c card, span truth.Span) []truth.Trouble {
	troubles := c.listTroubles()
	if c.findSubject().Group == "" {
		return troubles
	}
	if slices.Contains(lagClasses, c.class) {
		troubles = listGroupTroubles(c.groups, slowReading)
	}

	for _, diagnosis := range a.Diagnoses {
		if !span.Has(diagnosis.At) || !slices.Contains(c.groups, diagnosis.Target.Group) {
			continue
		}

		progress := truth.Trouble{Subject: diagnosis.Target, Kind: truth.Progress}
		if diagnosis.Troubles[progress] == truth.Present {
			if diagnosis.IsOnlyBehind {
				progress.Kind = slowReading
			}
			troubles = append(troubles, progress)
		}
		if diagnosis.Evicted > span.From-evictionShown {
			troubles = append(troubles, truth.Trouble{Subject: diagnosis.Target, Kind: truth.Members})
		}
	}

	return troubles
}

// followsAction reports whether somebody has just acted on a card or its groups, or a command of theirs has run out.
func (a audit) followsAction(c card) bool {
	lately := truth.Span{From: c.At - nextCheck, To: c.At}

	return slices.ContainsFunc(a.Actions, func(action truth.Action) bool {
		isOnCard := action.Thread == c.Thread || slices.Contains(c.groups, action.Group)
		return isOnCard && (lately.Has(action.At) || lately.Has(action.At+action.Lasts))
	})
}
