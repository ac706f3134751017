package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/alerts/measure"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// A coordinator's count of UNKNOWN_MEMBER_ID names no group, and rises later than the eviction: a frozen client sends
// nothing until it wakes. It is rejected then, and joins again at once. So its return dates its errors.

// rejectionFit says how well a loss explains a rise of that count.
type rejectionFit int

const (
	// notRejected: the member was still in the group then, or had long been back, or had left and forgotten its id.
	notRejected rejectionFit = iota
	// maybeRejected: it was out of the group, and may have sent a request.
	maybeRejected
	// rejectedAtReturn: it came back just then.
	rejectedAtReturn
)

// fitRejection compares the loss with one step of its coordinator's count.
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

// returnedWith reports whether the member came back during a step, or a rebalance later.
func (l *loss) returnedWith(step facts.Step) bool {
	return l.rejoin != nil && l.rejoin.at.After(step.From.Add(-clockSkew)) && l.rejoin.at.Before(step.At.Add(exactWithin))
}

// listRejections returns the steps of the coordinator's UNKNOWN_MEMBER_ID counters, oldest first.
func (s *groupHistory) listRejections() []facts.Step {
	coordinator := s.coordinator()
	if coordinator == nil {
		return nil
	}

	var steps []facts.Step
	for _, signal := range oldIDSignals {
		for _, step := range coordinator.Counter(signal).Steps {
			// After a restart the series comes back with its first error, and that step reaches back to the start.
			step.From = moment.Later(step.From, coordinator.Scrapes.Before(step.At))
			steps = append(steps, step)
		}
	}

	slices.SortStableFunc(steps, func(a, b facts.Step) int { return a.At.Compare(b.At) })

	return steps
}

// citeSharedRejections cites errors that may also be a neighbour's. They prove nothing, so they are shown only to whoever
// asks about them.
func (l *loss) citeSharedRejections() diagnose.Citation {
	evidence := l.history.facts.Evidence

	isAskedAbout := evidence.ErrorName == diagnose.UnknownMemberID
	if trigger := evidence.Trigger; trigger != nil && !isAskedAbout {
		isAskedAbout = measure.CountsUnknownMembers(trigger.Expression, trigger.Labels, trigger.AlertName)
	}

	if !isAskedAbout || !l.history.noisyErrors || l.oldIDUse.n == 0 {
		return diagnose.Citation{}
	}

	cite := l.oldIDUse.cite
	cite.Value += " (a broker-wide count)"

	return cite
}

// unreadRise is how long before an alert a counter is taken to have risen, where it wasn't read.
const unreadRise = 2 * time.Minute

// RateRejections says how well a finding's lost members explain the UNKNOWN_MEMBER_ID errors that had come by a moment.
// The last rise before it counts most, since that set off an alert, and then any other. The rating is 0 if the members
// can't have got the errors. isRated is false for a finding without lost members.
func (f *Membership) RateRejections(finding diagnose.Finding, onset time.Time) (rating int, isRated bool) {
	group := f.SubjectGroup(finding.Subject)
	if group == nil {
		return 0, false
	}

	past := f.History(group)
	losses := past.lossesDecidedFor(finding.Class)

	if len(losses) == 0 {
		losses = past.losses // the finding is about what followed from them, or leaves their cause open
	}
	if len(losses) == 0 || finding.Class == diagnose.StrayCommits {
		return 0, false
	}

	steps := past.listRejections()
	if len(steps) == 0 {
		assumed := facts.Step{From: onset.Add(-unreadRise), At: onset}

		return 1 + int(findBestFit(losses, assumed)), true // an assumption rules nobody out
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
