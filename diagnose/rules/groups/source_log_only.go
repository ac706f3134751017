package groups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Losses returns the members that the group with the given id lost according to a log, each with its lines and its
// decided cause. It is for a diagnosis whose only evidence is that log.
func Losses(s *text.Log, id string) []*loss {
	groupLines := s.Group(id)
	past := &groupHistory{
		facts: &Membership{Facts: &facts.Facts{Evidence: s.E}},
		group: &diagnose.Group{ID: id, Coordinator: -1},
	}

	// A broker's line has no origin. It counts as from the pod whose own lines have the member id that it names.
	memberOrigins := findMemberOrigins(s.All)
	withOrigin := func(i int) diagnose.LogFinding {
		line := s.All[i]
		line.Origin = cmp.Or(line.Origin, memberOrigins[line.Member])

		return line
	}

	// Each line is added to the first loss that isn't over and has no line about a different member. Without such a
	// loss, the line starts a new one.
	var losses, ongoing []*loss
	for _, line := range groupLines.Only(text.LossKinds...) {
		namesOtherMember := func(other int) bool { return areAboutDifferentMembers(withOrigin(line), withOrigin(other)) }
		isEarlierEviction := func(other int) bool { return areSeparateEvictions(groupLines, s.All[other], s.All[line]) }
		fitsLine := func(l *loss) bool { return !slices.ContainsFunc(l.logLines, namesOtherMember) }

		ongoing = slices.DeleteFunc(ongoing, func(l *loss) bool { return fitsLine(l) && slices.ContainsFunc(l.logLines, isEarlierEviction) })

		i := slices.IndexFunc(ongoing, fitsLine)
		if i < 0 {
			i = len(ongoing)
			ongoing = append(ongoing, newLogOnlyLoss(past, groupLines))
			losses = append(losses, ongoing[i])
		}

		ongoing[i].logLines = append(ongoing[i].logLines, line)
	}

	for _, l := range losses {
		l.readMemberAndTime()
		l.addRepeatedClientLines()
		l.inferViewsFromLog()
		l.decision = weighClues(l.matchClues())
	}

	linkLossesOfOneConsumer(losses)

	return losses
}

// areSeparateEvictions reports whether two log lines are about two different evictions, and not about the same one.
// That can be told only if the earlier line names a timeout or a rejected SyncGroup. The later line is then about
// another eviction if the client rejoined in between, or if it names a different timeout long afterwards.
func areSeparateEvictions(group text.Scope, earlier, later diagnose.LogFinding) bool {
	timers := []diagnose.LogKind{diagnose.LogPollTimeout, diagnose.LogSessionTimedOut, diagnose.LogSyncUnknown}
	if earlier.Last.IsZero() || earlier.Kind == later.Kind || !slices.Contains(timers, earlier.Kind) {
		return false
	}

	distance := later.First.Sub(earlier.Last)
	if distance <= wakeUpSpan {
		return false
	}

	own := group.Where(func(line diagnose.LogFinding) bool {
		return line.Client == earlier.Client && !line.IsFromOtherProcess(earlier)
	})

	return own.JoinedBetween(earlier.Last, later.First) || (slices.Contains(timers, later.Kind) && distance > logs.CausePause)
}

// linkLossesOfOneConsumer links each loss in a log to the same consumer's next loss, through the field loggedNext. A
// consumer gets a new member id after each eviction, so the link goes by client id. Replicas share a client id too, so
// two losses aren't linked if their member ids were in use at the same time.
func linkLossesOfOneConsumer(losses []*loss) {
	for i, next := range losses {
		nextLine := next.text.S.All[next.logLines[0]]
		named := slices.IndexFunc(next.text.S.All, next.isNamedIn)
		if nextLine.By == "broker" || named < 0 {
			continue
		}

		firstNamed := next.text.S.All[named].First

		for _, l := range losses[:i] {
			line := l.text.S.All[l.logLines[0]]
			isSameClient := line.By != "broker" && l.member.ClientID == next.member.ClientID && !line.IsFromOtherProcess(nextLine)
			wasOverBefore := !firstNamed.Before(l.droppedBy) && next.droppedBy.Sub(l.droppedBy) > shortestSession

			if l.loggedNext == nil && isSameClient && wasOverBefore {
				l.loggedNext = next
				break
			}
		}
	}
}

// newLogOnlyLoss returns a loss that only a log shows. All fields that would come from Kafka or the watcher are marked
// as unknown.
func newLogOnlyLoss(past *groupHistory, groupLines text.Scope) *loss {
	return &loss{
		history:     past,
		lastListing: -1,
		dropListing: -1,
		record:      -1,
		watcherLoss: -1,
		together:    1,
		survivors:   -1,
		silence:     silence{commit: -1, survivorCommit: -1, rejoinTime: -1},
		wait:        rebalanceWait{at: -1, most: -1},
		text:        groupLines,
	}
}

// LostInLog returns the findings for members of one group whose loss is known only from a log (see [Losses]). Losses
// with the same cause, such as a poll timeout, share one finding. If no loss has a decided cause, the result is a
// single undecided finding that lists the possible causes.
func LostInLog(losses []*loss, subject string) []diagnose.Finding {
	var findings []diagnose.Finding
	for i := range lossCauses {
		cause := &lossCauses[i]

		decided := slices.DeleteFunc(slices.Clone(losses), func(l *loss) bool { return !l.decision.is(cause.Class) })
		if len(decided) == 0 {
			continue
		}

		for _, l := range decided {
			l.nameOriginAsHost()
		}

		outcome := cause.buildLogOutcome(decided)
		outcome.Subject = subject
		findings = append(findings, diagnose.NewFinding(cause.Class, outcome, nil))
	}

	if len(findings) > 0 {
		return findings
	}

	l := losses[0]
	outcome := diagnose.Outcome{
		Answer:       diagnose.Unknown,
		Subject:      subject,
		Alternatives: l.listLoggedCandidates(),
		Citations:    l.citeOwnLogLines(),
		Missing:      []string{text.OnlyText},
		Decides:      l.nameMissingLog(),
		Facts:        l.listPollCheckFacts(),
		Summary:      l.describeLoggedLoss(),
	}

	return []diagnose.Finding{diagnose.NewFinding(diagnose.Undecided, outcome, nil)}
}

// listLoggedCandidates returns the possible causes of an undecided loss that only a log shows, the likeliest first.
// Causes that fit equally well are ordered session timeout, poll timeout, rebalance timeout, late SyncGroup, and then
// the rest. A late SyncGroup ranks low because a client usually logs it clearly, and the loss would then not be
// undecided.
func (l *loss) listLoggedCandidates() []diagnose.Alternative {
	usualOrder := []diagnose.Class{diagnose.SessionTimeout, diagnose.PollInterval, diagnose.RebalanceTimeout, diagnose.JoinSyncRace}
	place := func(class diagnose.Class) int {
		if i := slices.Index(usualOrder, class); i >= 0 {
			return i
		}
		return len(usualOrder)
	}

	candidates := l.listAlternatives()
	slices.SortStableFunc(candidates, func(a, b diagnose.Alternative) int {
		byFit := cmp.Compare(l.decision.assessmentOf(b.Class).fit, l.decision.assessmentOf(a.Class).fit)

		return cmp.Or(byFit, cmp.Compare(place(a.Class), place(b.Class)))
	})

	if !l.mayNeverHaveJoined() {
		return candidates
	}

	// The client may be committing without having joined. That is likelier than a missing SyncGroup, since a member
	// without an assignment has nothing to commit.
	outsider := diagnose.Alternative{Class: diagnose.StrayCommits, Because: "no line shows that it was ever a member"}
	afterTimers := slices.IndexFunc(candidates, func(c diagnose.Alternative) bool { return place(c.Class) >= place(diagnose.JoinSyncRace) })
	if afterTimers < 0 {
		afterTimers = len(candidates)
	}

	return slices.Insert(candidates, afterTimers, outsider)
}

// areAboutDifferentMembers reports whether two log lines are known to be about different members of a group, so that
// they can't describe the same loss. If one line has only a member id and the other only a client id, the two can still
// be compared: a classic member id begins with the client id. A KIP-848 id has 22 characters and doesn't, so it shows
// no difference.
func areAboutDifferentMembers(a, b diagnose.LogFinding) bool {
	const kip848IDLength = 22

	switch {
	case a.Member != "" && b.Member != "":
		return a.Member != b.Member
	case a.IsFromOtherProcess(b): // replicas share their client id
		return true
	case a.Client != "" && b.Client != "":
		return a.Client != b.Client
	}

	// At most one line names a member, and at most one a client.
	member := cmp.Or(a.Member, b.Member)
	client := cmp.Or(a.Client, b.Client)

	// A static member's id begins with its instance id instead.
	instance := cmp.Or(a.Instance, b.Instance)
	if instance != "" && strings.HasPrefix(member, instance) {
		return false
	}

	return client != "" && len(member) > kip848IDLength && !strings.HasPrefix(member, client)
}

// addRepeatedClientLines adds to this loss the client's repeated log lines from about that time. All repetitions of a
// line that names no member id, such as "session timed out", are summed up in one LogFinding. So if the client was
// evicted several times, that one finding has to be added to each of its losses.
func (l *loss) addRepeatedClientLines() {
	ownLine := l.text.S.All[l.logLines[0]]
	loggedAt := ownLine.First

	isAroundLoss := func(lines diagnose.LogEpisode) bool {
		return loggedAt.After(lines.First.Add(-longestUsualSession)) && loggedAt.Before(lines.Last.Add(longestUsualSession))
	}

	for _, i := range l.text.Only(text.LossKinds...) {
		line := l.text.S.All[i]
		isFromItsClient := line.By != "broker" && line.Member == "" && !areAboutDifferentMembers(line, ownLine)
		repeatsThen := line.Count > 1 && loggedAt.After(line.First) && slices.ContainsFunc(line.ListEpisodes(), isAroundLoss)

		if isFromItsClient && repeatsThen && !slices.Contains(l.logLines, i) {
			l.logLines = append(l.logLines, i)
		}
	}
}

// readMemberAndTime takes the lost member's ids and the time of its loss from log lines, for a loss that only a log
// shows. The member stays unnamed if a line says that a healthy member gave up waiting for the group's leader: the lost
// member is then the leader, which that line doesn't name.
func (l *loss) readMemberAndTime() {
	// Each name comes from the first line that has it, and the time from the earliest line.
	for _, i := range l.logLines {
		line := l.text.S.All[i]
		l.member.ID = cmp.Or(l.member.ID, line.Member)
		l.member.ClientID = cmp.Or(l.member.ClientID, line.Client)
		l.member.InstanceID = cmp.Or(l.member.InstanceID, line.Instance)

		if !line.First.IsZero() && (l.droppedBy.IsZero() || line.First.Before(l.droppedBy)) {
			l.droppedAfter = line.First
			l.droppedBy = line.First
		}
	}

	idPrefix := trimMemberID(l.member.ID)
	if len(l.member.ID)-len(idPrefix) == uuidLength {
		l.member.ClientID = cmp.Or(l.member.ClientID, idPrefix)
	}

	// The line is from a healthy member that gave up waiting for the group's leader. The lost member is the leader,
	// which the line doesn't name.
	if l.hasLogLine(diagnose.LogLeaderDisconnect) {
		l.member = diagnose.RecordMember{}
	}
}

// inferViewsFromLog fills in, for a loss that only a log shows, what the broker's counters and __consumer_offsets would
// otherwise tell. From the log lines it infers whether the member sent LeaveGroup, whether its process outlived the
// eviction, whether a new process had already joined in its place, and whether the coordinator was in trouble.
func (l *loss) inferViewsFromLog() {
	if l.hasLogLine(diagnose.LogLeaveSent, diagnose.LogMemberLeft, diagnose.LogMemberClosed) {
		l.leave.answer = diagnose.Yes
	}

	// A rejected heartbeat shows that the process survived. That doesn't hold for a process that was being stopped,
	// which sends requests until it is gone.
	if l.hasLogLine(diagnose.LogHeartbeatUnknown) && !l.text.Stopped(text.LossKinds...) {
		l.oldIDUse.answer = diagnose.Yes
	}

	// The rest looks for why a session expired: a successor, or trouble at the coordinator.
	if !l.logsExpiry() || l.droppedBy.IsZero() {
		return
	}

	idPrefix := trimMemberID(l.member.ID)
	linesOfNewID := l.text.Where(func(line diagnose.LogFinding) bool {
		return line.Member != l.member.ID && trimMemberID(line.Member) == idPrefix && l.wasLoggedInLastSession(line)
	})
	isDistinctive := idPrefix != "" && !slices.Contains(commonNames, idPrefix)

	if isDistinctive && linesOfNewID.Has(diagnose.LogRebalanceBegan, diagnose.LogNewMember) {
		l.successor = idPrefix
	}

	if l.followedCoordinatorMove() {
		l.coordinator = coordinatorView{healthy: diagnose.No, why: "a broker had just taken the group over"}
	}

	if groups := countGroupsHitAt(l.text.S, l.droppedBy); groups >= minGroupsHitTogether {
		why := fmt.Sprintf("%d groups lost members at the same time", groups)
		l.coordinator = coordinatorView{healthy: diagnose.No, sure: true, why: why}
	}
}

// uuidLength is the length of the random end of a member id, with its dash.
const uuidLength = 37

// trimMemberID returns a member id without its random end, which is a UUID with most clients. What is left is the client
// id, or a static member's instance id.
func trimMemberID(member string) string {
	if i := len(member) - uuidLength; i > 0 && strings.Count(member[i:], "-") == 5 {
		return member[:i]
	}

	return member[:max(0, strings.LastIndexByte(member, '-'))]
}

// wasLoggedInLastSession reports whether a log line first or last appeared while the member's session was running out,
// which is within a default session timeout before its drop.
func (l *loss) wasLoggedInLastSession(line diagnose.LogFinding) bool {
	return l.isInLastSession(line.First) || l.isInLastSession(line.Last)
}

// isInLastSession reports whether a log line's time lies within a default session timeout before the member's drop,
// which is when its heartbeats must have stopped.
func (l *loss) isInLastSession(at time.Time) bool {
	return !at.IsZero() && at.Before(l.droppedBy) && l.droppedBy.Sub(at) <= longestUsualSession
}

// followedCoordinatorMove reports whether the member expired within a session timeout of its group's move to another
// coordinator. It may never have found the new one.
func (l *loss) followedCoordinatorMove() bool {
	return l.text.Where(l.wasLoggedInLastSession).Has(diagnose.LogGroupLoaded)
}

// minGroupsHitTogether is how many groups must lose members in the same second for the coordinator to be blamed, and
// not a client or its host.
const minGroupsHitTogether = 3

// countGroupsHitAt returns how many consumer groups had a member expire within a second of the time at, according to a
// broker's log. If several groups are hit at once, the coordinator is to blame rather than their consumers.
func countGroupsHitAt(log *text.Log, at time.Time) int {
	var groups []string
	for i, line := range log.All {
		isExpiry := line.Kind == diagnose.LogMemberFailed || line.Kind == diagnose.LogMemberExpired
		if isExpiry && line.First.Sub(at).Abs() <= time.Second && log.Of[i] != "" {
			groups = append(groups, log.Of[i])
		}
	}

	return len(facts.Unique(groups))
}

// describeLoggedLoss returns the summary for a loss that only a log shows, and whose cause is undecided. It says no
// more than the lines do, such as that the member left with a LeaveGroup request, and the logged reason if there
// is one.
func (l *loss) describeLoggedLoss() string {
	who := say.Upper(l.name())
	if l.logsSilence() && l.followedCoordinatorMove() {
		return who + " timed out just after the group had moved to another coordinator. It may have been gone already, or not have reached the new one."
	}

	if !l.sentLeave() {
		return who + " is out of its group, and these lines don't say why." + l.explainRejection()
	}

	for _, i := range l.logLines {
		line := l.text.S.All[i]

		isLeave := line.Kind == diagnose.LogLeaveSent || line.Kind == diagnose.LogMemberLeft
		switch {
		case isLeave && line.Reason == diagnose.LogReasonNormalLeave:
			return who + " left its group with a LeaveGroup request, by its own will."
		case isLeave && line.Reason == diagnose.LogReasonUnknown:
			return who + " left its group with a LeaveGroup request. Read its reason in " + facts.NamePlace(line) + "."
		}
	}

	return who + " is out of its group by a LeaveGroup request, and these lines don't say why." + l.explainRejection()
}

// explainRejection returns sentences that explain a rejected request whose log line would mislead. For example, a
// rejected commit mentions max.poll.interval.ms whatever the cause. It is empty for other lines.
func (l *loss) explainRejection() string {
	if l.hasLogLine(diagnose.LogHeartbeatOld) {
		return " Its heartbeat was rejected because a rebalance had gone on without it."
	}

	var words string
	if l.hasLogLine(diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed) && !l.lacksPollLimit() {
		words = " A rejected commit mentions max.poll.interval.ms whatever the cause."
	}

	if l.mayNeverHaveJoined() {
		words += " If it uses assign(), it never joined: use another group.id, or stop the group's members first."
	}

	return words
}

// mayNeverHaveJoined reports whether a log shows that the coordinator rejected a client's commit or member id, and no
// line shows that the client was ever in the group. The client may then not have been evicted at all. It may use
// assign(), and commit under the group.id of a group that has other members.
func (l *loss) mayNeverHaveJoined() bool {
	wasMember := l.sentLeave() || l.text.Has(diagnose.LogHeartbeatUnknown, diagnose.LogJoined, diagnose.LogSynced, diagnose.LogRejoin)

	return !wasMember && l.hasLogLine(diagnose.LogMemberUnknown, diagnose.LogCommitFailed)
}

// nameMissingLog tells people which further log would show the cause of a loss that the given log leaves open. It asks
// for the consumer's log before the coordinator's, since the consumer's team may have no access to a broker.
func (l *loss) nameMissingLog() string {
	const ownLog = "the consumer's own log for what it was doing just before"

	switch {
	case !l.hasClientLog():
		return "the client's own log of the minutes before, and whether its process was stopped or killed"
	case l.history.facts.Evidence.HidesBrokers():
		return ownLog
	default:
		return ownLog + ", or else the coordinator's, if you can read it"
	}
}
