package groups

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// signalView is what a broker counter says about one loss.
type signalView struct {
	answer diagnose.Answer
	// n is the increase that was counted.
	n float64
	// byHeartbeat says that more than commits were rejected: a heartbeat, a JoinGroup or a SyncGroup.
	byHeartbeat bool
	// rivals is the number of losses that the increase can belong to, by their times.
	rivals int
	// why says in words why the answer is not known.
	why string
	// cite is the observation; its Path is empty when nothing was read.
	cite diagnose.Citation
	// unreadable is true when the counter could not be read at all.
	unreadable bool
}

// silence is the time between a member's last commit and its drop: at least shortest, at most longest.
//
// It is an interval: a record shows the drop when the survivors have rejoined,
// which takes up to their longest gap between polls and a heartbeat (measured:
// a session timeout of 6 s beside a slow survivor showed 12.4 s). Snapshots and
// the survivors' own commits narrow it.
type silence struct {
	// known says that a commit of the member was seen.
	known bool
	// lastCommit is when it last committed; commit is the index into History.Commits.
	lastCommit        time.Time
	commit            int
	shortest, longest time.Duration
	// commitInterval is the member's longest time between two commits before it fell silent; 0 with too few commits.
	commitInterval time.Duration
	// idle says that nothing was left to commit on its partitions, so the silence means nothing.
	idle bool
	// waited says whether records waited on its partitions when it was dropped, and waitedSince since when.
	waited      diagnose.Answer
	waitedSince time.Time
	// rejoinTime bounds the time the survivors took to rejoin; negative = unknown.
	rejoinTime time.Duration
	// survivorCommit is the index of a survivor's commit that was accepted meanwhile,
	// -1 if there is none.
	survivorCommit int
	// survivorsCommitted says that the survivors' commits were accepted all the time, with
	// no gap near a session timeout: the coordinator was well.
	survivorsCommitted bool
}

// rebalanceWait is what snapshots show of the rebalance at whose end a member was dropped.
type rebalanceWait struct {
	// seen says that a snapshot fell into the rebalance, and begun that there is also one from before it.
	seen, begun bool
	// listedFor is how long snapshots list the member in that rebalance. It sent heartbeats for that long, less one
	// session timeout.
	listedFor time.Duration
	// least and most bound the rebalance's length up to the drop; most is negative without a snapshot before it.
	least, most time.Duration
	// at is the first listing that has the member in that rebalance, -1 for none.
	at int
}

// standstill is the time before a drop in which nobody of a classic group
// committed, by the group's own records.
//
// Where a member's session runs out, the others work on until they hear of it,
// and rejoin at their next heartbeat and poll. Where a group waits for a member
// that does not rejoin, everybody stops at once and for the rebalance timeout;
// where it waits for a leader that does not sync, for the followers' session
// timeout on top (measured: 10.1 and 10.6 s of 12 s, 18.1 s of 6 and 12 s). Slow
// survivors alone can look like that, so it is never proof.
type standstill struct {
	// known says that the others missed their usual commits, and so were not idle.
	known bool
	// since is the last commit of a member that stayed, length from there to the
	// end of the join phase.
	since  time.Time
	length time.Duration
	// commitInterval is the others' longest time between commits before.
	commitInterval time.Duration
}

// clientView is what the lost member's own metrics say.
type clientView struct {
	known bool
	// why says in words why nothing is known.
	why string
	// longestPoll is the longest time between two polls around the drop, 0 = not seen;
	// it is recorded when the next poll begins.
	longestPoll time.Duration
	// sinceLastPoll is the longest last-poll-seconds-ago around the drop.
	sinceLastPoll time.Duration
	// scrapeGap is the longest time without a scrape of the client around the drop: a
	// frozen process cannot be scraped.
	scrapeGap time.Duration
	// scrapedWhileSilent says that it was scraped all through the silence, never a session
	// timeout apart: a frozen process cannot be scraped.
	scrapedWhileSilent bool
	// hasLastPollAge says that last-poll-seconds-ago was scraped, which shows a stall before it ends.
	hasLastPollAge bool
	// scrapedAfterRejoin says that the client was scraped soon enough after its return for longestPoll to cover the
	// stall.
	scrapedAfterRejoin bool
	// ranOn says that its scrapes went on without a gap past the drop, and their values changed. A gateway serves a
	// dead process's last values for ever.
	ranOn bool
	// trouble is what its metrics show without a timeout to compare them with.
	trouble clientTrouble
	cite    diagnose.Citation
}

// coordinatorView says how the coordinator was while a member was lost. A coordinator
// that froze, was overloaded or just loaded drops members of healthy clients.
type coordinatorView struct {
	// healthy is Yes if the coordinator served others all the time, and No if it showed signs of trouble.
	healthy diagnose.Answer
	// sure says that those signs leave no room for a client's fault.
	sure bool
	// kind is "frozen", "started", "away", "overloaded" or "several groups"; empty
	// without signs of trouble.
	kind string
	why  string
	cite diagnose.Citation
	// outage is set for the kind "away".
	outage diagnose.GroupOutage
	// isInferred says that nobody saw the outage: it follows from an election.
	isInferred bool
}

// peers is how the coordinator's other groups fared at the moment of a loss. Groups that lose
// members all the time are left out.
type peers struct {
	// hit are the groups that lost members too; hitAtOnce are those of them whose moment is known to seconds.
	hit, hitAtOnce []string
	// spared is how many groups lost nobody, as far as they were counted.
	spared int
}

// podView is what the member's pod did around the loss.
type podView struct {
	// why says in words why nothing is known.
	why string
	// pod is the member's, nil when it is not known; cause is the reason that
	// Kubernetes gives for the end of its container.
	pod   *diagnose.Pod
	cause string
	// label is the pod's name, and how it is known where not by its address.
	label string
	// ended says that a process of the pod ended, or the pod itself.
	ended diagnose.Answer
	// words say what happened, as in "container app of pod shop/orders-1 was
	// restarted at 02:16:10 (OOMKilled)".
	words string
	cites []diagnose.Citation
	// throttled is the share of CPU periods in which a container had used up its
	// quota while the member was silent, negative = not known.
	throttled float64
}

// gcView is the time that the client's JVM spent in garbage collection while
// the member was silent.
type gcView struct {
	known bool
	spent time.Duration
	cite  diagnose.Citation
}
