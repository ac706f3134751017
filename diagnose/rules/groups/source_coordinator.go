package groups

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// longestCommitGap returns the longest pause between two offset commits of the group, among the pauses that overlap the
// time between from and to. A long pause of all members at once may mean that the coordinator froze. The result is 0 if
// the pause is at most three usual commit intervals, or if the usual interval isn't known.
func (s *groupHistory) longestCommitGap(from, to time.Time) time.Duration {
	longest := longestOverlappingGap(s.commitTimes, from, to)
	if s.usualCommitInterval == 0 || longest <= 3*s.usualCommitInterval {
		return 0
	}

	return longest
}

// The kinds of trouble a coordinator can be in.
const (
	coordFrozen        = "frozen"
	coordStarted       = "started"
	coordAway          = "away"
	coordOverloaded    = "overloaded"
	coordSeveralGroups = "several groups"
)

// newCoordinatorView judges whether the group's coordinator broker was healthy when the member was lost, and gives the
// reason. A broker that restarts or freezes can evict consumers that did nothing wrong. If the coordinator accepted
// other members' commits meanwhile, that outweighs every sign of trouble except an outage.
func newCoordinatorView(l *loss) coordinatorView {
	group := l.history.group

	if view, found := l.findCoordinatorOutage(); found {
		return view
	}

	if l.silence.survivorsCommitted {
		commit := l.silence.survivorCommit
		path := diagnose.PathOfGroup(group.ID, fmt.Sprintf("history.commits[%d]", commit))
		words := fmt.Sprintf("another member's commit was accepted at %s", say.Clock(l.commitAt(commit)))

		return coordinatorView{
			healthy: diagnose.Yes,
			why:     "commits of other members were accepted meanwhile",
			cite:    facts.Cite(path, words, group.History.Reading),
		}
	}

	if view, found := l.findCoordinatorTrouble(); found {
		return view
	}

	// If nobody committed, the coordinator may have frozen. As it resumes it may evict just one member (measured: 1 of
	// 8).
	if commitGap, wasSilent := l.wholeGroupWasSilent(); wasSilent {
		why := fmt.Sprintf("nobody of the group committed for %s around the eviction, "+
			"and whether broker %d, the coordinator, froze is not visible without its metrics",
			say.Span(commitGap), group.Coordinator)

		return coordinatorView{why: why}
	}

	neighbours := l.history.facts.countGroupsAt(group.Coordinator)
	if neighbours.Stable > 0 && l.peers.spared > len(l.peers.hit) {
		others := say.Plural(l.peers.spared, "other group", "other groups")
		why := fmt.Sprintf("%s on broker %d lost nobody", others, group.Coordinator)

		return coordinatorView{healthy: diagnose.Yes, why: why, cite: neighbours.cite(why)}
	}

	return coordinatorView{why: "no other group or member shows whether the coordinator was well"}
}

// wholeGroupWasSilent returns for how long nobody in the group had committed before the loss, and whether that is long
// enough to expire a session. If so, the coordinator may have frozen. The answer is false if the coordinator's metrics
// were read, since those show a freeze better. It is also false if the member was the group's only one.
func (l *loss) wholeGroupWasSilent() (time.Duration, bool) {
	broker := l.history.coordinator()
	hasScrapes := broker != nil && len(broker.Scrapes.Times) > 0
	wasOnlyMember := l.survivors == 0 && l.together < 2

	if hasScrapes || wasOnlyMember {
		return 0, false
	}

	commitGap := l.history.longestCommitGap(l.silentSince(), l.droppedBy)

	return commitGap, commitGap > 0 && commitGap >= l.minSilenceToExpire()
}

// findCoordinatorTrouble looks for a restart, a freeze or overload in the coordinator's metrics. If nothing rules out a
// freeze, it also counts as trouble when most of the coordinator's groups lost members at once.
func (l *loss) findCoordinatorTrouble() (coordinatorView, bool) {
	if broker := l.history.coordinator(); broker != nil {
		if view, found := l.findCoordinatorRestart(broker); found {
			return view, true
		}

		if view, found := l.findCoordinatorFreeze(broker); found {
			return view, true
		}

		if view, found := l.findCoordinatorOverload(broker); found {
			return view, true
		}

		// Regular scrapes rule out a freeze only if they have request metrics. An exporter in a process of its own
		// still answers while the broker is frozen, but without those.
		if broker.Counter(diagnose.SignalHeartbeat25).Known && l.rulesOutFreeze(broker.Scrapes.Times) {
			return coordinatorView{}, false
		}
	}

	// Losses in many groups needn't be the coordinator's fault. Consumers that hang on a shared database also time out
	// together, or are restarted together.
	if l.hungWhileCoordinatorAnswered() || l.rulesOutFreeze(l.history.listAnswerTimes()) {
		return coordinatorView{}, false
	}

	cite := l.citeDrop()
	cite.Value = fmt.Sprintf("%s on broker %d lost members at the same moment, %s",
		say.Plural(len(l.peers.hit), "other group", "other groups"), l.history.group.Coordinator, say.Clock(l.droppedBy))
	view := coordinatorView{healthy: diagnose.No, sure: l.survivors == 0, kind: coordSeveralGroups, why: cite.Value, cite: cite}

	return view, l.wentWithMostOfCoordinatorsGroups()
}

// wentWithMostOfCoordinatorsGroups reports whether most of the groups that the same broker coordinates, this one
// included, lost members at the moment of this loss. That points to trouble at the broker rather than in this consumer.
func (l *loss) wentWithMostOfCoordinatorsGroups() bool {
	hit := len(l.peers.hit)
	hitAtOnce := len(l.peers.hitAtOnce)
	notHitAtOnce := l.peers.spared + hit - hitAtOnce

	// A group that keeps losing members will sooner or later lose one just as a neighbour does.
	mayBeChance := hitAtOnce == 1 && l.history.facts.losesMembersOften(l.history.group.ID)

	if hitAtOnce > 0 && !mayBeChance && hitAtOnce+1 >= notHitAtOnce {
		return true
	}

	// The watcher sees nothing while the coordinator is frozen, so it dates the losses only roughly. That is enough
	// if nearly all groups were hit.
	nearlyAllHit := hit > 1 && hit+1 > 2*l.peers.spared
	isDatedToMinute := l.droppedBy.Sub(l.droppedAfter) <= time.Minute

	return nearlyAllHit && l.survivors == 0 && isDatedToMinute
}

// rulesOutFreeze reports whether the coordinator answered so regularly before the drop that it can't have frozen for
// long enough to end the member's session. answeredAt has the times of its answers.
func (l *loss) rulesOutFreeze(answeredAt []time.Time) bool {
	freeze := cmp.Or(l.silenceSureToExpire(), defaultSession-defaultHeartbeat)

	return longestPause(answeredAt, l.droppedAfter.Add(-freeze), l.droppedBy) < freeze
}

// findCoordinatorRestart finds a start of the coordinator between the member's last activity and its loss. A
// coordinator restarts every session timer when it loads a group, so a member that can't reach it is evicted one
// session timeout later.
func (l *loss) findCoordinatorRestart(broker *facts.Broker) (coordinatorView, bool) {
	if broker.Start.IsZero() || !broker.Start.After(l.lastActive()) || broker.Start.After(l.droppedBy) {
		return coordinatorView{}, false
	}
	if l.keptSessionAfter(broker.Start) {
		return coordinatorView{}, false
	}

	hitOthers := l.survivors == 0 || len(l.peers.hitAtOnce) > 0
	why := fmt.Sprintf("broker %d, the coordinator, started at %s, %s before the eviction",
		broker.ID, say.Clock(broker.Start), say.Span(l.droppedBy.Sub(broker.Start)))

	return coordinatorView{
		healthy: diagnose.No,
		sure:    l.expiredOneSessionAfterLoad(broker.Start) && hitOthers,
		kind:    coordStarted,
		why:     why,
		cite:    broker.Cite(diagnose.SignalProcessStart, "process start "+say.Clock(broker.Start)),
	}, true
}

// expiredOneSessionAfterLoad reports whether the member was dropped about one session timeout after its coordinator
// started or resumed. It allows for the time that the coordinator takes to load the group.
func (l *loss) expiredOneSessionAfterLoad(started time.Time) bool {
	elapsed := l.droppedBy.Sub(started)

	return l.sessionTimeout() > 0 && elapsed >= l.minSilenceToExpire() && elapsed <= l.sessionTimeout()+groupLoadTime
}

// keptSessionAfter reports whether the member stayed in the group for so long after its coordinator came back that its
// heartbeats must have arrived. The broker's restart or freeze then didn't evict it. This is needed only for a member
// whose commits don't show when it stopped. Such a member counts as silent since its join, and so any trouble of the
// broker since then would get the blame.
func (l *loss) keptSessionAfter(back time.Time) bool {
	return !l.hasBusySilence() && l.sessionTimeout() > 0 && l.droppedAfter.Sub(back) > l.sessionTimeout()+groupLoadTime
}

// groupLoadTime is how long a broker may take from its start until it has loaded its groups.
const groupLoadTime = time.Minute

// findCoordinatorFreeze looks for a freeze of the coordinator that explains the loss. The sign is a gap in the broker's
// scrapes between the member's last commit and its drop. A frozen broker's session timers fire when it resumes, so the
// freeze is certain only if the drop came then, and other members suffered too.
func (l *loss) findCoordinatorFreeze(broker *facts.Broker) (coordinatorView, bool) {
	silentSince := l.silentSince()
	minFreeze := minScrapeGap(broker, l.minSilenceToExpire())

	for _, gap := range findScrapeGaps(broker, minFreeze) {
		overlapsSilence := gap.to.After(silentSince) && gap.from.Before(l.droppedBy)
		if !overlapsSilence || l.keptSessionAfter(gap.to) || l.history.answeredDuring(gap) {
			continue
		}

		firstExpiry := gap.from.Add(minFreeze - broker.Scrapes.Every)
		lastExpiry := gap.to.Add(broker.Scrapes.Every)
		lostAsItResumed := !l.droppedBy.Before(firstExpiry) && !l.droppedBy.After(lastExpiry)
		fitsGap := lostAsItResumed || l.expiredAfterReload(gap.to)

		hitOthers := l.survivors == 0 ||
			len(l.peers.hitAtOnce) > 0 ||
			l.history.longestCommitGap(gap.from, gap.to) >= minFreeze

		return coordinatorView{
			healthy: diagnose.No,
			sure:    fitsGap && hitOthers,
			kind:    coordFrozen,
			why:     gap.describe(broker),
			cite:    gap.cite(broker),
		}, true
	}

	return coordinatorView{}, false
}

// expiredAfterReload reports whether the member was evicted in the aftermath of a coordinator's freeze. When the broker
// resumed, it reloaded the group from __consumer_offsets and so listed this member again. The member then expired one
// session timeout later.
func (l *loss) expiredAfterReload(resumed time.Time) bool {
	relistedAt := l.history.relisted[l.member.ID]
	wasRelisted := !relistedAt.Before(resumed) && !relistedAt.After(l.droppedBy)

	return wasRelisted && l.expiredOneSessionAfterLoad(resumed)
}

// slowHeartbeatMS is the 99th percentile of the time for a heartbeat, in milliseconds, above which a broker counts as
// overloaded. A healthy broker takes a few milliseconds. The limit itself is an estimate, and wasn't measured.
const slowHeartbeatMS = 1000

// findCoordinatorOverload looks for signs that the member was lost because its coordinator was overloaded. The broker's
// 99th percentile time for Heartbeat requests must have exceeded a second while the member was silent, and other groups
// of that coordinator must have lost members too. If both hold, it returns the coordinator as unhealthy, with the
// evidence.
func (l *loss) findCoordinatorOverload(broker *facts.Broker) (coordinatorView, bool) {
	slowestMS := 0.0
	for _, sample := range broker.Gauge(diagnose.SignalHeartbeatP99) {
		if sample.T.After(l.silentSince()) && !sample.T.After(l.droppedBy.Add(broker.Scrapes.Every)) {
			slowestMS = max(slowestMS, sample.V)
		}
	}

	_, neighbours := l.history.countCoordinatorLosses(l.history.facts.From(), l.history.facts.At())
	if neighbours == 0 || slowestMS <= slowHeartbeatMS {
		return coordinatorView{}, false
	}

	slowest := time.Duration(slowestMS * float64(time.Millisecond))
	why := fmt.Sprintf("heartbeats took up to %s at broker %d (99th percentile)", say.Seconds(slowest), broker.ID)
	cite := broker.Cite(diagnose.SignalHeartbeatP99, why)

	return coordinatorView{healthy: diagnose.No, sure: true, kind: coordOverloaded, why: why, cite: cite}, true
}

// listUnreadMetadata returns a note for a finding's list of missing evidence if the cluster's metadata weren't read.
// The note says that it is then unknown whether the brokers are Apache Kafka. The result is nil if the metadata were
// read.
func (f *Membership) listUnreadMetadata() []string {
	if f.Evidence.Cluster.Usable() {
		return nil
	}
	return []string{"whether this is Apache Kafka: the cluster's metadata were not read"}
}

// touchedGroups lists the consumer groups that a coordinator's trouble hit at the given moment, so that the finding
// about the coordinator can explain alerts on those groups too. Each group counts as affected until a little later,
// since an alert fires with a delay.
func touchedGroups(ids []string, at time.Time) []diagnose.Touched {
	var touched []diagnose.Touched
	for _, id := range ids {
		touched = append(touched, diagnose.Touched{Subject: facts.OfGroup(id), Until: at.Add(facts.AlertDelay)})
	}

	return touched
}
