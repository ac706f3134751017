package groups

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// A single diagnosis without __consumer_offsets sees only who is a member now. A consumer's own metrics may still show
// that it dropped out: its heartbeats stopped.

// addClientLosses adds the last loss of each of the group's processes, where nothing else could have shown it.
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

// ownsClient reports whether a process is a present member, or has the client id that Java makes of the group's name.
func (s *groupHistory) ownsClient(client *diagnose.Client) bool {
	isIt := func(member diagnose.RecordMember) bool {
		return member.ClientID == client.ClientID && hostOf(member) == findAddress(client)
	}

	number, hasDefaultPrefix := strings.CutPrefix(client.ClientID, "consumer-"+s.group.ID+"-")
	hasDefaultID := hasDefaultPrefix && strings.Trim(number, "0123456789") == ""

	return hasDefaultID || slices.ContainsFunc(s.listings[len(s.listings)-1].Members, isIt)
}

// findLapse returns when a client was dropped for its last lapse of heartbeats.
func (s *groupHistory) findLapse(client *diagnose.Client) (dropped timeline.Span, found bool) {
	session := cmp.Or(millis(s.group.SessionTimeoutMS), defaultSession)
	ages := listClientAges(client)

	for i, age := range slices.Backward(ages) {
		// A member that waits in a rebalance sends no heartbeats either, and a closed consumer doesn't poll.
		stoppedPollingFirst := age.poll-age.heartbeat >= clearDelay
		isCutOffNow := i == len(ages)-1 && age.poll < clearDelay && !s.isRebalancing()

		outlastedSession := age.heartbeat > session && (stoppedPollingFirst || isCutOffNow)
		if outlastedSession || (stoppedPollingFirst && rejoinedAfterPollTimeout(client, age)) {
			lastHeartbeat := age.at.Add(-age.heartbeat)

			return timeline.Span{From: lastHeartbeat, To: lastHeartbeat.Add(min(session, age.heartbeat))}, true
		}

		if gap := (timeline.Span{From: ages[max(0, i-1)].at, To: age.at}); age.followsGap && rejoinedAfterPause(client, gap, session) {
			return timeline.Span{From: moment.Earlier(gap.From.Add(session), gap.To), To: gap.To}, true
		}
	}

	return timeline.Span{}, false
}

// rejoinedAfterPollTimeout reports whether a client whose heartbeats had stopped amid a poll then had a rebalance. At
// its poll limit a client leaves at once, and doesn't wait for its session to run out.
func rejoinedAfterPollTimeout(client *diagnose.Client, age clientAges) bool {
	hadStopped := age.heartbeat >= 2*clearDelay && !age.followsGap

	return hadStopped && countClientRebalances(*client, age.at, age.at.Add(pollMemory)).count > 0
}

// rejoinedAfterPause reports whether a process that missed scrapes then showed a poll longer than its session, and
// another rebalance.
func rejoinedAfterPause(client *diagnose.Client, gap timeline.Span, session time.Duration) bool {
	soonAfter := gap.To.Add(pollMemory)
	longestPoll, _ := findPeak(client, diagnose.SignalPollMax, gap.To, soonAfter, time.Millisecond, "%s")

	return longestPoll > session && countClientRebalances(*client, gap.From, soonAfter).count > 0
}

// newClientLoss makes the loss of a process whose member id isn't known.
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
