package lost

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// JudgeLog returns the members that a group lost according to a log, where nothing else shows them.
func JudgeLog(log *text.Log, id string) Losses {
	g := &Group{
		Group: &diagnose.Group{ID: id, Coordinator: -1}, cluster: &Cluster{Facts: &facts.Facts{Evidence: log.E}},
	}
	lines := log.Group(id)
	if !lines.Has(text.LossKinds...) {
		return nil
	}

	g.logged = lines
	g.indexLog()
	g.log.lines = append(slices.Clone(log.All), log.E.LogText.Outline...)

	g.groupLines(lines)
	around := newSurroundings(lines)
	for _, l := range g.all {
		l.readLoggedMember(lines)
		g.readTimers(&l.Features)
		g.readLines(l)
		l.readSurroundings(around)
	}

	g.linkLoggedConsumers()
	for _, l := range g.all {
		l.Alone = findRow(&l.Features)
	}
	g.decide()
	g.readLateWork()
	g.decide()
	g.forget(nil)

	return g.all
}

// groupLines makes a departure of each set of lines that tell of one eviction.
func (g *Group) groupLines(group text.Scope) {
	lines := g.log.lines

	// A broker's line counts as from the pod whose own lines name its member.
	origins := map[string]string{}
	for _, line := range lines {
		if line.Origin != "" && memberIDOf(line) != "" {
			origins[line.Member] = line.Origin
		}
	}
	withOrigin := func(i int) diagnose.LogFinding {
		line := lines[i]
		line.Origin = cmp.Or(line.Origin, origins[line.Member])

		return line
	}

	// byClient and byOrigin go by a departure's first line, which may name neither.
	byMember, byClient, byOrigin := map[string]Losses{}, map[string]Losses{}, map[string]Losses{}
	isOver := map[*Loss]bool{}

	for _, i := range group.Only(text.LossKinds...) {
		line := withOrigin(i)
		fits := func(l *Loss) bool {
			if isOver[l] || slices.ContainsFunc(l.Log.lines, func(k int) bool { return areOfDifferentMembers(line, withOrigin(k)) }) {
				return false
			}

			isOver[l] = slices.ContainsFunc(l.Log.lines, func(k int) bool { return areSeparateEvictions(group, lines[k], line) })
			return !isOver[l]
		}

		candidates := narrowTo(narrowTo(g.all, byOrigin, line.Origin), byClient, line.Client)
		if line.Member != "" { // the line can only join that member's departure, or one that has no id yet
			candidates = slices.Concat(byMember[line.Member], candidates.keep(func(l *Loss) bool { return l.Member.ID == "" }))
		}

		var l *Loss
		if k := slices.IndexFunc(candidates, fits); k >= 0 {
			l = candidates[k]
		} else {
			l = g.addUnlisted(diagnose.RecordMember{}, timeline.Span{})
			byClient[line.Client] = append(byClient[line.Client], l)
			byOrigin[line.Origin] = append(byOrigin[line.Origin], l)
		}

		l.Log.lines = append(l.Log.lines, i)
		if l.Member.ID == "" && line.Member != "" {
			l.Member.ID = line.Member
			byMember[line.Member] = append(byMember[line.Member], l)
		}
	}

	g.shareRepeatedLines(group)
}

// narrowTo returns the losses that an index has under a name or under none, in the order of the log. If those are no
// fewer than the candidates, it returns the candidates.
func narrowTo(candidates Losses, index map[string]Losses, name string) Losses {
	if name == "" || len(index[name])+len(index[""]) >= len(candidates) {
		return candidates
	}

	fewer := slices.Concat(index[name], index[""])
	slices.SortFunc(fewer, func(a, b *Loss) int { return cmp.Compare(a.Log.lines[0], b.Log.lines[0]) })

	return fewer
}

// shareRepeatedLines gives a finding that sums up a client's lines without a member id to each loss of that time.
func (g *Group) shareRepeatedLines(group text.Scope) {
	for _, i := range group.Only(text.LossKinds...) {
		line := g.log.lines[i]
		if isBrokers(line) || line.Member != "" || line.Count < 2 {
			continue
		}

		for _, l := range g.all {
			own := g.log.lines[l.Log.lines[0]]
			repeatsThen := own.First.After(line.First) && wasWrittenIn(line, widen(exactly(own.First), DefaultSession, DefaultSession))
			if repeatsThen && !areOfDifferentMembers(line, own) && !slices.Contains(l.Log.lines, i) {
				l.Log.lines = append(l.Log.lines, i)
			}
		}
	}
}

// areOfDifferentMembers also compares a member id with a client id, since a classic id begins with the client's or the
// instance's. A KIP-848 id has 22 characters, and doesn't.
func areOfDifferentMembers(a, b diagnose.LogFinding) bool {
	const kip848IDLength = 22

	switch {
	case a.Member != "" && b.Member != "":
		return a.Member != b.Member
	case a.IsFromOtherProcess(b):
		return true
	case a.Client != "" && b.Client != "":
		return a.Client != b.Client
	}

	member, client, instance := cmp.Or(a.Member, b.Member), cmp.Or(a.Client, b.Client), cmp.Or(a.Instance, b.Instance)
	isStatic := instance != "" && strings.HasPrefix(member, instance)

	return !isStatic && client != "" && len(member) > kip848IDLength && !strings.HasPrefix(member, client)
}

// areSeparateEvictions reports whether a client rejoined after a line that names a timer, or named another much later.
func areSeparateEvictions(group text.Scope, earlier, later diagnose.LogFinding) bool {
	timers := []diagnose.LogKind{diagnose.LogPollTimeout, diagnose.LogSessionTimedOut, diagnose.LogSyncUnknown}
	distance := later.First.Sub(earlier.Last)
	if earlier.Last.IsZero() || earlier.Kind == later.Kind || !slices.Contains(timers, earlier.Kind) || distance <= wakeUp {
		return false
	}

	own := group.Where(func(line diagnose.LogFinding) bool {
		return line.Client == earlier.Client && !line.IsFromOtherProcess(earlier)
	})
	return own.JoinedBetween(earlier.Last, later.First) || (slices.Contains(timers, later.Kind) && distance > logs.CausePause)
}

var (
	// classicMemberID ends in a UUID, after the client id. kip848MemberID is 16 bytes in base64.
	classicMemberID = regexp.MustCompile(`^(.+)-\w{8}-\w{4}-\w{4}-\w{4}-\w{12}$`)
	kip848MemberID  = regexp.MustCompile(`^[\w+/-]{21}[AQgw](?:==)?$`)

	classicLines = []diagnose.LogKind{
		diagnose.LogMemberFailed, diagnose.LogSessionTimedOut, diagnose.LogHeartbeatOld, diagnose.LogSyncUnknown,
		diagnose.LogPendingSync, diagnose.LogPendingMember, diagnose.LogNotJoined,
	}
)

// readLoggedMember takes the member's names, its protocol and the time of its drop from its lines.
func (l *Loss) readLoggedMember(group text.Scope) {
	lines := l.listLines()
	for n, line := range lines {
		l.Member.ClientID = cmp.Or(l.Member.ClientID, clientIDOf(line))
		l.Member.InstanceID = cmp.Or(l.Member.InstanceID, line.Instance)

		if mayBeShared := n > 0 && line.Member == "" && line.Count > 1; !mayBeShared { // that may begin with an earlier loss
			l.Out = exactly(timeline.EarliestKnown(l.Out.To, line.First))
		}
	}

	classicID := classicMemberID.FindStringSubmatch(l.Member.ID)
	if classicID != nil {
		l.Member.ClientID = cmp.Or(l.Member.ClientID, classicID[1])
	}

	l.Protocol = l.group.log.describeClient(l.Member.ClientID).settings.Protocol
	for _, listed := range group.S.E.Groups {
		if listed.ID == cmp.Or(l.group.ID, group.S.E.Target.Group) && group.S.E.GroupsReading.Usable() {
			l.Protocol = cmp.Or(l.Protocol, listed.Protocol)
		}
	}

	switch {
	case classicID != nil, lines.has(classicLines...):
		l.Protocol = "classic"
	case lines.has(diagnose.LogMemberExpired, diagnose.LogRevokeSlow), kip848MemberID.MatchString(l.Member.ID):
		l.Protocol = cmp.Or(l.Protocol, "consumer")
	}
	l.KIP848 = l.Protocol != "" && l.Protocol != "classic"

	// That line is a healthy member's, which gave up waiting for a leader that it doesn't name.
	if l.AwaitedLeader = lines.has(diagnose.LogLeaderDisconnect); l.AwaitedLeader {
		l.Member = diagnose.RecordMember{}
	}
}

// surroundings is what a group's lines show of all its losses. It is read once, since each search walks the whole log.
type surroundings struct {
	text.Scope
	// isStopped says that a process was told to stop before the first loss.
	isStopped, committedLate bool
	// rebalances are the indexes of the lines that begin one, and upsets those of kills, joins and a coordinator's start.
	rebalances, upsets []int
	// expiries are the indexes of the lines in which a session of any named group ran out.
	expiries []int
}

func newSurroundings(group text.Scope) surroundings {
	// An automatic commit runs inside poll(). Errors of a database may have held that up for its default limit.
	onlyAutoCommitFailed := group.Has(diagnose.LogAutoCommitFailed) && group.Has(diagnose.LogRejoin) &&
		!group.Has(diagnose.LogCommitFailed, diagnose.LogMemberUnknown, diagnose.LogHeartbeatUnknown)
	failingFor := group.After(diagnose.LogDownstreamTrouble, diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed, diagnose.LogMemberUnknown)

	around := surroundings{
		Scope:         group,
		isStopped:     group.Stopped(text.LossKinds...),
		committedLate: onlyAutoCommitFailed || failingFor >= DefaultPollLimit,
		rebalances:    group.Only(diagnose.LogRejoin, diagnose.LogHeartbeatRebal, diagnose.LogRebalanceBegan),
		upsets:        group.Only(diagnose.LogProcessKilled, diagnose.LogRebalanceBegan, diagnose.LogNewMember, diagnose.LogGroupLoaded),
	}
	for i, line := range group.S.All {
		if statementOfKind[line.Kind] == Expired && group.S.Of[i] != "" {
			around.expiries = append(around.expiries, i)
		}
	}

	return around
}

// readSurroundings measures by the rest of the log what Kafka would otherwise show.
func (l *Loss) readSurroundings(group surroundings) {
	lines := l.listLines()

	l.StateLost = lines.has(diagnose.LogGroupGone)
	if lines.has(diagnose.LogLeaveSent, diagnose.LogMemberLeft, diagnose.LogMemberClosed) {
		l.SentLeave = yes
	}
	if !group.isStopped && slices.ContainsFunc(lines, func(line diagnose.LogFinding) bool { return !isBrokers(line) }) {
		l.Log.Said |= SawEviction
	}
	if group.isStopped && !l.said(Expired) {
		l.Log.Said |= Closed
	}
	if group.committedLate {
		l.Log.Said |= CommittedLate
	}

	l.readFencing(lines)
	l.readRejectedJoins(group, lines)
	if l.said(Expired) && !l.Out.To.IsZero() {
		l.readLastSession(group)
	}
}

// readFencing reads in which state Java's KIP-848 client was fenced. A poll timeout would have made it STALE first.
func (l *Loss) readFencing(lines processLog) {
	var states []diagnose.LogReason
	for _, line := range lines.of(diagnose.LogHeartbeatUnknown) {
		if line.By == "java" && line.Reason != "" {
			states = append(states, line.Reason)
		}
	}
	if states = slices.Compact(states); len(states) != 1 || lines.has(diagnose.LogPollTimeout) {
		return
	}

	switch states[0] { //nolint:exhaustive // other states say nothing
	case diagnose.LogWhileStable:
		l.Log.Said = l.Log.Said&^PolledLate | NoAnswer | NoPollTimeout
	case diagnose.LogWhileReconciling:
		l.Log.Said = l.Log.Said&^PolledLate | NoPollTimeout
		l.AtRebalance = Possible
	}
}

// readRejectedJoins finds a member id that expired before its first SyncGroup, and a request that was rejected a minute
// or more into a rebalance.
func (l *Loss) readRejectedJoins(group surroundings, lines processLog) {
	const (
		shortestSession = 6 * time.Second
		usualRebalance  = time.Minute - classicHeartbeat
	)

	for _, line := range lines {
		if line.Request != diagnose.LogRequestJoinGroup || l.said(NoAnswer) {
			continue
		}

		meanwhile := group.Where(func(other diagnose.LogFinding) bool {
			return !other.IsFromOtherProcess(line) && other.MayBeWithin(line.First, line.Last)
		})
		triedInVain := meanwhile.Has(diagnose.LogRejoin) && !meanwhile.Has(diagnose.LogJoined, diagnose.LogSynced)
		if line.Reason == diagnose.LogBeforeFirstSync || (triedInVain && line.Last.Sub(line.First) >= shortestSession) {
			l.NeverCommitted, l.SyncRejected = true, yes
		}
	}

	if l.Library.Name.HasPollLimit() || !lines.has(diagnose.LogMemberUnknown, diagnose.LogCommitFailed) {
		return
	}

	for _, i := range group.rebalances {
		began := group.S.All[i].Last
		waited := l.Out.To.Sub(began)
		if waited < usualRebalance || waited > 10*time.Minute || (l.HeldUp > 0 && waited >= l.HeldUp) {
			continue
		}

		hasJoined := group.Where(func(line diagnose.LogFinding) bool {
			return wasWrittenIn(line, timeline.Span{From: began, To: l.Out.To.Add(-time.Millisecond)})
		}).Has(diagnose.LogJoined, diagnose.LogSynced, diagnose.LogStabilized)

		if !hasJoined {
			l.HeldUp, l.AtRebalance = waited, Possible
			l.Log.lines = append(l.Log.lines, i)
		}
	}
}

// commonNames are words in so many consumers' names that they tell none apart.
var commonNames = []string{"consumer", "group", "kafka", "client", "service", "worker", "rdkafka", "sarama", "app", "pod", "prod"}

// listDistinctiveWords splits names into the words that tell applications apart, such as "orders" in consumer-orders-1.
func listDistinctiveWords(names ...string) []string {
	words := strings.FieldsFunc(strings.ToLower(strings.Join(names, " ")), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })

	return slices.DeleteFunc(words, func(word string) bool {
		return len(word) < 3 || strings.ContainsAny(word, "0123456789") || slices.Contains(commonNames, word)
	})
}

// readLastSession looks for why a session expired: a kill, a successor, or trouble at the coordinator.
func (l *Loss) readLastSession(group surroundings) {
	const killLead, manyGroups = 30 * time.Second, 3

	lastSession := widen(l.Out, DefaultSession+heartbeat, -time.Millisecond)
	ownWords := listDistinctiveWords(l.Member.ID, l.Member.ClientID, l.Member.InstanceID, l.group.ID)
	clientID := trimMemberID(l.Member.ID)

	for _, i := range group.upsets {
		switch line := group.S.All[i]; {
		case line.Kind == diagnose.LogProcessKilled && l.said(SawEviction): // that was another process
		case line.Kind == diagnose.LogProcessKilled:
			words := listDistinctiveWords(line.Member, line.Client, line.Instance)
			isOwn := slices.ContainsFunc(words, func(word string) bool { return slices.Contains(ownWords, word) })

			if wasWrittenIn(line, widen(lastSession, killLead, slack)) && (isOwn || (len(words) == 0 && len(group.S.Groups) <= 1)) {
				l.Log.Said |= Crashed
			}
		case !wasWrittenIn(line, lastSession):
		case line.Kind == diagnose.LogGroupLoaded:
			l.Coordinator.Trouble = Started
		case line.Member != l.Member.ID && trimMemberID(line.Member) == clientID && clientID != "" && !slices.Contains(commonNames, clientID):
			l.Successor = Arrival{Member: diagnose.RecordMember{ID: line.Member}, At: line.First}
		}
	}

	if group.isStopped {
		l.Successor.At = l.Out.To
	}

	if len(group.S.Groups) < manyGroups {
		return
	}

	var hit []string
	for _, i := range group.expiries {
		if group.S.All[i].First.Sub(l.Out.To).Abs() <= time.Second {
			hit = append(hit, group.S.Of[i])
		}
	}
	if hit = facts.Unique(hit); len(hit) >= manyGroups {
		others := slices.DeleteFunc(hit, func(id string) bool { return id == l.group.ID })
		l.Coordinator = Coordinator{Trouble: SeveralGroups, IsSure: true, Neighbours: others}
	}
}

// trimMemberID returns a member id without its random end.
func trimMemberID(id string) string {
	if parts := classicMemberID.FindStringSubmatch(id); parts != nil {
		return parts[1]
	}

	return id[:max(0, strings.LastIndexByte(id, '-'))]
}

// linkLoggedConsumers links one process's losses, unless their member ids were in use at the same time. It also names
// the origin as the host where replicas share a client id.
func (g *Group) linkLoggedConsumers() {
	firstNamed := map[string]time.Time{}
	origins := map[string][]string{}
	for _, line := range g.log.lines {
		firstNamed[line.Member] = timeline.EarliestKnown(firstNamed[line.Member], line.First)
		if known := origins[line.Client]; line.Origin != "" && len(known) < 2 && !slices.Contains(known, line.Origin) {
			origins[line.Client] = append(known, line.Origin)
		}
	}

	latest := map[clientKey]*Loss{}
	for _, l := range g.all {
		own := l.listLines().where(func(line diagnose.LogFinding) bool { return !isBrokers(line) })
		if len(own) == 0 {
			continue
		}

		for _, line := range own {
			if len(origins[line.Client]) > 1 {
				l.Member.Host = cmp.Or(l.Member.Host, line.Origin)
			}
		}

		key := clientKey{clientID: l.Member.ClientID, host: own[0].Origin}
		if before := latest[key]; before != nil && l.Member.ID != "" && !firstNamed[l.Member.ID].Before(before.Out.To) && l.Out.To.Sub(before.Out.To) > heartbeat {
			l.previous, before.next = before, l
		}
		latest[key] = l
	}
}
