package groups

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// signalView is what one of the coordinator's counters says about a loss, such as whether the member sent LeaveGroup.
type signalView struct {
	answer diagnose.Answer
	// n is by how much the counter rose around the loss.
	n float64
	// byHeartbeat says that a heartbeat, a JoinGroup or a SyncGroup was rejected, and not only commits.
	byHeartbeat bool
	// rivals is the number of members, in any group, that were lost at about that time and so may have sent the counted
	// requests. It includes this member.
	rivals int
	// why says in words why the answer is unknown.
	why string
	// cite cites the counter. Its Path is empty if nothing was read.
	cite diagnose.Citation
	// unreadable is true when the counter could not be read at all.
	unreadable bool
}

// silence is the time between a member's last commit and its drop. It lies between shortest and longest.
//
// The exact time isn't known, because a classic group's record shows a drop only once the other members have rejoined.
// That takes up to a heartbeat interval and their longest gap between polls. (Measured: beside a slow member, a session
// timeout of 6 s showed as 12.4 s.) Snapshots and the other members' commits narrow the range.
type silence struct {
	// known says that a commit of the member was seen.
	known bool
	// lastCommit is when the member last committed, and commit is the index of that commit in History.Commits, or -1.
	lastCommit        time.Time
	commit            int
	shortest, longest time.Duration
	// commitInterval is the member's longest time between two commits before it fell silent; 0 with too few commits.
	commitInterval time.Duration
	// idle says that the member had no new records to commit, so its silence is no sign of trouble.
	idle bool
	// waited says whether the member's partitions had unread records when it was dropped. waitedSince is since when
	// they had.
	waited      diagnose.Answer
	waitedSince time.Time
	// rejoinTime is the longest that the other members can have taken to rejoin after the drop. It is negative if
	// unknown.
	rejoinTime time.Duration
	// survivorCommit is the index in History.Commits of another member's commit that the coordinator accepted while
	// this member was silent, or -1 if there is none.
	survivorCommit int
	// survivorsCommitted says that the coordinator kept accepting another member's commits during the silence, with no
	// gap near a session timeout. So the coordinator was healthy.
	survivorsCommitted bool
}

// rebalanceWait is what snapshots show of the rebalance at whose end a member was dropped.
type rebalanceWait struct {
	// seen says that a snapshot shows the group in PreparingRebalance. begun says that there is also a snapshot from
	// before that rebalance, which bounds its start.
	seen, begun bool
	// listedFor is for how long snapshots list the member during that rebalance. The member must have sent heartbeats
	// for all of that time except the last session timeout.
	listedFor time.Duration
	// The rebalance had lasted between least and most when the member was dropped. most is negative if no snapshot is
	// from before the rebalance.
	least, most time.Duration
	// at is the index of the first listing that shows the member in that rebalance, or -1.
	at int
}

// standstill is the time before a drop in which nobody in a classic group committed, by __consumer_offsets. It tells an
// expired session from a rebalance that waited.
//
// While one member's session runs out, the others keep committing. While a rebalance waits for a member that doesn't
// rejoin, everybody stops for the rebalance timeout (measured: 10.1 and 10.6 s for a timeout of 12 s). If the group
// waits for a leader that sends no assignment, the followers' session timeout comes on top (measured: 18.1 s for
// timeouts of 6 and 12 s). Members that are merely slow can look the same, so a standstill is never proof.
type standstill struct {
	// known says that the other members missed several of their usual commits, so that they really stood still.
	known bool
	// since is the last commit of any member that stayed. length is the time from that commit to the end of the
	// rebalance's join phase.
	since  time.Time
	length time.Duration
	// commitInterval is the longest time between two commits of the other members before the standstill.
	commitInterval time.Duration
}

// clientView is what the lost member's own metrics say.
type clientView struct {
	known bool
	// longestPoll is the longest time between two polls around the drop, or 0 if none was seen. The client reports that
	// time only once the next poll begins.
	longestPoll time.Duration
	// sinceLastPoll is the longest last-poll-seconds-ago around the drop.
	sinceLastPoll time.Duration
	// scrapeGap is the longest time without a scrape of the client around the drop: a
	// frozen process cannot be scraped.
	scrapeGap time.Duration
	// scrapedWhileSilent says that Prometheus scraped the client all through its silence, with no gap long enough to
	// end a session. A frozen process answers no scrape.
	scrapedWhileSilent bool
	// hasLastPollAge says that the metric last-poll-seconds-ago was scraped. Unlike longestPoll, that metric shows a
	// stall that hasn't ended.
	hasLastPollAge bool
	// scrapedAfterRejoin says that the client was scraped so soon after its return that longestPoll would still show
	// the stall.
	scrapedAfterRejoin bool
	// ranOn says that the process kept running: it was scraped without a gap past the drop, and its metrics changed.
	// They must change, because a push gateway serves a dead process's last values for ever.
	ranOn bool
	// trouble is what the metrics show even if the member's timeouts are unknown, such as a restart or a GC pause.
	trouble clientTrouble
	cite    diagnose.Citation
}

// coordinatorView says how the coordinator was while a member was lost. A coordinator
// that froze, was overloaded or just loaded drops members of healthy clients.
type coordinatorView struct {
	// healthy is Yes if the coordinator served others all the time, and No if it showed signs of trouble.
	healthy diagnose.Answer
	// sure says that the coordinator's trouble is certainly the cause of the loss, and no fault of the client.
	sure bool
	// kind is "frozen", "started", "away", "overloaded" or "several groups"; empty
	// without signs of trouble.
	kind string
	why  string
	cite diagnose.Citation
	// outage says when the coordinator didn't answer. It is set only for the kind "away".
	outage diagnose.GroupOutage
	// isInferred says that the watcher didn't see the outage. It is inferred from a leader election of the group's
	// partition of __consumer_offsets.
	isInferred bool
}

// peers says which of the coordinator's other groups lost members at the same time as this loss, and how many didn't.
// Many groups at once point to the coordinator. Groups that lose members all the time are left out.
type peers struct {
	// hit are the other groups that lost members at about the same time. hitAtOnce are those among them for which both
	// losses are dated to within seconds.
	hit, hitAtOnce []string
	// spared is how many other groups lost nobody at that time.
	spared int
}

// podView is what the member's pod did around the loss.
type podView struct {
	// why says in words why it isn't known whether the process ended.
	why string
	// pod is the member's pod, or nil if it isn't known. cause is the reason that Kubernetes gives for the end of its
	// container, such as OOMKilled.
	pod   *diagnose.Pod
	cause string
	// label is the pod's name for a sentence. If the pod was matched by name and not by IP address, the label says so.
	label string
	// ended says whether a process in the pod ended, or the pod was deleted.
	ended diagnose.Answer
	// words say what happened, as in "container app of pod shop/orders-1 was
	// restarted at 02:16:10 (OOMKilled)".
	words string
	cites []diagnose.Citation
	// throttled is the share of CPU periods in which a container hit its CPU limit while the member was silent. It is
	// negative if unknown.
	throttled float64
}

// hasFailed reports whether Kubernetes gives a failure as the reason for the container's end, such as OOMKilled.
func (v *podView) hasFailed() bool { return v.cause != "" && v.cause != "Completed" }

// gcView is the time that the client's JVM spent in garbage collection while
// the member was silent.
type gcView struct {
	known bool
	spent time.Duration
	cite  diagnose.Citation
}
