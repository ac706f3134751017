package scriptedkafka

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
)

// bigPlay is the coordinator of a [BigGroup] while its script is played.
type bigPlay struct {
	script BigScript
	start  time.Time
	now    time.Duration

	// group has only the records that are not yet in the log.
	group trace.Group
	log   *largeLog
	seats []seat

	epoch int32
	// serial numbers the members.
	serial int
}

// seat is a range of partitions and its member. While it is vacant, the member of the seat before reads them too.
type seat struct {
	state      seatState
	member     trace.Member
	partitions []int32
	commits    []trace.Commit
}

type seatState int

const (
	working seatState = iota
	silent
	vacant
)

func newBigPlay(script BigScript, start time.Time) *bigPlay {
	p := &bigPlay{script: script, start: start, log: &largeLog{}, seats: make([]seat, script.Members), epoch: 10}
	p.group = trace.Group{ID: BigGroupID, Topic: "events", Assignor: "sticky", SessionTimeout: SessionTimeout, RebalanceTimeout: bigPollLimit}
	if script.Protocol == Consumer {
		p.group.KIP848 = true
		p.group.Assignor = "uniform"
	}

	partition := trace.Partition{Replicas: []int32{brokerID}}
	for age := time.Duration(0); age <= script.measureLength(); age += time.Second {
		partition.Ends = append(partition.Ends, largeTopic.endAfter(age))
	}

	for i := range p.seats {
		p.seats[i].member = p.newMember()
		for range script.PartitionsEach {
			p.seats[i].partitions = append(p.seats[i].partitions, int32(len(p.group.Partitions)))
			p.group.Partitions = append(p.group.Partitions, partition)
		}
	}
	return p
}

func (p *bigPlay) newMember() trace.Member {
	p.serial++
	named := newMember(BigGroupID, p.serial, kmsg.ConsumerMemberMetadata{})
	return trace.Member{ID: named.id, ClientID: named.clientID, Host: named.host}
}

func (p *bigPlay) workUntil(end time.Duration) { p.commitInTurns(LargeCommitInterval, end) }

// commitInTurns moves the clock on, while each working member commits once in each interval.
func (p *bigPlay) commitInTurns(interval, end time.Duration) {
	step := interval / time.Duration(len(p.seats))

	for turn := p.now/step + 1; turn*step <= end; turn++ {
		p.now = turn * step
		p.commit(int(turn) % len(p.seats))
	}
	p.now = end
}

func (p *bigPlay) commit(seat int) {
	if p.seats[seat].state != working {
		return
	}

	offset := largeTopic.endAfter(p.now.Truncate(time.Second))
	for held := range slices.Chunk(p.seats[seat].member.Partitions, p.script.PartitionsEach) {
		p.log.append(entry{first: held[0], last: held[len(held)-1] + 1, value: offset}, p.start.Add(p.now))

		home := &p.seats[int(held[0])/p.script.PartitionsEach]
		home.commits = append(home.commits, trace.Commit{At: p.now, Offset: offset})
	}
}

func (p *bigPlay) rebalance() {
	p.announceMembers()

	if p.group.KIP848 {
		p.show(trace.Reconciling)
		p.workUntil(p.now + bigRebalance)
	} else { // each member commits before it joins again
		p.show(trace.PreparingRebalance)
		p.commitInTurns(bigRebalance, p.now+bigRebalance)
	}

	p.now += time.Millisecond // so that the commits fall into the old generation
	p.finishRebalance()
}

// announceMembers takes note of those who have come and gone, and sets the targets.
func (p *bigPlay) announceMembers() {
	for i := range p.seats {
		member := &p.seats[i].member
		isMember := p.seats[i].state != vacant
		wasMember := member.Target != nil

		switch {
		case isMember && !wasMember:
			p.bumpEpoch(trace.MemberMetadata, member)
		case wasMember && !isMember:
			p.bumpEpoch(trace.MemberTombstones, member)
			*member = trace.Member{ID: member.ID, ClientID: member.ClientID, Host: member.Host}
		}
	}

	for i := range p.seats {
		member := &p.seats[i].member
		if target := p.findTarget(i); !slices.Equal(target, member.Target) {
			member.Target = target
			p.writeUnderKIP848(trace.Record{Kind: trace.MemberTarget, Member: new(*member)})
		}
	}

	p.writeUnderKIP848(trace.Record{Kind: trace.TargetEpoch, Epoch: p.epoch})
	p.flushRecords()
}

func (p *bigPlay) findTarget(seat int) []int32 {
	own, next := p.seats[seat], p.seats[(seat+1)%len(p.seats)]

	switch {
	case own.state == vacant:
		return nil
	case next.state == vacant:
		return slices.Concat(own.partitions, next.partitions)
	}
	return own.partitions
}

func (p *bigPlay) bumpEpoch(change trace.RecordKind, member *trace.Member) {
	if p.group.KIP848 {
		p.epoch++
		p.writeUnderKIP848(trace.Record{Kind: change, Member: new(*member)})
		p.writeUnderKIP848(trace.Record{Kind: trace.GroupEpoch, Epoch: p.epoch})
	}
}

func (p *bigPlay) finishRebalance() {
	if !p.group.KIP848 {
		p.epoch++
	}

	for i := range p.seats {
		if member := &p.seats[i].member; p.seats[i].state != vacant {
			member.Partitions = member.Target
			member.PreviousEpoch = member.Epoch
			member.Epoch = p.epoch
			p.writeUnderKIP848(trace.Record{Kind: trace.MemberAssignment, Member: new(*member)})
		}
	}

	view := p.show(trace.Stable)
	if !p.group.KIP848 {
		p.group.Records = append(p.group.Records, trace.Record{Kind: trace.GroupMetadata, View: view})
	}
	p.flushRecords()
}

// show sets what the admin API says from now on.
func (p *bigPlay) show(state trace.State) *trace.View {
	view := trace.View{At: p.now, JoinedAt: p.now, State: state, Epoch: p.epoch, TargetEpoch: p.epoch}
	for _, seat := range p.seats {
		if seat.state != vacant {
			view.Members = append(view.Members, seat.member)
		}
	}
	view.Leader = view.Members[0].ID

	p.group.Views = append(p.group.Views, view)
	return &view
}

func (p *bigPlay) writeUnderKIP848(r trace.Record) {
	if p.group.KIP848 {
		p.group.Records = append(p.group.Records, r)
	}
}

func (p *bigPlay) flushRecords() {
	for _, encoded := range encodeRecords(&p.group, p.start) {
		p.log.appendMembership(encoded.key, encoded.value, p.start.Add(p.now))
	}
	p.group.Records = nil
}
