package scriptedkafka

import "time"

// Trigger is why a [BigGroup] loses members.
type Trigger string

// The triggers. A deploy takes a fifth of the members in each round, and the others a twentieth.
const (
	// PollTimeout has members stall, leave at their poll limit, and return.
	PollTimeout Trigger = "poll-timeout"
	// Freeze has members fall silent, run into their session timeout, and return.
	Freeze Trigger = "freeze"
	// JoinSyncRace has the same clients join in each round, and send no SyncGroup within their session. It needs [Classic].
	JoinSyncRace Trigger = "join-sync-race"
	// Deploy has members commit and leave, and others join from new hosts.
	Deploy Trigger = "deploy"
)

const (
	bigPollLimit = 90 * time.Second
	bigRound     = 2 * time.Minute
	// bigAbsence is the time from a loss to the next join.
	bigAbsence = 10 * time.Second
	// bigRebalance is the time in which all members hear of a rebalance.
	bigRebalance = 3 * time.Second
)

// BigScript is the story of a [BigGroup]. Each member commits every 5 s at a phase of its own, and has a session of 45 s
// and a poll limit of 90 s. The group loses members once in each round of two minutes.
type BigScript struct {
	// Protocol is [Classic] or [Consumer].
	Protocol Protocol
	// Members must be a multiple of 5.
	Members, PartitionsEach int
	Trigger                 Trigger
	Rounds                  int
	// Spread is the time over which a round's losses lie, up to [BigScript.FindLoss]. [JoinSyncRace] takes none.
	Spread time.Duration
	// The group is healthy for so long before its first round, and after its last. Then all writes and commits end.
	CalmBefore, CalmAfter time.Duration
	// SameVictims has each round take the same seats. DeniesOffsets refuses to fetch __consumer_offsets.
	SameVictims, DeniesOffsets bool
}

// FindLoss returns the time from the start to the losses of a round. Rounds count from 0.
func (s BigScript) FindLoss(round int) time.Duration {
	return s.CalmBefore + time.Duration(round)*bigRound + bigPollLimit
}

// CountLosses returns how many members are lost in all rounds together.
func (s BigScript) CountLosses() int { return s.Rounds * len(s.listVictims(0)) }

func (s BigScript) measureLength() time.Duration {
	return s.CalmBefore + time.Duration(s.Rounds)*bigRound + s.CalmAfter
}

// listVictims returns the seats that a round empties. No two are neighbours.
func (s BigScript) listVictims(round int) []int {
	oneIn := min(20, s.Members)
	if s.Trigger == Deploy {
		oneIn = 5
	}
	if s.Trigger == JoinSyncRace || s.SameVictims {
		round = 1 // the first seat is the leader's, whose SyncGroup writes the generation
	}

	victims := make([]int, s.Members/oneIn)
	for i := range victims {
		victims[i] = i*oneIn + round%oneIn
	}
	return victims
}

func playBigScript(script BigScript, start time.Time) *bigPlay {
	p := newBigPlay(script, start)
	if script.Trigger == JoinSyncRace {
		p.setStates(script.listVictims(0), vacant)
	}
	p.announceMembers()
	p.finishRebalance()

	for round := range script.Rounds {
		if script.Spread > 0 {
			p.playSpreadRound(round)
		} else {
			p.playRound(round)
		}
	}
	p.workUntil(script.measureLength())

	for _, seat := range p.seats {
		for _, partition := range seat.partitions {
			p.group.Partitions[partition].Commits = seat.commits
		}
	}
	return p
}

func (p *bigPlay) playRound(round int) {
	victims := p.script.listVictims(round)
	loss := p.script.FindLoss(round)

	switch p.script.Trigger {
	case PollTimeout:
		p.stopBy(loss-bigPollLimit, victims)
	case Freeze:
		p.stopBy(loss-SessionTimeout, victims)
	case Deploy:
		p.stopBy(loss, victims)
	case JoinSyncRace:
		p.workUntil(loss - SessionTimeout - bigRebalance)
		p.join(victims, silent)
	}

	p.workUntil(loss)
	p.setStates(victims, vacant)
	p.rebalance()

	racesAgain := p.script.Trigger == JoinSyncRace && round+1 < p.script.Rounds
	if !racesAgain {
		p.workUntil(loss + bigAbsence)
		p.join(victims, working)
	}
}

// stopBy has members commit a last time, one in each millisecond before a moment.
func (p *bigPlay) stopBy(at time.Duration, seats []int) {
	for i, seat := range seats {
		p.workUntil(at - time.Duration(len(seats)-i)*time.Millisecond)
		p.commit(seat)
		p.seats[seat].state = silent
	}
}

func (p *bigPlay) join(seats []int, state seatState) {
	for _, seat := range seats {
		p.renewMember(seat)
	}

	p.setStates(seats, state)
	p.rebalance()
}

func (p *bigPlay) setStates(seats []int, state seatState) {
	for _, seat := range seats {
		p.seats[seat].state = state
	}
}

func (p *bigPlay) renewMember(seat int) {
	member := &p.seats[seat].member

	switch fresh := p.newMember(); {
	case p.script.Trigger == Deploy:
		*member = fresh
	case p.script.Protocol == Classic: // under KIP-848 a process keeps its member id
		member.ID = fresh.ID
	}
}
