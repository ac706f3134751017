package lost

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

func addSeconds(values *facts.Values, name string, length time.Duration) {
	if length > 0 {
		values.Seconds(name, length)
	}
}

// ListFacts returns the facts that [Specs] declares, for losses in the order of [Losses.ForCard].
func (losses Losses) ListFacts(open []diagnose.Alternative) []diagnose.Fact {
	l, g := losses[0], losses[0].group

	var values facts.Values
	values.Text("group", g.ID)
	l.addIdentity(&values)
	values.Count("lost_members", len(losses))

	if !l.isFromLogOnly() {
		if consumers := len(losses.Consumers()); consumers < len(losses) {
			values.Count("lost_consumers", consumers)
		}
		values.Count("members", max(0, g.CountMembers()))
		values.Count("baseline_members", max(0, g.CountMembersBefore()))

		losses.AddTimeouts(&values)
		losses.addReturn(&values)
		l.addTiming(&values)
		l.addProcess(&values)
	}

	raised := l.findRaised(func(member diagnose.RecordMember) int32 { return member.SessionTimeoutMS })
	addSeconds(&values, "raised_session_seconds", raised)
	values.Text("poll_timeout_open", when(raised == 0 && slices.ContainsFunc(open, isPollTimeout), "yes"))
	values.Text("behind_commits", when(l.mayHaveQueuedBehindCommits(), "yes"))

	var loop Loop
	if l.Row.Cause == diagnose.PollInterval {
		loop = g.FindLoop(l.Class())
	}
	if loop.isOfBatches() { // the loop gives the reason of all its evictions
		loop.addSuspectRecord(&values)
	} else {
		values.Text("reason", string(l.Reason.Name))
		if l.Row.Cause == diagnose.PollInterval {
			values.Time("released_at", l.Work.ReleasedAt)
		}
	}

	if l.Is(diagnose.RebalanceTimeout) && !l.isTakeover {
		values.Text("assignor", diagnose.LastAssignor(g.Group))
	}
	if l.Is(diagnose.JoinSyncRace) && !l.isTakeover {
		values.Time("joined_at", l.Assigned)
	}
	if l.Is(diagnose.JoinSyncRace) || (l.Answer == eviction.SignPollTimeout && l.LastCommit.IsZero()) {
		values.Time("sync_due_at", l.findNextSyncDeadline())
	}

	losses.addLogFacts(&values)
	return values
}

// addSuspectRecord names the offset that several poll timeouts have left behind, if nothing shows their reason. Its
// record may be bad, or its batch slow, so the playbook asks.
func (p Loop) addSuspectRecord(values *facts.Values) {
	if reason, _ := p.findReason(); reason.Name != "" || len(p.stuck) == 0 {
		return
	}

	stuck := slices.MinFunc(p.stuck, func(a, b diagnose.PartitionProgress) int { return findWaitStart(a).Compare(findWaitStart(b)) })
	owners := p.losses.keep(func(l *Loss) bool {
		return l.Out.To.After(stuck.Still) && slices.Contains(l.Member.Partitions, stuck.TopicPartition)
	})
	if len(owners) >= minCrashes && stuck.OffsetInLog() {
		*values = append(*values, CrashSite{PartitionProgress: stuck, Crashes: owners}.ListFacts()...)
	}
}

func isPollTimeout(cause diagnose.Alternative) bool {
	return cause.Class.Trigger() == diagnose.PollInterval
}

func (l *Loss) addIdentity(values *facts.Values) {
	values.Text("protocol", l.Protocol)
	values.Text("member", cmp.Or(l.Member.ID, when(l.isFromLogOnly(), l.Member.ClientID)))
	values.Text("who", l.shortName())
	values.Text("client_id", l.Member.ClientID)
	values.Text("host", when(!l.isFromLogOnly(), l.Host()))
	values.Text("instance_id", l.Member.InstanceID)
	values.Text("framework", l.group.indexLog().describeClient(l.Member.ClientID).framework)
	values.Time("dropped_at", l.Out.To)
	values.Text("namespace", l.Pod.Namespace)
	values.Text("pod", l.Pod.Name)

	library := l.Library
	if l.Row.Cause == diagnose.PollInterval {
		library.Possible = slices.DeleteFunc(slices.Clone(library.Possible), func(name diagnose.Library) bool { return !clients.ProfileOf(name).MayHavePollTimer() })
	}
	library.AddFacts(values)
}

// AddFacts names a library only if something shows it. The steps for a guess have Kafka's own names for its settings.
func (l Library) AddFacts(values *facts.Values) {
	var names []string
	for _, name := range l.Possible {
		names = append(names, string(name))
	}

	values.Text("library", string(l.shown()))
	values.Text("possible_libraries", strings.Join(names, " "))
}

// AddTimeouts adds the timeouts from which a step works out longer ones. A poll limit that is worked out from one member's
// could lower another's, so all must have the same.
func (losses Losses) AddTimeouts(values *facts.Values) {
	l := losses[0]

	if !l.Session.HasChanged { // the steps show it as today's value
		addSeconds(values, "session_timeout_seconds", l.Session.known())
	}
	values.Seconds("session_max_seconds", l.longestSession())

	if losses.All(func(other *Loss) bool { return other.Poll == l.Poll }) {
		addSeconds(values, "poll_limit_seconds", l.Poll.known())
	}
}

func (losses Losses) addReturn(values *facts.Values) {
	if l := losses[0]; l.isInGroupAgain() {
		values.Seconds("return_seconds", max(0, l.Back.At.Sub(l.Out.To)))
	} else {
		values.Seconds("away_seconds", l.Age())
	}

	losses.addSurvival(values)
}

// addSurvival says whether the processes lived, and for how long they were silent. A longer timeout helps one that lives,
// and prolongs the outage of one that crashes.
func (losses Losses) addSurvival(values *facts.Values) {
	var longest time.Duration
	for _, l := range losses {
		if l.IsBack() && l.Session.Known {
			longest = max(longest, l.Session.Duration+max(0, l.Back.At.Sub(l.Out.To)))
		}
	}
	addSeconds(values, "longest_silence_seconds", longest)

	hasEnded := func(l *Loss) bool { return l.ended() || l.Reason.Name == ReasonRestart }
	hasLived := func(l *Loss) bool {
		return l.keptID() || l.UsedOldID == yes || l.Process.RanOn || (l.Process.Did != "" && l.Process.Did != Ended)
	}
	values.Text("same_process", cmp.Or(when(losses.Any(hasEnded), "no"), when(losses.Any(hasLived), "yes")))
}

func (l *Loss) addTiming(values *facts.Values) {
	if l.Session.Known {
		values.Seconds("heartbeat_interval_seconds", l.longestHeartbeat())
	}

	limit := l.Rebalance
	if l.Row.Cause == diagnose.PollInterval {
		limit = l.Poll
	}
	addSeconds(values, "rebalance_timeout_seconds", limit.known())

	if !l.hasCommitted() {
		return
	}
	values.Seconds("delta_seconds", l.sinceLastCommit().Max)

	took, isOwnPace := l.measureTimePerRecord()
	addSeconds(values, cmp.Or(when(isOwnPace, "per_record_seconds"), "per_record_at_most_seconds"), took)
}

func (l *Loss) addProcess(values *facts.Values) {
	addSeconds(values, "stall_seconds", l.Process.LongestStall)
	values.Text("metrics_cover_drop", when(l.Process.CoversDrop && l.Process.LongestStall > 0, "yes"))

	if l.Process.HasGC {
		values.Seconds("gc_seconds", l.Process.GC)
	}
	if l.Pod.IsThrottleKnown {
		*values = append(*values, diagnose.FactPercent("throttled_percent", l.Pod.Throttled))
	}

	values.Text("pod_gone", when(l.Pod.IsGone, "yes"))
	values.Text("ended", when(l.Pod.Ended == yes, l.Pod.Story))
	values.Text("end_reason", l.Pod.EndReason)
}

// findRaised returns the present members' shortest value of a timeout, if somebody has raised that since the loss. An
// eviction stays in the window for minutes after its fix, which no step must advise again.
func (l *Loss) findRaised(read func(diagnose.RecordMember) int32) time.Duration {
	record, _ := diagnose.LastRecord(l.group.Group)
	if read(l.Member) <= 0 || len(record.Members) == 0 || !l.isListed() {
		return 0
	}

	shortest := read(slices.MinFunc(record.Members, func(a, b diagnose.RecordMember) int { return cmp.Compare(read(a), read(b)) }))
	isNew := func(member diagnose.RecordMember) bool { return !l.group.Listings[l.last].Has(member.ID) }

	if shortest <= read(l.Member) || !(l.isInGroupAgain() || slices.ContainsFunc(record.Members, isNew)) {
		return 0
	}

	return millis(shortest)
}

// findNextSyncDeadline returns when a member that has joined since, and hasn't shown that it sent its SyncGroup, would be
// dropped too. Until then the group looks stable.
func (l *Loss) findNextSyncDeadline() time.Time {
	g := l.group
	record, _ := diagnose.LastRecord(g.Group)

	mayLackSync := func(member diagnose.RecordMember) bool {
		return !g.Listings[l.last].Has(member.ID) && !diagnose.HasLed(g.Group, member.ID) && len(g.commits.ListRequestTimes(member.ID, g.now())) == 0
	}

	due := record.At.Add(l.Rebalance.Duration)
	if l.AtSession == Due {
		due = record.At.Add(l.Session.Duration)
	}
	if !l.isListed() || !slices.ContainsFunc(record.Members, mayLackSync) || g.now().After(due.Add(sameMoment)) {
		return time.Time{}
	}

	return due
}

// hasPollTimeoutLine holds even if that wasn't why the member was lost. aiokafka logs only that it leaves.
func (l *Loss) hasPollTimeoutLine() bool {
	lines := l.listLines()
	return lines.has(diagnose.LogPollTimeout, diagnose.LogPollOvershoot) || (l.Library.Name == diagnose.LibraryAiokafka && lines.has(diagnose.LogLeaveSent))
}

// hasSessionTimeoutLine takes a rejection for such a line from a client that keeps no session timer.
func (l *Loss) hasSessionTimeoutLine() bool {
	lines := l.listLines().where(func(line diagnose.LogFinding) bool { return !isBrokers(line) })
	hasOwnTimer := l.profile().SessionLine(clients.Membership{KIP848: l.KIP848}).OwnTimer

	return lines.has(diagnose.LogSessionTimedOut) || (!hasOwnTimer && lines.has(diagnose.LogHeartbeatUnknown, diagnose.LogMemberUnknown))
}

// addLogFacts says what the members' logs have shown, so that no step asks for that. One log speaks for all of them.
func (losses Losses) addLogFacts(values *facts.Values) {
	losses = losses.OldestFirst()
	slices.Reverse(losses)

	anySaid := func(statement Statements) bool { return losses.Any(func(l *Loss) bool { return l.said(statement) }) }
	hasPollLine := losses.Any((*Loss).hasPollTimeoutLine)

	values.Text("poll_timeout_logged", when(hasPollLine, "yes"))
	values.Text("poll_timeout_not_logged", when(!hasPollLine && anySaid(NoPollTimeout), "yes"))
	values.Text("session_timeout_logged", when(losses.Any((*Loss).hasSessionTimeoutLine), "yes"))
	values.Text("process_in_log", cmp.Or(when(anySaid(WokeLate), "froze"), when(anySaid(RanOn), "ran")))
	values.Text("late_work_ended", when(losses.Any(func(l *Loss) bool { return l.Work.HasEnded }), "yes"))

	if shown := losses.keep(func(l *Loss) bool { return l.Log.Fate != "" && !l.mayStillHang() }); len(shown) > 0 {
		values.Text("process_log", string(shown[0].Log.Fate))
		if shown[0].Log.Fate == FateLived {
			addSeconds(values, "log_gap_seconds", shown[0].Log.Gap)
		}
	}
	if failing := losses.keep(func(l *Loss) bool { return l.Work.DependencyErrors > 0 }); len(failing) > 0 {
		values.Count("dependency_errors", failing[0].Work.DependencyErrors)
	}

	l := losses[0]
	if l.Row.Cause == diagnose.PollInterval {
		addSeconds(values, "longest_poll_seconds", losses.measureLongestPoll())
	}

	// Settings are outdated if Kafka shows other timeouts for the newest loss.
	settings := l.group.indexLog().describeClient(l.Member.ClientID).settings
	differs := func(timer Timer, ms int64) bool { return timer.Known && ms > 0 && timer.Milliseconds() != ms }
	if differs(l.Poll, settings.MaxPollIntervalMS) || (differs(l.Session, settings.SessionTimeoutMS) && !l.KIP848) {
		return
	}

	if settings.MaxPollRecords > 0 {
		values.Count("logged_batch_records", int(settings.MaxPollRecords))
	}
	addSeconds(values, "logged_poll_limit_seconds", pickTimer(0, settings.MaxPollIntervalMS).Duration)
	addSeconds(values, "logged_session_seconds", pickTimer(0, settings.SessionTimeoutMS).Duration)
}

// mayStillHang reports whether the lines that show the process alive may be older than a hang.
func (l *Loss) mayStillHang() bool {
	timeout, isLogged := l.findLoggedPollTimeout()
	return l.Log.Fate == FateLived && isLogged && l.said(PolledLate) && !l.Work.HasEnded && !l.Log.own.after(timeout).has(joinLines...)
}

// measureLongestPoll returns the longest poll beyond the limit that a log or a member's metrics show to have ended.
// Beside a long overrun, the default is close enough to a limit that isn't known.
func (losses Losses) measureLongestPoll() (longest time.Duration) {
	for _, l := range losses {
		if overrun := l.Work.Overrun; overrun >= time.Second && (l.Poll.Known || overrun >= DefaultPollLimit) {
			longest = max(longest, l.Poll.Duration+overrun)
		}
		if l.Process.LongestPoll > l.Poll.Duration {
			longest = max(longest, l.Process.LongestPoll)
		}
	}

	return longest
}
