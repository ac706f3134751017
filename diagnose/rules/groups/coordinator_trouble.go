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

// A coordinator that froze, was away or overloaded, or has just started drops members of healthy
// clients.
var coordinatorTrouble = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.CoordinatorTrouble,
		Needs:         []diagnose.Need{diagnose.NeedWatcher, diagnose.NeedOffsets},
		Corroboration: []string{"other groups of the same coordinator lost members in the same second"},
		Source:        "measured: a broker frozen for 8 to 10 s with sessions of 6 s drops everybody within 1 to 2 ms as it wakes (3.9.2, 4.4.0; not every time); frozen for 12 s it is fenced as well, registers again and reads its groups from the log, so that whoever it had dropped is listed again; on 3.9.2 members expired exactly one session after the load",
		Explains:      []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.RebalanceTimeout, diagnose.RebalanceStorm, diagnose.LagStableGroup},
		Provides: []diagnose.FactSpec{
			{Name: "kind", Unit: diagnose.UnitText, Meaning: "frozen, started, away, overloaded or several groups"},
			{Name: "lost_members", Unit: diagnose.UnitCount, Meaning: "members that it dropped, in the groups that were looked at"},
			{Name: "hurt_groups", Unit: diagnose.UnitCount, Meaning: "groups that this check saw lose members with it; there may be more"},
			{Name: "groups", Unit: diagnose.UnitText, Meaning: "those groups, at most six by name"},
			{Name: "dropped_at", Unit: diagnose.UnitTime, Meaning: "when, at the latest"},
			{Name: "session_timeout_seconds", Unit: diagnose.UnitSeconds, Meaning: "the members' session timeout", Optional: true},
			{Name: "session_max_seconds", Unit: diagnose.UnitSeconds, Meaning: "the longest session timeout that the broker takes, its default where the setting was not read", Optional: true},
			pollLimitSpec(),
			protocolSpec(),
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

// describeOtherCoordinator says why a class about Apache Kafka's coordinator doesn't apply to a compatible
// system.
func (f *Membership) describeOtherCoordinator() string {
	return "not applicable: this cluster is " + f.Evidence.Cluster.Flavour + ", whose group coordinator is not Apache Kafka's"
}

// judgeCoordinators gives one finding for each broker that evicted members, however many groups it hit. A group
// that lost nobody to its coordinator gets an answer of its own.
func judgeCoordinators(f *Membership) []diagnose.Outcome {
	var brokers, rest []diagnose.Outcome
	decided := map[int32][]*loss{}
	for _, g := range f.GroupsAsked() {
		for _, l := range f.History(g).lossesDecidedFor(diagnose.CoordinatorTrouble) {
			decided[l.findEvictor()] = append(decided[l.findEvictor()], l)
		}
	}

	for _, id := range slices.Sorted(maps.Keys(decided)) {
		brokers = append(brokers, buildCoordinatorOutcome(f, id, decided[id]))
	}

	for _, g := range f.GroupsAsked() {
		s := f.History(g)
		if len(s.lossesDecidedFor(diagnose.CoordinatorTrouble)) > 0 || g.Protocol == "share" {
			continue
		}

		o := s.judgeCause(diagnose.CoordinatorTrouble)
		o.Subject = facts.OfGroup(g.ID)
		switch x := s.judgeFreezeWithoutLoss(); {
		case x.Answer == diagnose.Yes:
			o = x
		case x.Answer == diagnose.Unknown && o.Answer == diagnose.No && len(s.losses) == 0:
			x.Subject, o = o.Subject, x
		}

		if !slices.ContainsFunc(slices.Concat(rest, brokers), func(p diagnose.Outcome) bool { return p.Subject == o.Subject }) {
			rest = append(rest, o) // one answer a broker, first of all from those it hurt
		}
	}

	return append(rest, brokers...)
}

// buildCoordinatorOutcome builds the finding about a broker from the losses that were decided for it.
func buildCoordinatorOutcome(f *Membership, id int32, decided []*loss) diagnose.Outcome {
	slices.SortStableFunc(decided, func(a, b *loss) int { return a.droppedBy.Compare(b.droppedBy) })
	l := decided[len(decided)-1]
	var groups []string

	for _, x := range decided {
		groups = facts.Unique(slices.Concat(groups, x.peers.hitAtOnce, []string{x.history.group.ID}))
		if x.coordinator.sure && !l.coordinator.sure {
			l = x
		}
	}

	lost := newLossScope(decided)
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: facts.OfBroker(id), At: l.droppedBy, Scope: lost.toScope(), Citations: []diagnose.Citation{l.coordinator.cite, lost.citeMembers()},
		Alternatives: l.listAlternatives(), Facts: listCoordinatorFacts(l, lost, groups), Touched: touchedGroups(groups, l.droppedBy),
	}

	if l.oldIDUse.cite.Path != "" && l.oldIDUse.n > 0 {
		o.Citations = append(o.Citations, l.oldIDUse.cite)
	}
	if len(groups) < 2 && !l.wasCutOff() {
		o.Missing = append(o.Missing, "whether other groups of broker "+fmt.Sprint(id)+" were hit too")
	}
	if l.coordinator.isInferred {
		o.Missing = append(o.Missing, "which broker was offline, and for how long")
	}

	if !l.history.baselineKnown() {
		o.Missing = append(o.Missing, "earlier members")
	}

	o.Missing = append(o.Missing, f.listUnreadMetadata()...)
	if len(o.Alternatives) > 0 {
		o.Decides = fmt.Sprintf("Whether other groups of broker %d lost members in the same second.", id)
	}

	o.Headline = writeCoordinatorHeadline(l, id, lost, groups)
	o.Past = o.Headline
	if i := slices.IndexFunc(decided, func(x *loss) bool { return x.rejoin == nil && x.history.countMembers() == 0 }); i >= 0 {
		l = decided[i]
	}

	o.Summary = l.history.describeState(&o, lost, "it") + " The fault was the broker's."
	if lost.countRejoined() == len(lost) { // of other groups only the number is known
		o.Summary = "Recovered: the broker and the consumers are back."
	}

	if l.wasCutOff() {
		describeReturn(&o, decided)
	}

	return o
}

// listCoordinatorFacts returns the facts that coordinatorTrouble provides; l is the loss with the best evidence.
func listCoordinatorFacts(l *loss, lost lossScope, groups []string) []diagnose.Fact {
	var v facts.Values
	v.Text("kind", l.coordinator.kind)
	v.Count("lost_members", len(lost))
	v.Count("hurt_groups", len(groups))
	v.Text("groups", joinFirstNames(groups))
	v.Time("dropped_at", l.droppedBy)

	if l.sessionTimeout() > 0 && !l.sessionChanged {
		v.Seconds("session_timeout_seconds", l.sessionTimeout())
		v.Seconds("session_max_seconds", l.longestSession())
	}

	lost.addPollLimit(&v)
	v.Text("protocol", commonProtocol(lost))
	if l.wasCutOff() {
		v.Count("returned_members", max(0, len(lost)-countMissing(lost)))
	} else {
		v.Count("returned_members", lost.countRejoined())
	}

	return v
}

// writeCoordinatorHeadline says what the broker did and whom it evicted. It doesn't count the groups: each check knows
// only those that it read, so each would give another number.
func writeCoordinatorHeadline(l *loss, id int32, lost lossScope, groups []string) string {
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
	case l.wasCutOff():
		return fmt.Sprintf("The outage of broker %d cost %s %s", id, whom, sessions)
	}

	did := map[string]string{coordFrozen: "froze and ", coordStarted: "restarted and ", coordOverloaded: "is overloaded and "}[l.coordinator.kind]
	return fmt.Sprintf("Broker %d %sevicted %s", id, did, whom)
}

// coordinatorCovers reports whether the broker's trouble explains a finding about one of its groups: a loss
// within a minute, or rebalances and lag in a group that it hit.
func coordinatorCovers(f *facts.Facts, cause, symptom diagnose.Finding) bool {
	g := f.SubjectGroup(symptom.Subject)
	if g == nil || (facts.OfBroker(g.Coordinator) != cause.Subject && !cause.Reaches(symptom.Subject)) {
		return false
	}

	if symptom.Class == diagnose.RebalanceStorm || symptom.Class == diagnose.LagStableGroup {
		kind, _ := cause.Fact("kind") // what goes on after an outage is the group's own
		return cause.Reaches(symptom.Subject) && kind.Text != coordAway
	}

	return !cause.At.IsZero() && !symptom.At.IsZero() && cause.At.Sub(symptom.At).Abs() <= time.Minute
}
