package groups

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// coordinatorTrouble is the cause in which a coordinator evicts healthy clients, because it froze, was away or
// overloaded, or has just started.
var coordinatorTrouble = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.CoordinatorTrouble,
		Needs:         []diagnose.Need{diagnose.NeedWatcher, diagnose.NeedOffsets},
		Corroboration: []string{"other groups of the same coordinator lost members in the same second"},
		Source:        "measured: a broker frozen for 8 to 10 s with sessions of 6 s drops everybody within 1 to 2 ms as it wakes (3.9.2, 4.4.0; not every time); frozen for 12 s it is fenced as well, registers again and reads its groups from the log, so that whoever it had dropped is listed again; on 3.9.2 members expired exactly one session after the load",
		Explains: []diagnose.Class{
			diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced,
			diagnose.RebalanceTimeout, diagnose.RebalanceStorm, diagnose.LagStableGroup,
		},
		Provides: []diagnose.FactSpec{
			{Name: "kind", Unit: diagnose.UnitText, Meaning: "frozen, started, away, overloaded or several groups"},
			{Name: "lost_members", Unit: diagnose.UnitCount, Meaning: "members that it dropped, in the groups that were looked at"},
			{Name: "groups", Unit: diagnose.UnitText, Meaning: "those groups, at most six by name"},
			{Name: "dropped_at", Unit: diagnose.UnitTime, Meaning: "when, at the latest"},
			{Name: "session_timeout_seconds", Unit: diagnose.UnitSeconds, Meaning: "the members' session timeout", Optional: true},
			{Name: "session_max_seconds", Unit: diagnose.UnitSeconds, Meaning: "the longest session timeout that the broker takes, its default where the setting was not read", Optional: true},
			pollLimitSpec(),
			protocolSpec(),
			hiddenBrokersSpec(),
			{Name: "returned_members", Unit: diagnose.UnitCount, Meaning: "how many of them are back"},
		},
	},
	judge:         judgeCoordinators,
	covers:        coordinatorCovers,
	defaultReason: "nothing shows whether its coordinator was well",
	cause:         says("its coordinator", "their coordinator", "was in trouble"),
	describeCheck: func(l *loss) string {
		return fmt.Sprintf("Whether other groups of broker %d lost members in the same second.", l.history.group.Coordinator)
	},
}

// describeOtherCoordinator words the answer "not applicable" for a cluster that only speaks Kafka's protocol, such as
// Redpanda. What this package knows about coordinators holds only for Apache Kafka.
func (f *Membership) describeOtherCoordinator() string {
	return "not applicable: this cluster is " + f.Evidence.Cluster.Flavour + ", whose group coordinator is not Apache Kafka's"
}

// judgeCoordinators answers whether a coordinator, and not the consumers, is to blame for lost members. A broker that
// evicted members gets one finding, however many groups it hit. Every other group that was asked about gets an answer
// too, which is Yes if its coordinator froze although this group kept its members.
func judgeCoordinators(f *Membership) []diagnose.Outcome {
	lossesByBroker := map[int32][]*loss{}
	for _, group := range f.GroupsAsked() {
		for _, l := range f.History(group).lossesDecidedFor(diagnose.CoordinatorTrouble) {
			broker := l.findEvictingBroker()
			lossesByBroker[broker] = append(lossesByBroker[broker], l)
		}
	}

	var brokerOutcomes []diagnose.Outcome
	for _, broker := range slices.Sorted(maps.Keys(lossesByBroker)) {
		brokerOutcomes = append(brokerOutcomes, buildCoordinatorOutcome(f, broker, lossesByBroker[broker]))
	}

	var otherOutcomes []diagnose.Outcome
	for _, group := range f.GroupsAsked() {
		past := f.History(group)
		if len(past.lossesDecidedFor(diagnose.CoordinatorTrouble)) > 0 || group.Protocol == "share" {
			continue
		}

		outcome := past.judgeCause(diagnose.CoordinatorTrouble)
		freeze := past.judgeFreezeWithoutLoss()
		nothingElseShows := outcome.Answer == diagnose.No && len(past.losses) == 0

		if freeze.Answer == diagnose.Yes || (freeze.Answer == diagnose.Unknown && nothingElseShows) {
			outcome = freeze
		}
		if freeze.Answer != diagnose.Yes { // the answer is about the broker only if a freeze was found
			outcome.Subject = facts.OfGroup(group.ID)
		}

		// Each broker gets only one finding. The one about groups that lost members to the broker wins.
		hasSameSubject := func(other diagnose.Outcome) bool { return other.Subject == outcome.Subject }
		if !slices.ContainsFunc(otherOutcomes, hasSameSubject) && !slices.ContainsFunc(brokerOutcomes, hasSameSubject) {
			otherOutcomes = append(otherOutcomes, outcome)
		}
	}

	return append(otherOutcomes, brokerOutcomes...)
}

// buildCoordinatorOutcome builds the finding that blames a coordinator for evictions. decided are the lost members,
// from any of its groups, whose cause is that broker's trouble.
func buildCoordinatorOutcome(f *Membership, broker int32, decided []*loss) diagnose.Outcome {
	slices.SortStableFunc(decided, compareLossesByDroppedBy)

	// The finding rests on the last loss. If that isn't surely the broker's fault, it takes the first one that is.
	best := decided[len(decided)-1]

	var groups []string
	for _, l := range decided {
		groups = facts.Unique(slices.Concat(groups, l.peers.hitAtOnce, []string{l.history.group.ID}))
		if l.coordinator.sure && !best.coordinator.sure {
			best = l
		}
	}

	lost := newLossScope(decided)
	outcome := diagnose.Outcome{
		Answer:       diagnose.Yes,
		Subject:      facts.OfBroker(broker),
		At:           best.droppedBy,
		Scope:        lost.toScope(),
		Citations:    []diagnose.Citation{best.coordinator.cite, lost.citeMembers()},
		Alternatives: best.listAlternatives(),
		Facts:        listCoordinatorFacts(best, lost, groups),
		Touched:      touchedGroups(groups, best.droppedBy),
	}

	if best.oldIDUse.cite.Path != "" && best.oldIDUse.n > 0 {
		outcome.Citations = append(outcome.Citations, best.oldIDUse.cite)
	}

	// List the evidence that is missing for the finding to be certain.
	if len(groups) < 2 && !best.wasLostInOutage() {
		outcome.Missing = append(outcome.Missing, "whether other groups of broker "+fmt.Sprint(broker)+" were hit too")
	}

	if best.coordinator.isInferred {
		outcome.Missing = append(outcome.Missing, "which broker was offline, and for how long")
	}

	if !best.history.baselineKnown() {
		outcome.Missing = append(outcome.Missing, "earlier members")
	}

	outcome.Missing = append(outcome.Missing, f.listUnreadMetadata()...)

	if len(outcome.Alternatives) > 0 {
		outcome.Decides = fmt.Sprintf("Whether other groups of broker %d lost members in the same second.", broker)
	}

	outcome.Headline = writeCoordinatorHeadline(best, broker, lost, groups)
	outcome.Past = outcome.Headline
	outcome.Inferred = []string{"froze", "cost", "evicted"}

	// The summary is about a group that was left without members, if there is one.
	summarized := best
	emptiedGroup := func(l *loss) bool { return l.rejoin == nil && l.history.countMembers() == 0 }
	if i := slices.IndexFunc(decided, emptiedGroup); i >= 0 {
		summarized = decided[i]
	}

	outcome.Urgency = summarized.history.judgeEmptiedGroup(lost)
	if summarized.wasLostInOutage() && countMissingSinceOutage(decided) == 0 {
		outcome.Urgency = diagnose.CanWait
	}

	outcome.Summary = summarized.history.describeWhereabouts(lost, "the consumer") + " The fault was the broker's."
	if lost.countRejoined() == len(lost) { // it isn't known whether the members of other groups are back
		outcome.Summary = "Recovered: the broker and the consumers are back."
	}

	if summarized.wasLostInOutage() {
		writeOutageSummary(&outcome, decided)
	}

	return outcome
}

// listCoordinatorFacts returns the values that the playbook for coordinator trouble needs, such as the kind of trouble,
// the affected groups, and how many members are back. l is the loss with the best evidence, and supplies the time and
// the timeouts.
func listCoordinatorFacts(l *loss, lost lossScope, groups []string) []diagnose.Fact {
	var values facts.Values
	values.Text("kind", l.coordinator.kind)
	values.Count("lost_members", len(lost))
	values.Text("groups", joinFirstNames(groups))
	values.Time("dropped_at", l.droppedBy)

	if l.sessionTimeout() > 0 && !l.sessionChanged {
		values.Seconds("session_timeout_seconds", l.sessionTimeout())
		values.Seconds("session_max_seconds", l.longestSession())
	}

	lost.addPollLimit(&values)
	values.Text("protocol", commonProtocol(lost))
	l.history.addHiddenBrokers(&values)

	if l.wasLostInOutage() {
		values.Count("returned_members", max(0, len(lost)-countMissingSinceOutage(lost)))
	} else {
		values.Count("returned_members", lost.countRejoined())
	}

	return values
}

// writeCoordinatorHeadline says what the broker did and whom it evicted. It gives no number of groups, because each
// check knows only the groups that it read, and the number would change from check to check.
func writeCoordinatorHeadline(l *loss, broker int32, lost lossScope, groups []string) string {
	whom := lost.formatCount() + " of group " + l.history.group.ID
	sessions := say.Fitting(len(lost), "its session", "their sessions")

	if len(groups) > 1 {
		whom = "consumers of several groups"
		sessions = "their sessions"
	}

	switch {
	case l.coordinator.isInferred:
		return "The coordinator's restart or move cost " + whom + " " + sessions
	case l.coordinator.outage.Of == diagnose.OutageOfCluster:
		return "The cluster's outage cost " + whom + " " + sessions
	case l.wasLostInOutage():
		return fmt.Sprintf("The outage of broker %d cost %s %s", broker, whom, sessions)
	}

	var trouble string
	switch l.coordinator.kind {
	case coordFrozen:
		trouble = "froze and "
	case coordStarted:
		trouble = "restarted and "
	case coordOverloaded:
		trouble = "is overloaded and "
	}

	return fmt.Sprintf("Broker %d %sevicted %s", broker, trouble, whom)
}

// coordinatorCovers reports whether a finding about a coordinator's trouble (cause) explains a finding about one of its
// groups (symptom). It explains rebalances and lag in a group that the trouble hit, unless the trouble was an outage.
// It explains any other finding, such as a lost member, if the two are at most a minute apart.
func coordinatorCovers(f *facts.Facts, cause, symptom diagnose.Finding) bool {
	group := f.SubjectGroup(symptom.Subject)
	if group == nil {
		return false
	}

	isItsCoordinator := facts.OfBroker(group.Coordinator) == cause.Subject
	if !isItsCoordinator && !cause.Reaches(symptom.Subject) {
		return false
	}

	if symptom.Class == diagnose.RebalanceStorm || symptom.Class == diagnose.LagStableGroup {
		// Rebalances and lag that go on after an outage are the group's own trouble.
		kind, _ := cause.Fact("kind")

		return cause.Reaches(symptom.Subject) && kind.Text != coordAway
	}

	return !cause.At.IsZero() && !symptom.At.IsZero() && cause.At.Sub(symptom.At).Abs() <= time.Minute
}
