package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// NewMembership works out who came and went in each group of the evidence, and why. It does so even for groups that
// nobody asked about, because a broker counts requests and errors for all its groups together.
//
// It also stores in f what other packages need: a summary of each group's losses (Past), the partitions that keep
// losing their consumers (LosingOwners), the health of groups and brokers (Health), and the errors of each group
// (GroupErrors).
func NewMembership(f *facts.Facts) *Membership {
	m := &Membership{Facts: f}
	for i := range f.Evidence.Groups {
		m.histories = append(m.histories, newHistory(m, &f.Evidence.Groups[i]))
	}

	// A broker counts LeaveGroup requests and errors for all its groups together. To tell whose they are, the time of
	// every loss in every group must be known first.
	for _, past := range m.histories {
		past.dateAllLosses()
	}

	m.losses = m.listLosses()
	m.lossMoments = m.listLossMoments()

	for _, past := range m.histories {
		past.lossCache = lossCache{}
		past.Rebirth = past.findStateLoss()
		past.measureBackground()

		for _, l := range past.losses {
			l.readSources()
		}
	}

	for _, past := range m.histories {
		past.decideAllLosses()
	}

	f.Past = m.summarizePasts()
	f.LosingOwners = m.listLosingOwners()
	f.Health = health.Measure(f)
	m.markRecoveredGroups()
	f.GroupErrors = health.FindGroupErrors(f)

	return m
}

// dateAllLosses works out, for each member that the group lost in the window, when it stopped committing and when it
// was dropped.
func (s *groupHistory) dateAllLosses() {
	s.measureStalls()

	for _, l := range s.losses {
		l.measureSilence()
		l.backdateSession()
		l.findWaitingSuccessor()
	}

	s.forgetReconnections()
}

// decideAllLosses decides the cause of each loss from its own clues. It then corrects those decisions by what the
// losses show together. For example, losses that follow somebody's restart become a deploy, and evictions that repeat
// each other get the same cause.
func (s *groupHistory) decideAllLosses() {
	s.lossCache = lossCache{}
	s.recallEarlier()

	for _, l := range s.losses {
		if l.wasTakenOver() && !l.sharesClientID() && !l.leftRightAfterCommit() {
			s.takenOver = append(s.takenOver, l)
		}
	}

	for _, l := range s.losses {
		l.forgetContradictedAnswer()
		l.decision = weighClues(l.matchClues())
		l.promoteHiddenRival()
		l.keepDeployAsAlternative()
	}

	s.forgetContradictedLogLines()
	s.forgetTransientMembers()
	s.forgetAbandonedJoins()
	s.lossCache = lossCache{}

	s.weighEarlierLosses()
	s.recogniseRestarts()
	s.lossCache = lossCache{}

	s.recallVerdicts()
	s.alignRepeatedLosses()
	s.adoptCommonestCauses()
	s.decideSilentRestart()
	s.forgetReturnsOfReplaced()
	s.lossCache = lossCache{}

	s.nameLoopAfterLeadingCause()
	s.lossCache = lossCache{}

	s.recognisePattern()
	s.lossCache = lossCache{}
}

// newHistory builds a group's history: who left it, and who came back. It reads the group's records in
// __consumer_offsets, the snapshots from the admin API, and the losses that the watcher saw.
func newHistory(f *Membership, group *diagnose.Group) *groupHistory {
	s := &groupHistory{
		facts:           f,
		group:           group,
		changes:         map[int]memberChange{},
		survivorCommits: map[int]diagnose.SurvivorCommits{},
		survivorCounts:  map[[2]int]int{},
		relisted:        map[string]time.Time{},
	}

	s.membership = timeline.Of(f, group).Membership
	if !f.Evidence.GroupsReading.Usable() || !group.Usable() {
		s.membership = s.membership.OnlyRecorded() // old snapshots would pass for the present
	}

	s.listings = s.membership.Listings
	s.newMembers = s.membership.ListNewMembers()

	s.commits = timeline.Of(f, group).Commits()
	s.commitTimes = s.commits.RequestTimes
	s.usualCommitInterval = facts.MedianGap(s.commits.ListRecentRequests())

	s.findLosses()
	s.addWatcherLosses()
	s.earlier = s.earlier[max(0, len(s.earlier)-max(maxEarlier, s.countMembers())):]
	s.findRejoins()
	s.addClientLosses()
	slices.SortStableFunc(s.losses, compareLossesByDroppedBy)

	return s
}

// summarizePasts returns a summary of each consumer group's lost members, such as which member went last and how many
// evictions did harm. The groups are in the same order as in the collected evidence. Package health and the rules
// outside this package learn of losses from these summaries.
func (f *Membership) summarizePasts() []facts.GroupPast {
	var summaries []facts.GroupPast
	for _, past := range f.histories {
		summaries = append(summaries, past.toGroupPast())
	}

	return summaries
}

func (f *Membership) listLosingOwners() map[string][]diagnose.TopicPartition {
	byGroup := map[string][]diagnose.TopicPartition{}
	for _, past := range f.histories {
		for _, site := range past.listCrashSites() {
			byGroup[past.group.ID] = append(byGroup[past.group.ID], site.TopicPartition)
		}
	}

	return byGroup
}

// toGroupPast sums up the group's losses for other packages: whether the group kept its members when its coordinator
// started, which member it lost last, and how many evictions did harm.
func (s *groupHistory) toGroupPast() facts.GroupPast {
	summary := facts.GroupPast{Group: s.group.ID, Coordinator: s.group.Coordinator}

	broker := s.coordinator()
	if broker != nil && s.keptMembersSince(broker.Start) {
		summary.Kept = true
		summary.Stormed = s.afterCoordinatorStart(s.countRebalances())
	}

	if len(s.losses) > 0 {
		last := s.losses[len(s.losses)-1]

		how := "left"
		if last.sentLeave() {
			how = "left by itself"
		} else if last.sentNoLeave() {
			how = "was evicted"
		}

		summary.Last = &facts.LastMember{Host: last.member.Host, Client: last.member.ClientID, How: how, At: last.droppedBy}
	}

	for _, l := range s.losses {
		if l.showsHarmfulEviction() {
			summary.Silent++
			summary.SilentAt = l.droppedBy
		}
	}

	if s.pattern.goesOn(s.facts.At()) {
		summary.Pattern = s.pattern.kind
		summary.PatternSince = s.pattern.moments[0]
		summary.PatternCount = len(s.pattern.moments)
	}

	hasJustRecovered := s.facts.At().Sub(s.remembered.Recovered) < ledger.Pause
	summary.HadTrouble = hasJustRecovered || !s.findTroubleStart().IsZero()
	if len(s.open) > 0 {
		summary.OpenUntil = s.open[len(s.open)-1].openUntil()
	}

	return summary
}

// keptMembersSince reports whether the group still has all the members that it had before the given moment, and has
// lost none in the window. It is false if the group was empty then.
func (s *groupHistory) keptMembersSince(since time.Time) bool {
	if since.IsZero() || len(s.losses)+len(s.open)+len(s.replaced) > 0 || s.Rebirth != nil {
		return false
	}

	var membersBefore []string
	for _, listed := range s.listings {
		if listed.From.Before(since) {
			membersBefore = listed.IDs
		}
	}

	return len(membersBefore) > 0 && s.stillHasAll(membersBefore)
}

// Rules returns the rules that diagnose consumer groups, such as for frequent rebalances, growing lag, and each cause
// of a lost member. They judge by m, the history of who joined and left each group. With a nil m they can be listed,
// but not run.
func Rules(m *Membership) []facts.Rule {
	bind := func(judge func(*Membership) []diagnose.Outcome) func(*facts.Facts) []diagnose.Outcome {
		return func(*facts.Facts) []diagnose.Outcome { return judge(m) }
	}

	lost := []diagnose.SignKind{diagnose.SignMembersLost, diagnose.SignChurn}
	lagging := []diagnose.SignKind{diagnose.SignBehind, diagnose.SignStalled}
	unread := []diagnose.SignKind{diagnose.SignUnread}
	stopped := append([]diagnose.SignKind{diagnose.SignUnread}, lagging...)
	churning := append([]diagnose.SignKind{diagnose.SignChurn}, lagging...)

	rules := []facts.Rule{
		{Rule: strayCommitsRule(), Judge: bind(judgeStrayCommits), Covers: strayCommitsCover, Signs: unread},
		{Rule: duplicateStaticIDRule(), Judge: bind(judgeDuplicateIDs), Signs: slices.Concat(lost, stopped)},
		{Rule: crashLoopRule(), Judge: bind(judgeCrashLoops), Signs: slices.Concat(lost, stopped)},
		{Rule: streamsNotReadyRule(), Judge: bind(judgeStreams), Signs: stopped},
		{Rule: shareLockShortRule(), Judge: bind(judgeShareLocks), Signs: lagging},
		{Rule: rebalanceStormRule(), Judge: bind(judgeStorms), Covers: stormCovers, Signs: churning},
		{Rule: nearEvictionRule(), Judge: bind(judgeNearEvictions)},
		{Rule: lagStableGroupRule(), Judge: bind(judgeLagStableGroup), Signs: lagging},
	}

	// Each cause of a lost member, such as a session timeout, becomes a rule too.
	rules = slices.Grow(rules, len(lossCauses))
	for i := range lossCauses {
		cause := &lossCauses[i]
		rule := facts.Rule{Rule: cause.completeRule(), Judge: bind(cause.judgeGroups), Covers: cause.covers}

		if entry, _ := diagnose.Lookup(rule.Class); entry.Urgency != diagnose.NothingToDo {
			rule.Signs = lost
		}

		if cause.recurs {
			m.declareLoopEffects(&rule, cause)
		}

		rules = append(rules, rule)
	}

	return declarePrecedence(m, rules)
}

// readSources fills in what the brokers' counters, the client's metrics, its pod and the logs show around this loss.
// Those sources are searched by time, so the drop of every lost member of every group must have been dated first.
func (l *loss) readSources() {
	l.leave = l.checkLeaveRequests()
	l.oldIDUse = l.checkOldIDUse()
	l.peers = l.findPeers()

	l.pod = newPodView(l)
	l.client = newClientView(l)
	l.library = nil // forget the cached library, since the client's metrics or its pod's log may now show it

	l.coordinator = newCoordinatorView(l)
	l.gc = newGCView(l)

	l.logLines = l.findLogLines()
	l.adoptLoggedTimeouts()
}
