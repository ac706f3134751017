package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A client's metrics show what its process did around a loss, even if its timeouts are unknown. A restart, a GC pause,
// a freeze, a late poll and a network failure each leave their own pattern. A pattern counts only if it covers the
// moment of the drop.

// clientTrouble is what a consumer's own metrics show to have gone wrong in its process, such as a GC pause, a lost
// network or a restart.
type clientTrouble int

const (
	noTrouble clientTrouble = iota
	wasRestarted
	collectedGarbage
	wasFrozen
	stoppedPolling
	lostItsNetwork
)

// isPause reports whether the consumer's metrics show that its whole process stood still, in a garbage collection or
// another freeze. Such a pause stops the heartbeats too.
func (t clientTrouble) isPause() bool { return t == collectedGarbage || t == wasFrozen }

// showsLife reports whether this kind of trouble shows that the process survived the loss. Every kind does, such as a
// pause or a lost network, except a restart.
func (t clientTrouble) showsLife() bool { return t != noTrouble && t != wasRestarted }

// clearDelay is longer than a healthy client's time between two polls or heartbeats, and no longer than the shortest
// session that a library has by default.
const clearDelay = 10 * time.Second

// findClientTrouble reads from a consumer's own metrics what went wrong when its group dropped it: a restart, a GC
// pause, an application that stopped polling, a frozen process or a lost network. It returns a line of evidence only
// for a restart or a lost network. The other troubles show in the longest time between two polls, which the caller
// cites.
func (l *loss) findClientTrouble(client *diagnose.Client) (clientTrouble, diagnose.Citation) {
	from, to := l.clientMetricsSpan()
	longestPoll, _ := findPeak(client, diagnose.SignalPollMax, from, to, time.Millisecond, "%s")
	ages := listClientAges(client)

	if started, found := l.findRestart(client); found {
		return wasRestarted, citeClient(client, diagnose.SignalClientStart, "its process was started anew at "+say.Clock(started))
	}

	switch {
	case l.pausedForGC(client, longestPoll):
		return collectedGarbage, diagnose.Citation{}
	case l.sentHeartbeatsWithoutPolling(ages, longestPoll):
		return stoppedPolling, diagnose.Citation{}
	case l.missedScrapesAtDrop(client, longestPoll):
		return wasFrozen, diagnose.Citation{}
	}

	// Old heartbeats beside fresh polls point to the network, but only if no poll was late. After a late poll, polling
	// resumes before the heartbeats do.
	if age, found := l.findStaleHeartbeat(ages); found && longestPoll < clearDelay {
		words := "last heartbeat " + say.Seconds(age) + " ago, while it went on polling"

		return lostItsNetwork, citeClient(client, diagnose.SignalLastHeartbeat, words)
	}

	return noTrouble, diagnose.Citation{}
}

// findRestart looks in the client's metrics for a restart of its process that explains why the member stopped
// committing, and returns when the new process started. The old process must not have been scraped after the member
// stopped, since it would then have hung and not died. found is also false if the member committed until it went, which
// is a normal restart.
func (l *loss) findRestart(client *diagnose.Client) (started time.Time, found bool) {
	hasStalled := l.stall.isEviction() || (l.missedCommits() && !l.leftRightAfterCommit())
	if !hasStalled || l.sentLeave() {
		return time.Time{}, false
	}

	stopped := l.dateLastSignOfLife()
	latest := l.history.facts.At()
	if l.rejoin != nil {
		latest = l.rejoin.at
	}

	starts := clientSamples(client, diagnose.SignalClientStart, time.Time{}, l.history.facts.At())
	for i := 1; i < len(starts); i++ {
		started = time.UnixMilli(int64(starts[i].V * 1000)).UTC()

		isNewProcess := starts[i].V-starts[i-1].V > clockSkew.Seconds()
		if isNewProcess && started.After(stopped.From) && started.Before(latest) {
			return started, !starts[i-1].T.After(stopped.To.Add(clockSkew))
		}
	}

	return time.Time{}, false
}

// pausedForGC reports whether JVM garbage collection explains why a consumer stood still before its eviction. The
// consumer's metrics must show that GC took at least two thirds of that time. longestPoll is its longest time between
// two polls.
func (l *loss) pausedForGC(client *diagnose.Client, longestPoll time.Duration) bool {
	spent, known := measureGC(client, l.silentSince(), l.droppedBy)
	stoodStill := max(longestPoll, l.stall.Waiting.Length())

	return known && stoodStill >= clearDelay && spent >= max(clearDelay, stoodStill*2/3)
}

// missedScrapesAtDrop reports whether the client's process stood still when the member was dropped. The process
// answered no scrape then, and its longest time between two polls was about as long as that gap in the scrapes.
func (l *loss) missedScrapesAtDrop(client *diagnose.Client, longestPoll time.Duration) bool {
	scrapes := listScrapes(client)
	interval := facts.MedianGap(scrapes)
	gap := longestOverlappingGap(scrapes, l.droppedAfter, l.droppedBy)

	return missesScrape(gap, interval) && longestPoll >= max(clearDelay, gap-2*interval) && longestPoll <= gap+interval
}

func missesScrape(gap, interval time.Duration) bool { return interval > 0 && 2*gap > 3*interval }

// clientAges says how long ago a client had last polled, and last sent a heartbeat, at the time of one scrape.
type clientAges struct {
	at              time.Time
	poll, heartbeat time.Duration
	// followsGap says that the previous scrape was missed. A JVM that has just woken may have sent a heartbeat and not
	// yet polled, which would look like a late poll.
	followsGap bool
}

// listClientAges returns, for each scrape of a client, how long ago it last polled and last sent a heartbeat. It skips
// scrapes that lack either value, such as those of a client that reports -1 before its first heartbeat.
func listClientAges(client *diagnose.Client) (ages []clientAges) {
	polls := slices.Concat(facts.Chains(client.Signals[diagnose.SignalLastPoll])...)
	heartbeats := slices.Concat(facts.Chains(client.Signals[diagnose.SignalLastHeartbeat])...)
	interval := facts.MedianGap(sampleTimes(polls))

	for i, poll := range polls {
		k := slices.IndexFunc(heartbeats, func(heartbeat diagnose.Sample) bool { return heartbeat.T.Sub(poll.T).Abs() <= sameScrape })
		if k < 0 || poll.V < 0 || heartbeats[k].V < 0 {
			continue
		}

		ages = append(ages, clientAges{
			at:         poll.T,
			poll:       time.Duration(poll.V * float64(time.Second)),
			heartbeat:  time.Duration(heartbeats[k].V * float64(time.Second)),
			followsGap: i > 0 && missesScrape(poll.T.Sub(polls[i-1].T), interval),
		})
	}

	return ages
}

// sentHeartbeatsWithoutPolling reports whether a consumer's own metrics show that it had stopped calling poll() while
// its heartbeats went on, and that this lasted until it was dropped. The application was then stuck in a process that
// still ran. ages gives the time since the last poll and since the last heartbeat at each scrape.
func (l *loss) sentHeartbeatsWithoutPolling(ages []clientAges, longestPoll time.Duration) bool {
	return slices.ContainsFunc(ages, func(age clientAges) bool {
		polled := age.at.Add(-age.poll)
		if age.followsGap || age.poll-age.heartbeat < clearDelay || l.droppedBy.Sub(polled) < clearDelay {
			return false
		}

		return age.at.After(l.droppedBy) || polled.Add(longestPoll).After(l.droppedAfter)
	})
}

// findStaleHeartbeat returns the age of an overdue heartbeat at a scrape near the drop, if the client was still polling
// then. That points to the network. It finds none for a member that was in a rebalance, since such a member sends no
// heartbeats either.
func (l *loss) findStaleHeartbeat(ages []clientAges) (age time.Duration, found bool) {
	if len(ages) == 0 || l.wait.at >= 0 || l.sentLeave() {
		return 0, false
	}

	usual := make([]time.Duration, len(ages))
	for i, scraped := range ages {
		usual[i] = scraped.heartbeat
	}

	slices.Sort(usual)
	stale := max(clearDelay, 3*usual[len(usual)/2])

	for _, scraped := range ages {
		isNearDrop := scraped.at.Add(-scraped.heartbeat).Before(l.droppedBy) && l.droppedAfter.Sub(scraped.at) < defaultSession
		if isNearDrop && scraped.poll < clearDelay && scraped.heartbeat >= stale {
			age = max(age, scraped.heartbeat)
		}
	}

	return age, age > 0
}

// pollOutlastedDrop reports whether the client's metrics show a poll timeout although its max.poll.interval.ms is
// unknown: the client had stopped polling until its drop, and kept sending heartbeats. A rebalance callback that blocks
// looks the same, so the answer is false if the member may have been holding up a rebalance.
func (l *loss) pollOutlastedDrop() bool {
	if l.client.trouble != stoppedPolling || l.rebalanceTimeout() > 0 {
		return false
	}

	wentInRebalance := l.wait.at >= 0 || l.heldUpRebalanceForLong()
	mayHaveBlockedRebalance := wentInRebalance && (!l.stall.isSampled || l.stalledWithRebalance())

	return !mayHaveBlockedRebalance && !l.sawLeaderStall()
}
