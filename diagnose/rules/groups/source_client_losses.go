package groups

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A single diagnosis without __consumer_offsets sees only who is a member now. A consumer's own metrics may still show
// that it dropped out: its heartbeats stopped.

// addClientLosses adds the losses that the consumers' own metrics show, at most one for each process. It does so only
// if neither __consumer_offsets nor the watcher is available.
func (s *groupHistory) addClientLosses() {
	evidence := s.facts.Evidence
	if s.group.History.Usable() || evidence.Watcher.Usable() || !evidence.ClientsReading.Usable() || len(s.listings) == 0 {
		return
	}

	for i := range evidence.Clients {
		client := &evidence.Clients[i]
		if !s.ownsClient(client) {
			continue
		}

		if dropped, found := s.findLapse(client); found && dropped.To.After(s.facts.From()) {
			s.losses = append(s.losses, s.newClientLoss(client, dropped))
		}
	}
}

// ownsClient reports whether a scraped process belongs to this group. Either it matches a present member, or it has
// Java's default client id for the group, such as consumer-orders-1.
func (s *groupHistory) ownsClient(client *diagnose.Client) bool {
	isIt := func(member diagnose.RecordMember) bool {
		return member.ClientID == client.ClientID && diagnose.MemberAddress(member.Host) == findAddress(client)
	}

	number, hasDefaultPrefix := strings.CutPrefix(client.ClientID, "consumer-"+s.group.ID+"-")
	hasDefaultID := hasDefaultPrefix && strings.Trim(number, "0123456789") == ""

	return hasDefaultID || slices.ContainsFunc(s.listings[len(s.listings)-1].Members, isIt)
}

// findLapse detects an eviction from a consumer's own metrics. It looks for the last time at which the consumer sent no
// heartbeats for long enough to lose its membership, as when it had stopped polling or was cut off from its
// coordinator. It returns the span of time in which the consumer must have been dropped from its group.
func (s *groupHistory) findLapse(client *diagnose.Client) (dropped timeline.Span, found bool) {
	session := cmp.Or(millis(s.group.SessionTimeoutMS), defaultSession)
	ages := listClientAges(client)

	for i, age := range slices.Backward(ages) {
		// Old heartbeats alone prove nothing, since a member that waits in a rebalance sends none, and neither does a
		// closed consumer. The client must have stopped polling first, or be polling now outside a rebalance.
		stoppedPollingFirst := age.poll-age.heartbeat >= clearDelay
		isCutOffNow := i == len(ages)-1 && age.poll < clearDelay && !s.isRebalancing()

		outlastedSession := age.heartbeat > session && (stoppedPollingFirst || isCutOffNow)
		if outlastedSession || (stoppedPollingFirst && rejoinedAfterPollTimeout(client, age)) {
			lastHeartbeat := age.at.Add(-age.heartbeat)

			return timeline.Span{From: lastHeartbeat, To: lastHeartbeat.Add(min(session, age.heartbeat))}, true
		}

		if gap := (timeline.Span{From: ages[max(0, i-1)].at, To: age.at}); age.followsGap && rejoinedAfterPause(client, gap, session) {
			return timeline.Span{From: timeline.Earlier(gap.From.Add(session), gap.To), To: gap.To}, true
		}
	}

	return timeline.Span{}, false
}

// rejoinedAfterPollTimeout reports whether a client's heartbeats stopped while it wasn't polling, and it took part in a
// rebalance within the next minute. That shows a poll timeout even if the heartbeats were missing for less than a
// session, since a client leaves at once at its poll limit.
func rejoinedAfterPollTimeout(client *diagnose.Client, age clientAges) bool {
	hadStopped := age.heartbeat >= 2*clearDelay && !age.followsGap

	return hadStopped && countClientRebalances(*client, age.at, age.at.Add(pollMemory)).count > 0
}

// rejoinedAfterPause reports whether a process froze during a gap in its scrapes, and was evicted for it. Within a
// minute after the gap, its metrics must show a time between polls that exceeds the session timeout, and a further
// rebalance.
func rejoinedAfterPause(client *diagnose.Client, gap timeline.Span, session time.Duration) bool {
	soonAfter := gap.To.Add(pollMemory)
	longestPoll, _ := findPeak(client, diagnose.SignalPollMax, gap.To, soonAfter, time.Millisecond, "%s")

	return longestPoll > session && countClientRebalances(*client, gap.From, soonAfter).count > 0
}

// newClientLoss returns a loss that only a client's own metrics show. Those have no member id, so the member is known
// only by its client id and host. dropped is the span in which it must have been evicted.
func (s *groupHistory) newClientLoss(client *diagnose.Client, dropped timeline.Span) *loss {
	l := &loss{
		history: s,
		member: diagnose.RecordMember{
			ClientID:           client.ClientID,
			Host:               findAddress(client),
			SessionTimeoutMS:   s.group.SessionTimeoutMS,
			RebalanceTimeoutMS: s.group.MaxPollIntervalMS,
		},
		droppedAfter: dropped.From,
		droppedBy:    dropped.To,
		lastListing:  -1,
		dropListing:  -1,
		record:       -1,
		watcherLoss:  -1,
		together:     1,
		survivors:    -1,
		wait:         rebalanceWait{at: -1, most: -1},
	}

	l.lapse = citeClient(client, diagnose.SignalLastHeartbeat, l.name()+" had stopped its heartbeats, and was out by "+say.Clock(dropped.To))

	for _, age := range listClientAges(client) {
		if !age.at.Before(dropped.To) && max(age.poll, age.heartbeat) < clearDelay {
			l.rejoin = &rejoin{at: age.at, id: client.Instance, path: l.lapse.Path, reading: client.Signals[diagnose.SignalLastHeartbeat].Reading}
			break
		}
	}

	return l
}

// isFromClientOnly reports whether the client's metrics are the only evidence of the loss.
func (l *loss) isFromClientOnly() bool { return l.lapse.Path != "" }
