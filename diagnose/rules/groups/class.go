package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// lossCause is one way to lose a member, and the class of finding for it. Each has a file of its own.
type lossCause struct {
	// Rule has the class, needs, source and facts. It lists no conditions: those are the clues.
	diagnose.Rule
	// timer is the one that runs out for this cause.
	timer timer
	// judge answers about all groups in scope. If it is nil, each group is judged by its own losses.
	judge func(f *Membership) []diagnose.Outcome
	// covers becomes the Covers of its [facts.Rule].
	covers func(f *facts.Facts, cause, symptom diagnose.Finding) bool

	// neverUsesOldID says that the old member id is never used after this cause. An error counter that wasn't read is
	// then no missing evidence.
	neverUsesOldID bool
	// rare says that the cause is excluded unless a clue points to it.
	rare bool
	// usual says that the cause comes first when no clue fits any cause.
	usual bool
	// defaultReason says why the cause is possible, or excluded if it is rare, when no clue is about it.
	defaultReason string

	// cause ends the sentence "orders lost a consumer: …"; n is how many were lost alike.
	cause func(l *loss, n int) clause
	// describeWait says who had to wait for the member, and for how long. It is nil if this cause makes nobody
	// wait.
	describeWait func(l *loss) string
	// describeCheck says where one can read that it was this cause and no other.
	describeCheck func(l *loss) string
	// ownFacts returns the facts that only this class provides.
	ownFacts func(l *loss) []diagnose.Fact
	// cites returns what this class rests on, besides what every loss cites.
	cites func(l *loss) []diagnose.Citation
	// missing returns the evidence that would make this class certain.
	missing func(l *loss) []string
	// lookAlike names another cause that leaves the very same traces of this loss, if there is one.
	lookAlike func(l *loss) string

	// rejoinsByItself says that the member usually rejoins by itself, so the finding is provisional while it is gone.
	rejoinsByItself bool
	// recurs says that the process survives, so that it can be evicted again (see loop).
	recurs bool
	// causedByBatch says that the records cause the eviction, so their next owner is evicted too.
	causedByBatch bool
	// endsProcess says that the process ends, so that only its successors can repeat the loss.
	endsProcess bool

	// finish replaces writeCard for a cause whose losses only mean something together.
	finish func(outcome diagnose.Outcome, decided []*loss) diagnose.Outcome
}

// timer is what ends a membership. Kafka often shows which one ran out, and mostly not why.
type timer int

const (
	noTimer timer = iota // the member was closed or removed, or its coordinator failed
	sessionTimer
	pollTimer
	rebalanceTimer
	joinTimer // the session or the rebalance timeout, between JoinGroup and SyncGroup
)

// completeRule returns the class's rule, with the defaults that most causes share.
func (w *lossCause) completeRule() diagnose.Rule {
	rule := w.Rule

	if rule.Needs == nil {
		rule.Needs = []diagnose.Need{diagnose.NeedOffsets}
	}
	if rule.Explains == nil {
		rule.Explains = []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup}
	}
	if rule.Provides == nil {
		rule.Provides = lossSpecs()
	}

	rule.Corroboration = append(slices.Clone(rule.Corroboration), "membership before the window is known")

	return rule
}

// fit says how well a class explains one loss.
type fit int

const (
	// excluded: a clue speaks against it, or it is rare and none points to it.
	excluded fit = iota
	// unlikely: a clue speaks against it, but only if the client behaves as most do.
	unlikely
	// possible: nothing excludes it, and nothing that counts points to it.
	possible
	// fits: what it leaves behind was seen.
	fits
	// proven: something was seen that only this class leaves behind.
	proven
)

// assessment is how well one class explains a loss. because is the deciding clue's sentence, with placeholders.
type assessment struct {
	*lossCause
	fit     fit
	because string
}

// contradiction is a log's statement and the measurement that stands against it, as sentences with placeholders.
type contradiction struct{ stated, measured string }

func (c contradiction) isSet() bool { return c.stated != "" }

// decision is the answer for one loss: a class, or the candidates when causes with different timers are left.
type decision struct {
	// lossCause is that class, nil when it is undecided.
	lossCause *lossCause
	// alternatives are the other classes that are not excluded, better ones first.
	alternatives []assessment
	// isStated says that a log names that class in so many words, and leaves no other.
	isStated bool
	// wasConfirmed says that an earlier check has confirmed that class.
	wasConfirmed bool
	// outvoted is the cause that the loss's own clues show, where it is told under the cause of its loop.
	outvoted *lossCause
	// contested says that the first alternative might win on a counter of the coordinator, which can't be
	// attributed because other groups raise it too.
	contested bool
	// contradiction is set where a log states a class that a measurement excludes.
	contradiction contradiction
	// assessments holds one for each of lossCauses, in that order.
	assessments []assessment
	// matched are the clues that were seen, as indexes into the table.
	matched []int
}

// is reports whether the loss was decided for that class; the empty class stands for undecided.
func (d decision) is(c diagnose.Class) bool { return d.class() == c }

// class is the class that was decided, empty if none was.
func (d decision) class() diagnose.Class {
	if d.lossCause == nil {
		return ""
	}
	return d.lossCause.Class
}

// assessmentOf returns how well a class explains the loss.
func (d decision) assessmentOf(c diagnose.Class) assessment {
	i := slices.IndexFunc(d.assessments, func(v assessment) bool { return v.Class == c })
	return d.assessments[i]
}

// family is the family of the class in the catalogue.
func (w *lossCause) family() diagnose.Family {
	entry, _ := diagnose.Lookup(w.Class)
	return entry.Family
}

// noHeartbeats are the causes for which a session runs out.
var noHeartbeats = []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone}

// mayBeCausedBy reports whether a class is the decided cause or one of its alternatives.
func (l *loss) mayBeCausedBy(class diagnose.Class) bool {
	if l.decision.is(class) {
		return true
	}

	return slices.ContainsFunc(l.decision.alternatives, func(a assessment) bool { return a.Class == class })
}

// wasReplaced reports whether the loss was decided as a replaced process, and its successor was seen.
func (l *loss) wasReplaced() bool {
	return l.successor != "" && l.decision.is(diagnose.ProcessReplaced)
}
