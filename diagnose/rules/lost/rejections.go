package lost

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A coordinator counts UNKNOWN_MEMBER_ID later than it evicts, because a frozen client sends nothing until it wakes. The
// client is rejected then, and rejoins at once.

// rejectionFit says how well a loss explains a rise of that counter.
type rejectionFit int

const (
	notRejected rejectionFit = iota
	maybeRejected
	rejectedAtReturn
)

func (l *Loss) fitRejection(step facts.Step) rejectionFit {
	hasForgottenID := l.SentLeave == yes || l.Is(diagnose.PollInterval) // only some libraries commit with it once more
	returnedThen := l.IsBack() && widen(timeline.Span{From: step.From, To: step.At}, slack, sameMoment).Holds(l.Back.At)

	switch {
	case !step.At.After(l.Out.From) || l.Is(diagnose.RollingDeploy):
		return notRejected
	case returnedThen && !hasForgottenID:
		return rejectedAtReturn
	case returnedThen, step.From.Before(l.Out.To.Add(sameMoment)):
		return maybeRejected
	case hasForgottenID, l.IsBack() && l.Back.At.Before(step.From):
		return notRejected
	default:
		return maybeRejected
	}
}

// unreadRise is how long before an alert its counter is taken to have risen, if that wasn't read.
const unreadRise = 2 * time.Minute

// RateRejections says how well a finding's lost members explain an alert on UNKNOWN_MEMBER_ID that began at onset. It is 0
// if they can't have got the errors. The last rise before the alert weighs most. It fails without lost members.
func (c *Cluster) RateRejections(finding diagnose.Finding, onset time.Time) (rating int, isRated bool) {
	group := c.SubjectGroup(finding.Subject)
	if group == nil || len(c.History(group).Losses) == 0 || finding.Class == diagnose.StrayCommits {
		return 0, false
	}

	g := c.History(group)
	losses := g.Losses.Of(finding.Class)
	if len(losses) == 0 { // the finding is about an effect of the losses
		losses = g.Losses
	}

	fit := func(step facts.Step) (best rejectionFit) {
		for _, l := range losses {
			best = max(best, l.fitRejection(step))
		}

		return best
	}

	steps := g.listRejections()
	if len(steps) == 0 {
		return 1 + int(fit(facts.Step{From: onset.Add(-unreadRise), At: onset})), true
	}

	var best, beforeOnset rejectionFit
	for _, step := range steps {
		if best = max(best, fit(step)); !step.At.After(onset) {
			beforeOnset = fit(step)
		}
	}

	return int(best + rejectedAtReturn*beforeOnset), true
}

func (g *Group) listRejections() (steps []facts.Step) {
	if g.Broker() == nil {
		return nil
	}

	for _, signal := range oldIDSignals {
		for _, step := range g.Broker().Counter(signal).Steps {
			// After a restart the series appears only with its first error, which came after the last scrape.
			step.From = timeline.Later(step.From, g.Broker().Scrapes.Before(step.At))
			steps = append(steps, step)
		}
	}
	slices.SortStableFunc(steps, func(a, b facts.Step) int { return a.At.Compare(b.At) })

	return steps
}
