package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// lossCause is one way in which a group loses a member, such as a poll timeout or a crash. It says how such a loss is
// judged and worded. Each cause is declared in a file class_NAME.go.
type lossCause struct {
	// Rule has the cause's class, the evidence that it needs, and the facts that it provides. It lists no conditions,
	// because the table of clues decides whether the cause applies.
	diagnose.Rule
	// timer is the timeout that ends the membership when this cause strikes.
	timer timer
	// judge answers for all groups that were asked about whether this cause applies. If it is nil, each group is judged
	// by its own losses.
	judge func(f *Membership) []diagnose.Outcome
	// covers reports whether a finding of this cause explains another finding. It becomes the Covers of the
	// [facts.Rule], and may be nil.
	covers func(f *facts.Facts, cause, symptom diagnose.Finding) bool

	// neverUsesOldID says that no request with the old member id follows this cause, as after a normal close. The
	// finding then doesn't list the count of UNKNOWN_MEMBER_ID errors as missing evidence.
	neverUsesOldID bool
	// rare says that the cause is excluded unless a clue points to it.
	rare bool
	// usual puts the cause ahead of others that are merely possible, when no clue fits any cause.
	usual bool
	// defaultReason is the reason that the finding gives when no clue mentions this cause: why it stays possible or,
	// for a rare cause, why it is excluded.
	defaultReason string

	// cause words the cause for a headline, as the end of "Group orders lost a consumer: …". n is the number of lost
	// members, which chooses between singular and plural.
	cause func(l *loss, n int) clause
	// describeWait says who had to wait for the lost member, and for how long. It is nil if this cause makes nobody
	// wait.
	describeWait func(l *loss) string
	// describeCheck says where a person can look to confirm this cause, such as a line in the consumer's log.
	describeCheck func(l *loss) string
	// ownFacts returns the facts that only this class provides.
	ownFacts func(l *loss) []diagnose.Fact
	// cites returns the evidence that is particular to this cause. The finding cites it beside the evidence that every
	// loss has.
	cites func(l *loss) []diagnose.Citation
	// missing names the evidence that is still needed to confirm this cause for a loss.
	missing func(l *loss) []string
	// lookAlike names another cause that would leave the same traces as this loss has, such as "a crash at its first
	// record". It returns "" if there is none.
	lookAlike func(l *loss) string

	// rejoinsByItself says that the member usually rejoins by itself after this cause. The finding is then provisional
	// until the member is back.
	rejoinsByItself bool
	// recurs says that the process survives this cause, so that it can rejoin and be evicted again (see loop).
	recurs bool
	// causedByBatch says that a slow batch of records causes the eviction, so the next owner of those records may be
	// evicted too.
	causedByBatch bool
	// endsProcess says that the process dies, so that only a restarted process can repeat the loss.
	endsProcess bool

	// finish completes the finding in place of writeCard, for a cause whose losses are judged together, such as the
	// closes of one deploy. It is nil for most causes.
	finish func(outcome diagnose.Outcome, decided []*loss) diagnose.Outcome
}

// timer is the timeout that ends a membership. Kafka often shows which timeout ran out, but seldom why.
type timer int

const (
	noTimer timer = iota // the member was closed or removed, or its coordinator failed
	sessionTimer
	pollTimer
	rebalanceTimer
	joinTimer // the wait for a SyncGroup after JoinGroup, which lasts the session or the rebalance timeout
)

// completeRule returns the diagnosis rule for one cause of lost members, such as a session timeout, with defaults
// filled in for what the cause doesn't declare. By default the rule needs __consumer_offsets as evidence, its finding
// counts as the reason for the group's rebalances and lag, and that finding provides the usual facts about a lost
// member.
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

// fit says how well a possible cause explains one lost member, from excluded up to proven.
type fit int

const (
	// excluded: a clue rules the class out, or the class is rare and no clue points to it.
	excluded fit = iota
	// unlikely: a clue rules the class out, but only if the client behaves as most do.
	unlikely
	// possible: no clue rules the class out, and none clearly supports it.
	possible
	// fits: the traces that the class leaves were seen, but other classes may leave them too.
	fits
	// proven: something was seen that only this class leaves behind.
	proven
)

// assessment is how well one cause explains a loss. because is the sentence of the clue that decided this, with its
// placeholders not yet filled in.
type assessment struct {
	*lossCause
	fit     fit
	because string
}

// contradiction holds a cause that a log line names, and the measurement that rules this cause out. For example, the
// log reports a poll timeout, but the member hadn't been in the group for that long. Both are sentences whose
// placeholders aren't filled in yet.
type contradiction struct{ stated, measured string }

func (c contradiction) isSet() bool { return c.stated != "" }

// decision is the result of weighing the clues of one loss. It names one cause and its alternatives. If equally good
// causes would need different fixes, it names none, and the loss is undecided.
type decision struct {
	// lossCause is the decided cause. It is nil if the loss is undecided.
	lossCause *lossCause
	// alternatives are the other causes that aren't excluded, the best fit first.
	alternatives []assessment
	// isStated says that a log line names the decided cause outright, and that no alternative is left.
	isStated bool
	// wasConfirmed says that an earlier check has confirmed the decided cause.
	wasConfirmed bool
	// outvoted is set if the loss is reported under the cause of its loop of evictions. It holds the different cause
	// that the loss's own clues showed.
	outvoted *lossCause
	// contested says that the first alternative would win if a count of LeaveGroup requests or errors could be tied to
	// this member. It can't be, because other groups raise the coordinator's counters too.
	contested bool
	// contradiction is set if a log line names a cause that a measurement excludes.
	contradiction contradiction
	// assessments says how well each cause explains the loss, in the order of lossCauses.
	assessments []assessment
	// matched are the clues that hold for the loss, as indexes into clueTable.
	matched []int
}

// is reports whether the given class is the decided cause of the loss. is("") reports whether the loss is undecided.
func (d decision) is(c diagnose.Class) bool { return d.class() == c }

// class returns the cause that the diagnosis has settled on for a member's loss, such as a session timeout or a rolling
// deploy. It returns "" if the evidence leaves the cause undecided.
func (d decision) class() diagnose.Class {
	if d.lossCause == nil {
		return ""
	}
	return d.lossCause.Class
}

// assessmentOf returns how well one possible cause (c), such as a poll timeout, fits the evidence about a member's
// loss, on a scale from excluded to proven, together with the reason.
func (d decision) assessmentOf(c diagnose.Class) assessment {
	i := slices.IndexFunc(d.assessments, func(v assessment) bool { return v.Class == c })
	return d.assessments[i]
}

// family returns the family under which the catalogue of classes lists this cause. For example, a poll timeout and a
// session timeout are both in the family of eviction triggers.
func (w *lossCause) family() diagnose.Family {
	entry, _ := diagnose.Lookup(w.Class)
	return entry.Family
}

// noHeartbeats are the causes in which heartbeats stop arriving, so that the session runs out.
var noHeartbeats = []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone}

// mayBeCausedBy reports whether class, such as a poll timeout or a deploy, is still a possible reason why this member
// went from its group: it is the cause that the bot chose, or one of the alternatives that the bot lists with it.
func (l *loss) mayBeCausedBy(class diagnose.Class) bool {
	if l.decision.is(class) {
		return true
	}

	return slices.ContainsFunc(l.decision.alternatives, func(a assessment) bool { return a.Class == class })
}

// wasReplaced reports whether the cause of the loss is that a new process replaced the member's process, and the new
// process was seen to join before the old member was dropped.
func (l *loss) wasReplaced() bool {
	return l.successor != "" && l.decision.is(diagnose.ProcessReplaced)
}
