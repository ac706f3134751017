package scriptedkafka

import (
	"cmp"
	"slices"
	"time"
)

// seatEvent is the moment at which a seat gets into a state.
type seatEvent struct {
	at    time.Duration
	seat  int
	state seatState
}

// listEvents gives each victim of a round its own moments to stop, to go and to come back.
func (s BigScript) listEvents(round int) (events []seatEvent) {
	silence := map[Trigger]time.Duration{PollTimeout: bigPollLimit, Freeze: SessionTimeout}[s.Trigger]
	victims := s.listVictims(round)

	for i, seat := range victims {
		loss := s.FindLoss(round) - s.Spread*time.Duration(i)/time.Duration(len(victims))
		stop := loss - silence - time.Millisecond

		if s.Protocol == Classic && s.Trigger != Deploy { // the rebalance waits for the last that has stalled
			loss = s.FindLoss(round)
		}

		events = append(events, seatEvent{stop, seat, silent}, seatEvent{loss, seat, vacant}, seatEvent{loss + bigAbsence, seat, working})
	}

	slices.SortStableFunc(events, func(a, b seatEvent) int { return cmp.Compare(a.at, b.at) })
	return events
}

// playSpreadRound lets each rebalance take in whoever comes or goes while it lasts.
func (p *bigPlay) playSpreadRound(round int) {
	var rebalanceEnd time.Duration // 0 without a rebalance
	finish := func() {
		p.workUntil(rebalanceEnd - time.Millisecond)
		p.now = rebalanceEnd
		p.finishRebalance()
		rebalanceEnd = 0
	}

	for _, event := range p.script.listEvents(round) {
		if rebalanceEnd > 0 && rebalanceEnd <= event.at {
			finish()
		}

		p.workUntil(event.at)
		if event.state == silent {
			p.commit(event.seat)
			p.seats[event.seat].state = silent
			continue
		}

		if event.state == working {
			p.renewMember(event.seat)
		}

		p.seats[event.seat].state = event.state
		p.announceMembers()
		rebalanceEnd = cmp.Or(rebalanceEnd, event.at+bigRebalance)
	}

	finish()
}
