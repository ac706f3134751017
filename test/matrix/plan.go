package matrix

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// The times of the play whose figures are published.
const (
	DefaultWarmUp Seconds = 2 * 60
	DefaultLength Seconds = 19 * 60
)

// Plan is what to play. [Plan.Draw] adds the pairs.
type Plan struct {
	Seed           uint64
	WarmUp, Length Seconds
	// Cure makes it a plan for [PlayCures].
	Cure bool
	// PasteLog gives the bot the client's log before a card is followed.
	PasteLog bool

	Pairs []Pair
}

// Pair is one group of the matrix, with the timings that the seed drew.
type Pair struct {
	PairKind
	Group      string `json:"group"`
	ClientID   string `json:"client_id,omitempty"` // empty is the library's default
	Members    int    `json:"members"`
	Partitions int    `json:"partitions"`

	Session Seconds `json:"session"`
	// Limit is the poll interval, or the rebalance timeout of a library without a poll timer.
	Limit    Seconds `json:"limit"`
	RecordMS int     `json:"record_ms,omitempty"` // of a slow batch

	// Episodes are the moments of the fault, and each lasts for Lasts.
	Episodes []Seconds `json:"episodes"`
	Lasts    Seconds   `json:"lasts"`
	CheckAt  Seconds   `json:"look_at"`

	// Mechanism is set in a plan of cures.
	Mechanism Mechanism `json:"mechanism,omitempty"`

	// Failure says what the lab couldn't do. It is set by the play.
	Failure string `json:"failure,omitempty"`
}

func (p Pair) topic() string { return p.Group + ".in" }

const (
	// A person looks this long after the second eviction, or after the only one. Evictions may be 15 s off their plan.
	soonestCheck, latestCheck Seconds = 45, 105
	// failOver is how long the controller takes to replace a frozen broker.
	failOver Seconds = 12
	// freezePhase ends the play. A frozen broker shows in every group's evidence, so all other looks come before it.
	freezePhase Seconds = 200
)

// Draw adds the wanted pairs, with timings from the seed. Without names it adds the usual ones.
func (p *Plan) Draw(wanted []string) error {
	known := listPairNames(listAllPairs())
	for _, name := range wanted {
		if !slices.Contains(known, name) {
			return fmt.Errorf("there is no pair %q; there are: %s", name, strings.Join(known, ", "))
		}
	}

	switch {
	case len(wanted) > 0:
	case p.Cure:
		wanted = listPairNames(slices.DeleteFunc(listAllPairs(), PairKind.hasNoCureToTry))
	default:
		wanted = listPairNames(listPairs())
	}

	r := rand.New(rand.NewPCG(p.Seed, 0))
	if err := p.drawPairs(r, listPairs(), 1, wanted); err != nil {
		return err
	}
	if err := p.drawPairs(r, listAddedPairs(), 1+len(listPairs()), wanted); err != nil {
		return err
	}

	if p.Cure {
		return p.planCures()
	}
	return nil
}

// drawPairs draws all pairs before it drops those that aren't wanted, so that a pair's timings depend on the seed only.
func (p *Plan) drawPairs(r *rand.Rand, kinds []PairKind, firstNumber int, wanted []string) error {
	numbers := r.Perm(len(kinds))
	customIDs := r.Perm(len(kinds))
	freezeLasts := Between(r, 60, 85)

	for i, kind := range kinds {
		service := Pick(r, Services...)
		pair := Pair{PairKind: kind, Group: fmt.Sprintf("%s-%03d", service, firstNumber+numbers[i])}
		if kind.Library == Connect { // Connect names both the group and the clients
			pair.Group = ConnectPrefix + pair.Group
		} else if customIDs[i]%2 == 0 {
			pair.ClientID = service + Pick(r, "-worker", "-service", "-app")
		}

		pair.drawSize(r)
		pair.drawTimeouts(r)
		pair.drawLength(r)

		fits := true
		if kind.Behaviour == frozenCoordinator {
			pair.Lasts = freezeLasts
			pair.Episodes = []Seconds{p.Length - freezePhase}
			pair.CheckAt = pair.Episodes[0] + pair.timeToEviction() + Between(r, soonestCheck, latestCheck)
		} else {
			fits = pair.drawMoments(r, p.WarmUp, p.Length-freezePhase-10)
		}

		if !slices.Contains(wanted, kind.Name()) {
			continue
		}
		if !fits {
			return fmt.Errorf("length %s is too short for %s: allow more time, or pick other pairs with --pairs",
				p.Length.Duration(), kind.Name())
		}
		p.Pairs = append(p.Pairs, pair)
	}
	return nil
}

// startsRebalance reports whether each episode adds a member for its length.
func (k PairKind) startsRebalance() bool {
	return k.Trigger == RebalanceTimeout || k.Trigger == JoinSync
}

// leavesSilently reports whether a member only ends its heartbeats when its poll interval runs out.
func (k PairKind) leavesSilently() bool {
	return k.Membership == static || (k.Membership == kip848 && k.Library == Librdkafka)
}

// needsEveryBroker reports whether the heartbeats only stop when each broker has records for the member.
func (k PairKind) needsEveryBroker() bool {
	return k.Library == KafkaJS && k.Style != idleBroker
}

func (k PairKind) happensOnce() bool {
	return slices.Contains([]Behaviour{hangsForGood, crashForGood, frozenCoordinator}, k.Behaviour)
}

func (p *Pair) drawSize(r *rand.Rand) {
	p.Members = Pick(r, 1, 2, 2, 3)
	p.Partitions = Pick(r, 3, 4, 6)

	if p.Library.RunsOnJVM() {
		p.Members = min(p.Members, 2) // spares the machine
	}
	if p.happensOnce() || p.EveryMember {
		p.Members = max(p.Members, 2)
	}
	if p.needsEveryBroker() {
		p.Members = min(p.Members, 2)
		p.Partitions = 3 * p.Members
	}
	if p.startsRebalance() { // each member has to give up a partition for the new one
		p.Members = 2
		p.Partitions = 6
	}
	if p.Behaviour == slowRestart || p.Behaviour == outOfMemory {
		p.Members = 2
	}
	if p.Library == Connect {
		p.Members = 1 // a worker, with sinkTasks
	}
}

// sinkTasks is tasks.max in Sink.java.
const sinkTasks = 2

func (p *Pair) drawTimeouts(r *rand.Rand) {
	p.Session = Between(r, 15, 30)
	if p.Membership == kip848 {
		p.Session = DefaultSession
	}
	p.Limit = p.Session + Between(r, 35, 55)

	isLate := p.Trigger == RebalanceTimeout
	switch {
	case p.DefaultTimeouts:
		p.Session = map[Library]Seconds{Java: DefaultSession, Librdkafka: DefaultSession, KafkaJS: 30, Aiokafka: 10}[p.Library]
		p.Limit = 300
		if p.Library == KafkaJS {
			p.Limit = 60
		}
	case p.Library == Sarama && isLate: // the others abandon a JoinGroup after 30 s
		p.Session = Between(r, 12, 16)
		p.Limit = Between(r, 22, 27)
	case p.Library == KafkaGo && isLate: // its heartbeats end with the generation, so the shorter timer evicts
		p.Session = Between(r, 32, 44)
		p.Limit = Between(r, 15, 21)
	}
}

// timeToEviction is counted from the start of an episode. Without an eviction, it is when Java's would have come.
func (p Pair) timeToEviction() Seconds {
	switch {
	case p.Behaviour == frozenCoordinator:
		return failOver + p.Session
	case p.Trigger == PollInterval && p.leavesSilently():
		return p.Limit + p.Session
	case p.Trigger == RebalanceTimeout && p.Library == Aiokafka:
		return p.Session
	case p.Trigger == SessionTimeout, p.Trigger == JoinSync:
		return p.Session
	}
	return p.Limit
}

func (p *Pair) drawLength(r *rand.Rand) {
	overrun := Between(r, 14, 28)
	p.Lasts = p.timeToEviction() + overrun
	if p.Behaviour == frozenLong {
		p.Lasts = p.Limit + overrun
	}
	if p.Behaviour == slowBatch {
		p.RecordMS = 800 + r.IntN(700)
	}
}

// drawMoments reports whether the check fits in before the end.
func (p *Pair) drawMoments(r *rand.Rand, begin, end Seconds) bool {
	offsets := []Seconds{0}
	if !p.happensOnce() {
		for range Pick(r, 1, 2) {
			offsets = append(offsets, offsets[len(offsets)-1]+p.Lasts+Between(r, 45, 75))
		}
	}

	checkAfter := offsets[min(1, len(offsets)-1)] + p.timeToEviction() + Between(r, soonestCheck, latestCheck)
	if begin+checkAfter > end {
		return false
	}

	first := Between(r, begin, end-checkAfter)
	p.CheckAt = first + checkAfter
	for _, offset := range offsets {
		if first+offset+p.Lasts < end || offset == 0 || first+offset < p.CheckAt {
			p.Episodes = append(p.Episodes, first+offset)
		}
	}
	return true
}
