package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A coordinator's count of UNKNOWN_MEMBER_ID errors names no group, and rises later than the eviction, because a frozen
// client sends nothing until it wakes. The client is rejected then, and joins again at once. So errors that are counted
// just when a member returns are probably that member's.

// rejectionFit says how well a loss explains a rise in the coordinator's count of UNKNOWN_MEMBER_ID errors.
type rejectionFit int

const (
	// notRejected: the member can't have got the errors. It was still in the group, or had long been back, or had left
	// and forgotten its id.
	notRejected rejectionFit = iota
	// maybeRejected: the member was out of the group, and may have sent a request.
	maybeRejected
	// rejectedAtReturn: the member came back just when the errors were counted.
	rejectedAtReturn
)

// fitRejection says whether this lost member may have got the UNKNOWN_MEMBER_ID errors that its coordinator counted
// between two scrapes. The counter doesn't name the member, so timing decides. The best fit is an evicted member that
// rejoined just then. A member doesn't fit if it was still in the group, had long been back, or had left by itself and
// forgotten its id.
func (l *loss) fitRejection(step facts.Step) rejectionFit {
	if !step.At.After(l.droppedAfter) || l.decision.is(diagnose.RollingDeploy) {
		return notRejected
	}

	// A member that leaves at a poll timeout forgets its id. Only some libraries commit with it once more.
	hasLeft := l.sentLeave() || l.decision.is(diagnose.PollInterval)

	switch {
	case l.returnedWith(step) && !hasLeft:
		return rejectedAtReturn
	case l.returnedWith(step), step.From.Before(l.droppedBy.Add(exactWithin)):
		return maybeRejected
	case l.rejoin != nil && l.rejoin.at.Before(step.From), hasLeft:
		return notRejected
	default:
		return maybeRejected
	}
}

// returnedWith reports whether the member came back at the time at which a broker's error counter rose: between the two
// scrapes that show the increase, or a few seconds later, which allows for the rebalance. A rejected client rejoins at
// once, so the error is then probably this member's.
func (l *loss) returnedWith(step facts.Step) bool {
	return l.rejoin != nil && l.rejoin.at.After(step.From.Add(-clockSkew)) && l.rejoin.at.Before(step.At.Add(exactWithin))
}

// listRejections returns each increase, from one scrape to the next, of the coordinator's counters of UNKNOWN_MEMBER_ID
// errors, oldest first.
func (s *groupHistory) listRejections() []facts.Step {
	coordinator := s.coordinator()
	if coordinator == nil {
		return nil
	}

	var steps []facts.Step
	for _, signal := range oldIDSignals {
		for _, step := range coordinator.Counter(signal).Steps {
			// After a broker's restart, the series reappears only with its first error, so the increase seems to reach
			// back to the restart. It really came after the previous scrape.
			step.From = timeline.Later(step.From, coordinator.Scrapes.Before(step.At))
			steps = append(steps, step)
		}
	}

	slices.SortStableFunc(steps, func(a, b facts.Step) int { return a.At.Compare(b.At) })

	return steps
}

// citeSharedRejections returns the coordinator's count of UNKNOWN_MEMBER_ID errors as evidence for a finding, when
// those errors may be this lost member's or another group's. A broker counts them for all its groups together, so they
// prove nothing. The result is therefore empty unless the person's question or the alert is about that error.
func (l *loss) citeSharedRejections() diagnose.Citation {
	evidence := l.history.facts.Evidence

	isAskedAbout := evidence.ErrorName == diagnose.UnknownMemberID
	if trigger := evidence.Trigger; trigger != nil && !isAskedAbout {
		isAskedAbout = alertrule.CountsUnknownMembers(trigger.Expression, trigger.Labels, trigger.AlertName)
	}

	if !isAskedAbout || !l.history.noisyErrors || l.oldIDUse.n == 0 {
		return diagnose.Citation{}
	}

	cite := l.oldIDUse.cite
	cite.Value += " (a broker-wide count)"

	return cite
}

// unreadRise is how long before an alert its error counter is assumed to have risen, if the counter wasn't read.
const unreadRise = 2 * time.Minute

// RateRejections helps to choose the finding that explains an alert about UNKNOWN_MEMBER_ID errors, which a coordinator
// returns to members that it has dropped. The better the finding's lost members fit the increases of the error counter,
// the higher the rating. It is 0 if those members can't have got the errors. The last increase before onset, the start
// of the alert, weighs most, since that one set off the alert. isRated is false for a finding without lost members.
func (f *Membership) RateRejections(finding diagnose.Finding, onset time.Time) (rating int, isRated bool) {
	group := f.SubjectGroup(finding.Subject)
	if group == nil {
		return 0, false
	}

	past := f.History(group)
	losses := past.lossesDecidedFor(finding.Class)

	if len(losses) == 0 {
		losses = past.losses // the finding is about an effect of the losses, or leaves their cause open
	}
	if len(losses) == 0 || finding.Class == diagnose.StrayCommits {
		return 0, false
	}

	steps := past.listRejections()
	if len(steps) == 0 {
		assumed := facts.Step{From: onset.Add(-unreadRise), At: onset}

		return 1 + int(findBestFit(losses, assumed)), true // the increase is only assumed, so the rating is never 0
	}

	rating = int(findBestFit(losses, steps...))

	for _, step := range slices.Backward(steps) {
		if !step.At.After(onset) {
			return rating + int(rejectedAtReturn)*int(findBestFit(losses, step)), true
		}
	}

	return rating, true
}

func findBestFit(losses []*loss, steps ...facts.Step) rejectionFit {
	best := notRejected
	for _, l := range losses {
		for _, step := range steps {
			best = max(best, l.fitRejection(step))
		}
	}

	return best
}
