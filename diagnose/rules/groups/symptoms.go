package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// GroupSymptoms returns what is wrong with the groups even if no rule names a cause, such as members that were lost for
// an unknown reason. Each symptom is reported unless a finding explains it.
func GroupSymptoms(f *Membership) []facts.Symptom {
	var symptoms []facts.Symptom

	for _, group := range f.GroupsAsked() {
		past := f.History(group)
		if past == nil || past.isBetweenRuns() {
			continue
		}

		symptoms = slices.Concat(
			symptoms,
			past.findUndecidedLosses(),
			past.findMissingMembers(),
			past.findUnexplainedTakeovers(),
			past.findEpochJump(),
		)
	}

	return append(symptoms, f.findErrorsWithoutLoss()...)
}

// findUndecidedLosses reports the members that the group lost for reasons that the evidence doesn't settle. It returns
// one symptom for all of them, with a headline such as "lost 2 consumers; I can't tell why", the possible causes, and
// what would tell those apart. It returns nil if every loss has a cause.
func (s *groupHistory) findUndecidedLosses() []facts.Symptom {
	var lost lossScope // newest first
	for _, l := range slices.Backward(s.losses) {
		if l.decision.lossCause == nil {
			lost = append(lost, l)
		}
	}

	if len(lost) == 0 {
		return nil
	}

	// The card describes only one of the members. It prefers one that was evicted, because a member that may just have
	// been closed would hide the possible causes of the eviction.
	index := slices.IndexFunc(lost, func(l *loss) bool { return !l.mayBeCausedBy(diagnose.RollingDeploy) })
	if index < 0 {
		index = slices.IndexFunc(lost, func(l *loss) bool { return l.stall.isEviction() })
	}
	if index < 0 {
		index = max(0, slices.IndexFunc(lost, (*loss).rejoinedFromSameHost))
	}

	// If an eviction emptied the group, the card describes the evicted member, and not an idle one that went a moment
	// later.
	evicted, wasEvicted := s.findSign(diagnose.SignMembersLost)
	isEvicted := func(l *loss) bool { return wasEvicted && l.droppedBy.Equal(evicted.Since) }

	emptiedByEviction := s.countMembers() == 0 && slices.ContainsFunc(lost, isEvicted)
	if emptiedByEviction && !isEvicted(lost[index]) {
		index = slices.IndexFunc(lost, isEvicted)
	}

	described := lost[index]

	consumers := lost.keepLatest()
	now := s.describeWhereabouts(consumers, described.name())

	var clues []string

	if conflict := described.decision.contradiction; conflict.isSet() {
		stated := described.fillPlaceholders(conflict.stated)
		measured := described.fillPlaceholders(conflict.measured)
		clues = append(clues, say.Upper(stated)+", but "+measured+".")
	}

	if offsets := described.describeStall(); offsets != "" {
		clues = append(clues, say.Upper(offsets)+".")
	}

	if len(consumers) > 1 {
		which := "The last one"
		if index > 0 {
			which = "One of them"
		}

		clues = slices.Insert(clues, 0, fmt.Sprintf("%s, %s, dropped out at %s.", which, described.name(), say.Clock(described.droppedBy)))
	}

	if s.mayKeepRestarting {
		clues = []string{"The same hosts keep leaving without a pause in their commits, as if a probe or an error restarts them."}
	}

	// A harmless loss may be a scale-down, so the headline gives no count that would include one.
	whom := consumers.formatCount()
	if slices.ContainsFunc(lost, (*loss).didNoHarm) {
		whom = say.Fitting(len(consumers), "a consumer", "consumers")
	}

	oldest := lost[len(lost)-1]
	repetition := lost.listRepetitionFacts()

	headline := s.title() + " lost " + whom + "; I can't tell why"
	switch {
	case len(repetition) > 0, slices.ContainsFunc(lost, (*loss).isRepeatedEviction) && s.expectsEviction():
		headline = s.title() + " keeps losing consumers; I can't tell why"
	case lost.lookRetired():
		headline = s.title() + ": " + whom + " left, maybe in a deploy or a scale-down"
	case lost.lookRestarted():
		headline = s.title() + ": " + whom + " left, maybe in a restart or a scale-down"
	}

	symptom := facts.Symptom{
		Subject:    facts.OfGroup(s.group.ID),
		Odd:        headline,
		Urgency:    cmp.Or(lost.judgeUrgency(loop{}), diagnose.Today),
		Text:       say.Join(append(clues, lost.describeOverruledAnswer())...),
		Now:        now,
		Scope:      diagnose.Scope{Partitions: lost.listPartitions(), Members: described.putFirst(consumers).toScope().Members},
		Citations:  lost.listCitations(nil),
		Candidates: described.listCandidates(),
		Decides:    described.decision.describeCheck(described),
		Facts:      append(described.listPollCheckFacts(), diagnose.FactTime("first_at", oldest.droppedBy)),
	}

	symptom.Facts = append(symptom.Facts, repetition...)
	if lost.followRecovery() {
		symptom.Facts = append(symptom.Facts, diagnose.FactYes("after_recovery", true))
	}

	// A finding that the group is empty would otherwise take this symptom's place. It doesn't explain the eviction, so
	// the symptom gets a headline of its own.
	if emptiedByEviction {
		symptom.Headline = symptom.Odd
		symptom.Urgency = evicted.Urgency
	}

	return []facts.Symptom{symptom}
}

// putFirst returns the lost consumers in a new order, with the one that this loss hit at the front. A finding describes
// the first of its consumers.
func (l *loss) putFirst(consumers lossScope) lossScope {
	i := slices.IndexFunc(consumers, func(other *loss) bool { return keyOfClientOnHost(other.member) == keyOfClientOnHost(l.member) })
	if i < 0 {
		return consumers
	}

	return slices.Concat(consumers[i:i+1], consumers[:i], consumers[i+1:])
}

// lookRetired reports whether the members seem to have gone in a deploy or a scale-down. Each may have closed normally
// and did no harm, and each was either replaced from a new host or had come with an earlier scale-up.
func (lost lossScope) lookRetired() bool {
	return lost.areHarmless() && !slices.ContainsFunc(lost, func(l *loss) bool {
		return !l.mayBeCausedBy(diagnose.RollingDeploy) || !l.wasStoppedWithoutLeave()
	})
}

// lookRestarted reports whether the members seem to have been restarted. Each may have closed normally and did no harm,
// and at least one was seen to commit until it left.
func (lost lossScope) lookRestarted() bool {
	isNoDeploy := func(l *loss) bool { return !l.mayBeCausedBy(diagnose.RollingDeploy) }

	return lost.areHarmless() && slices.ContainsFunc(lost, (*loss).committedUntilItLeft) && !slices.ContainsFunc(lost, isNoDeploy)
}

// listCandidates returns the possible causes of an undecided loss in the order for a card, which names only the first
// two. They are ordered by how well they fit, with two exceptions. A deploy comes first if the member committed until
// it left. Otherwise the rebalance timeout moves up to second place if a rebalance was seen to wait for the member.
func (l *loss) listCandidates() []diagnose.Alternative {
	all := l.listAlternatives()

	deploy := slices.IndexFunc(all, func(a diagnose.Alternative) bool { return a.Class == diagnose.RollingDeploy })
	if deploy > 0 && l.committedUntilItLeft() {
		return slices.Concat(all[deploy:deploy+1], all[:deploy], all[deploy+1:])
	}

	i := slices.IndexFunc(all, func(a diagnose.Alternative) bool { return a.Class == diagnose.RebalanceTimeout })
	if i <= 1 || l.lastListing < 0 || l.measureTimeInRebalance() == 0 {
		return all
	}

	return slices.Concat(all[:1], all[i:i+1], all[1:i], all[i+1:])
}

// findMissingMembers returns a symptom if members left normally and weren't replaced in time: a failed deploy,
// or a scale-in.
func (s *groupHistory) findMissingMembers() []facts.Symptom {
	decided := s.lossesDecidedFor(diagnose.RollingDeploy)
	if len(decided) == 0 {
		return nil
	}

	lost := newLossScope(decided)
	if rollingDeploy.buildOutcome(lost).Answer == diagnose.Yes {
		return nil
	}

	last := decided[len(decided)-1]
	present := say.Count(s.countMembers())
	before := say.Count(s.countMembersBeforeDeploy())
	closed := say.Fitting(len(decided), "One", say.Count(len(decided)))

	return []facts.Symptom{{
		Subject:   facts.OfGroup(s.group.ID),
		Odd:       fmt.Sprintf("%s has only %s of its %s consumers", s.title(), present, before),
		Urgency:   diagnose.Today,
		Text:      fmt.Sprintf("%s closed normally, the last at %s, and not all came back", closed, say.Clock(last.droppedBy)),
		Scope:     lost.toScope(),
		Citations: lost.listCitations(&rollingDeploy),
		Candidates: []diagnose.Alternative{
			{Class: diagnose.RollingDeploy, Because: "a deploy or restart that did not come back, or the group was scaled in on purpose"},
			{Class: diagnose.RemovedByAdmin, Because: "the members may have been removed through the admin API"},
		},
		Decides: "The state of the application's deployment: how many replicas it wants, and whether they start.",
	}}
}

// findUnexplainedTakeovers returns a symptom if a static member's instance id passed to a new member id, and that isn't
// known to have been a restart. Two processes that share the instance id look the same.
func (s *groupHistory) findUnexplainedTakeovers() []facts.Symptom {
	if len(s.replaced) == 0 {
		return nil
	}

	fenced := s.measureFencing()
	if fenced.own == 0 && (fenced.known || s.showsPlainRestarts()) {
		return nil
	}

	restart := diagnose.Alternative{
		Class:   diagnose.RollingDeploy,
		Because: "a static member that restarts within its session timeout takes over its own instance id",
	}
	duplicate := diagnose.Alternative{
		Class:   diagnose.DuplicateStaticID,
		Because: "a second process with the same group.instance.id looks the same; whether anybody was fenced is not visible",
	}

	candidates := []diagnose.Alternative{restart, duplicate}
	if fenced.own > 0 {
		rejected := say.Plural(fenced.own, "commit was rejected", "commits were rejected")
		duplicate.Because = rejected + " with FENCED_INSTANCE_ID: the old holder is still running"
		candidates = []diagnose.Alternative{duplicate, restart}
	}

	urgency := diagnose.Today
	looksLikeDeploy := s.wereReplacedOnceEach() && (len(s.replaced) > 1 || s.isMeasuredWell())
	if fenced.own == 0 && looksLikeDeploy {
		urgency = diagnose.CanWait
	}

	last := s.replaced[len(s.replaced)-1]

	return []facts.Symptom{{
		Subject:    facts.OfGroup(s.group.ID),
		Odd:        s.title() + ": a new process took over a group.instance.id",
		Urgency:    urgency,
		Text:       fmt.Sprintf("It has used group.instance.id=%s since %s", last.member.InstanceID, say.Clock(last.droppedBy)),
		Scope:      last.toInstanceScope(),
		Citations:  []diagnose.Citation{last.citeTakeover()},
		Candidates: candidates,
		By:         []diagnose.Class{diagnose.RollingDeploy, diagnose.DuplicateStaticID},
		Decides:    "whether a client logs FENCED_INSTANCE_ID: then two processes share the id",
	}}
}

// findErrorsWithoutLoss looks for coordinators that reject requests with UNKNOWN_MEMBER_ID, although none of their
// groups was seen to lose a member. Some client then uses a member id that no known eviction explains. It returns one
// symptom for each such broker within the scope of the diagnosis.
func (f *Membership) findErrorsWithoutLoss() (symptoms []facts.Symptom) {
	for _, broker := range f.Brokers {
		if symptom, found := f.findErrorsWithoutLossAt(broker); found {
			symptoms = append(symptoms, symptom)
		}
	}

	return symptoms
}

// findErrorsWithoutLossAt returns a symptom if a broker answers requests with UNKNOWN_MEMBER_ID, although none of its
// groups was seen to lose a member.
func (f *Membership) findErrorsWithoutLossAt(broker *facts.Broker) (_ facts.Symptom, found bool) {
	subject, inScope := f.findErrorSubject(broker)
	rejected, signal := countUnknownMemberErrors(broker, f)
	if !inScope || rejected == 0 || f.coordinatorLostMemberBy(broker.ID, f.At()) {
		return facts.Symptom{}, false
	}

	// If the subject is known to have lost nobody, the errors are those of other groups.
	if f.MeasuredWhole(subject) || f.topicReadersAreKnown(broker.ID) {
		return facts.Symptom{}, false
	}

	// If the broker counted LeaveGroup requests while this group lost nobody, it coordinates other groups too, and the
	// errors may be theirs.
	group := f.SubjectGroup(subject)
	hasNeighbours := group != nil && broker.Counter(diagnose.SignalLeaveRequests).Increase(f.From(), f.At()) > 0
	neverCommitted := group != nil && group.LagReading.Status == diagnose.StatusEmpty

	withUnknownPast := f.findGroupWithUnknownPast(broker.ID)
	if withUnknownPast == nil && (hasNeighbours || neverCommitted) {
		return facts.Symptom{}, false
	}

	requests := say.Plural(rejected, "request", "requests") + " with UNKNOWN_MEMBER_ID"
	rejection := fmt.Sprintf("Broker %d rejected %s", broker.ID, requests)
	since := say.Clock(f.From())

	checked := "No group there seems to have lost a consumer since " + since
	if asked := f.Evidence.Target.Group; asked != "" {
		checked = "Group " + asked + " seems to have lost no consumer since " + since +
			", and I didn't check the other groups there"
	}

	symptom := facts.Symptom{
		Subject:   subject,
		Odd:       rejection,
		Urgency:   diagnose.Today,
		Text:      "I can't see whose. " + checked,
		Citations: []diagnose.Citation{broker.Cite(signal, requests+" since "+since)},
		Candidates: []diagnose.Alternative{
			{Class: diagnose.StrayCommits, Because: "somebody outside a group may commit to it (assign(), an admin reset, a tool)"},
			{Class: diagnose.SessionTimeout, Because: "a member may have been evicted whose history was not read"},
		},
		Decides: "which client logs UNKNOWN_MEMBER_ID",
		By: []diagnose.Class{
			diagnose.StrayCommits, diagnose.GroupMetadataLost, diagnose.CoordinatorTrouble, diagnose.RemovedByAdmin,
		},
	}

	if withUnknownPast != nil {
		symptom.Odd = withUnknownPast.headlineErrorsAt(broker)
		symptom.Text = rejection + ", and I can't see the group's earlier members"
		symptom.Under = broker.Subject()

		latePoll := diagnose.Alternative{Class: diagnose.PollInterval, Because: "a member may have committed after its poll timeout"}
		symptom.Candidates = slices.Insert(symptom.Candidates, 1, latePoll)

		if f.Evidence.Watcher.Known() == diagnose.StatusSkipped && !f.Evidence.Basics.Past {
			symptom.Facts = append(symptom.Facts, diagnose.FactText("lacks", "watcher"))
		}
	}
	if hasNeighbours {
		symptom.Urgency = diagnose.UrgencyUnknown
	}

	return symptom, true
}

// headlineErrorsAt returns the headline for a group whose coordinator answers UNKNOWN_MEMBER_ID, although no lost
// member was seen. The errors may be any group's. So the headline says that the group looks fine if it is healthy, and
// otherwise names its lag or says that it may have lost a consumer.
func (s *groupHistory) headlineErrorsAt(broker *facts.Broker) string {
	measured := s.facts.HealthOf(facts.OfGroup(s.group.ID))
	backlog, isBehind := measured.Sign(diagnose.SignBehind)

	switch {
	case measured.Healthy():
		return fmt.Sprintf("%s looks fine, but broker %d rejected some client's requests", s.title(), broker.ID)
	case isBehind && measured.State == diagnose.HealthUnknown:
		return health.Describe(measured.Subject, backlog, s.facts.At()).Headline
	default:
		return s.title() + " may have lost a consumer"
	}
}

// topicReadersAreKnown reports whether the user asked about a topic, and the past members of all the topic's groups at
// this coordinator are known. None of those groups can then have lost a member unseen, so the broker's
// UNKNOWN_MEMBER_ID errors must come from a group that doesn't read the topic.
func (f *Membership) topicReadersAreKnown(broker int32) bool {
	target := f.Evidence.Target
	isAboutTopic := target.Topic != "" && target.Group == "" && target.Broker == nil
	if !isAboutTopic || !f.Evidence.GroupsReading.Usable() {
		return false
	}

	return !slices.ContainsFunc(f.histories, func(past *groupHistory) bool {
		return past.group.Coordinator == broker && !past.baselineKnown() && !past.hasFirstRecord()
	})
}

// findGroupWithUnknownPast returns the group that the diagnosis was asked about, if this broker coordinates it and the
// bot doesn't know which members it had earlier. Otherwise it returns nil. Such a group may have lost a member unseen,
// which could explain the broker's UNKNOWN_MEMBER_ID errors.
func (f *Membership) findGroupWithUnknownPast(broker int32) *groupHistory {
	for _, past := range f.histories {
		if past.group.ID == f.Evidence.Target.Group && past.group.Coordinator == broker && !past.baselineKnown() {
			return past
		}
	}
	return nil
}

// findErrorSubject decides under whose name a broker's UNKNOWN_MEMBER_ID errors are reported, since the broker's
// counter names no group. That is the group that the diagnosis was asked about, or else the broker. The second result
// says whether this broker's errors matter to the question. For example, they don't if another broker coordinates that
// group.
func (f *Membership) findErrorSubject(broker *facts.Broker) (string, bool) {
	target := f.Evidence.Target
	switch {
	case target.Group != "":
		group := f.Group(target.Group)
		// Members of share groups send requests of other kinds.
		return facts.OfGroup(target.Group), group != nil && group.Coordinator == broker.ID && group.Protocol != "share"
	case f.Evidence.ErrorName.IsAboutFetchSessions() && f.Evidence.Trigger == nil:
		return broker.Subject(), false // no group's history is read for that question
	case target.Broker != nil:
		return broker.Subject(), *target.Broker == broker.ID
	default:
		return broker.Subject(), true
	}
}

// coordinatorLostMemberBy reports whether any group of the given coordinator may have lost a member before the time by,
// or has had a static member replaced. Either would explain the broker's UNKNOWN_MEMBER_ID errors.
func (f *Membership) coordinatorLostMemberBy(broker int32, by time.Time) bool {
	if slices.ContainsFunc(f.losses[broker], func(lost diagnose.Loss) bool { return lost.After.Before(by) }) {
		return true
	}

	return slices.ContainsFunc(f.histories, func(past *groupHistory) bool {
		return past.group.Coordinator == broker && len(past.replaced) > 0
	})
}

// countUnknownMemberErrors counts a broker's UNKNOWN_MEMBER_ID errors on heartbeats and commits in the window. It also
// returns which of those counters rose most, for the finding to cite.
func countUnknownMemberErrors(broker *facts.Broker, f *Membership) (float64, diagnose.Signal) {
	sum := 0.0
	most := 0.0
	mainSignal := diagnose.SignalOffsetCommit25

	for _, signal := range unknownMemberSignals {
		increase := broker.Counter(signal).Increase(f.From(), f.At())
		sum += increase
		if increase > most {
			most = increase
			mainSignal = signal
		}
	}

	return sum, mainSignal
}

// findEpochJump finds a KIP-848 member that left and rejoined between two snapshots. The member keeps its id, so the
// only trace is that the group epoch has risen by two or more with the same number of members.
func (s *groupHistory) findEpochJump() []facts.Symptom {
	if s.hasRecords() || len(s.losses) > 0 || s.isClassic() {
		return nil
	}

	for _, step := range slices.Backward(s.membership.ListDescribedRebalances()) {
		before := step.Before
		after := step.After

		jumped := before.Epoch > 0 && after.Epoch >= before.Epoch+2
		if !jumped || len(after.Members) != len(before.Members) || after.From.Before(s.facts.From()) {
			continue
		}

		const because = "a member that is evicted and rejoins keeps its id"
		words := fmt.Sprintf("group epoch rose from %d to %d by %s, with the same members",
			before.Epoch, after.Epoch, say.Clock(after.From))

		return []facts.Symptom{{
			Subject:   facts.OfGroup(s.group.ID),
			Odd:       s.title() + " may have lost a consumer for a moment",
			Urgency:   diagnose.Today,
			Text:      "Its " + words,
			Citations: []diagnose.Citation{facts.Cite(after.Path, words, after.Reading)},
			ByAny:     true,
			Candidates: []diagnose.Alternative{
				{Class: diagnose.SessionTimeout, Because: because},
				{Class: diagnose.PollInterval, Because: because},
			},
			Decides: "whether a consumer's log says that it was fenced, left or restarted",
		}}
	}

	return nil
}
