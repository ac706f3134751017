package playbooks

import (
	"cmp"
	"fmt"
	"math"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/cacheslots"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/sizing"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// The typed facts of the playbooks on the fetch session cache.

const (
	// slotsMultiple makes the advice round. Slots are cheap, and too few cost another rolling restart.
	slotsMultiple = 1000
	// explainedShare is how much of a full cache the counted clients must need. Below it, some weren't counted.
	explainedShare = 0.8
)

// The values of cache_state and burst_stage, which name branches.
const (
	cacheTooSmall    = "too-small"
	cacheOneWave     = "one-wave"
	cacheLeadersLeft = "leaders-left"
	cacheCalm        = "over"

	burstAhead   = "ahead"
	burstRunning = "running"
	burstOver    = "over"
)

func listCacheFacts() []typedFact {
	full := []diagnose.Class{diagnose.CacheThrash, diagnose.CacheSaturated, diagnose.CacheNearLimit}
	enlarged := append([]diagnose.Class{diagnose.FollowerChurn, diagnose.DeadSessionTurnover, diagnose.SessionsDisabled}, full...)

	return []typedFact{
		{
			name: "burst_stage", words: []string{burstAhead, burstRunning, burstOver},
			meaning: "How far the errors after a broker's restart have come.",
			classes: []diagnose.Class{diagnose.RestartBurst},
			derive:  deriveBurstStage,
		},
		{
			name: "cache_state", words: []string{cacheTooSmall, cacheOneWave, cacheLeadersLeft, cacheCalm},
			meaning: "Whether the cache needs more slots now, or why that can wait.",
			classes: []diagnose.Class{diagnose.CacheThrash},
			derive:  deriveCacheState,
		},
		{
			name: "broker_older_than_2_5", words: []string{"yes"},
			meaning: "A log names a version of Kafka that evicts sessions in use by mistake.",
			classes: []diagnose.Class{diagnose.CacheThrash},
			derive: func(facts values, _ diagnose.Diagnosis) (value, bool) {
				_, isNamed := facts["broker_version"]
				return yesOrNo(true), isNamed
			},
		},
		{
			name: "groups_fill_cache", words: yesAndNo,
			meaning: "Whether the consumers in groups and the replica fetchers need at least 80 % of the slots.",
			classes: full,
			derive: func(facts values, _ diagnose.Diagnosis) (value, bool) {
				demand, isCounted := deriveDemand(facts)
				return yesOrNo(demand.Number >= explainedShare*facts["capacity"].Number), isCounted
			},
		},
		{
			name: "slots_needed", unit: diagnose.UnitCount,
			meaning: "The slots to set, rounded up to a thousand. It is missing where the broker has enough.",
			classes: enlarged,
			derive: func(facts values, diagnosis diagnose.Diagnosis) (value, bool) {
				plan := planSlots(facts, diagnosis)

				needed := number(diagnose.UnitCount, plan.roundUp())
				needed.Calculation = plan.describeCalculation(facts)

				return needed, plan.enlargesCache(facts)
			},
		},
		{
			name: "cache_room", words: []string{"little", "unknown"},
			meaning: "Whether the counted clients leave little room, or the count doesn't explain the full cache.",
			classes: []diagnose.Class{diagnose.CacheNearLimit},
			derive: func(facts values, _ diagnose.Diagnosis) (value, bool) {
				return chooseText(facts.has("slots_needed"), "little", "unknown"), true
			},
		},
		{
			name: "slots_needed_by", unit: diagnose.UnitText,
			meaning: "A sentence on what slots_needed rests on.",
			classes: enlarged,
			derive: func(facts values, diagnosis diagnose.Diagnosis) (value, bool) {
				plan := planSlots(facts, diagnosis)
				return literal(plan.reason), plan.enlargesCache(facts)
			},
		},
	}
}

func deriveBurstStage(facts values, _ diagnose.Diagnosis) (value, bool) {
	switch {
	case facts["leadership_back"].Text == "no":
		return literal(burstAhead), true
	case facts["over"].Text == "yes":
		return literal(burstOver), true
	default:
		return literal(burstRunning), true
	}
}

func deriveCacheState(facts values, diagnosis diagnose.Diagnosis) (value, bool) {
	_, isOver := facts["over"]
	_, haveLeadersLeft := facts["leaders_left"]
	_, isCountedTooSmall := facts["too_small"]

	switch {
	case isOver:
		return literal(cacheCalm), true
	case haveLeadersLeft:
		return literal(cacheLeadersLeft), true
	case diagnosis.Primary().Confidence == diagnose.Provisional && !isCountedTooSmall:
		return literal(cacheOneWave), true
	default:
		return literal(cacheTooSmall), true
	}
}

// slotsPlan is a size for a broker's cache. It is zero where nothing justifies one.
type slotsPlan struct {
	wanted float64
	// reason is a sentence for the card, and sum the arithmetic that leads to wanted.
	reason, sum string
}

// planSlots sizes the cache by the best count of its clients that the leading finding has.
func planSlots(facts values, diagnosis diagnose.Diagnosis) slotsPlan {
	finding := diagnosis.Primary()
	_, hasDemand := facts["demand_consumers"]
	_, hasArrivals := facts["new_connections_per_second"]

	switch {
	case finding.Class == diagnose.DeadSessionTurnover && (!hasDemand || !hasArrivals):
		return planSlotsByEvictions(facts)
	case hasDemand && facts["groups_fill_cache"].Text != "no":
		consumers := max(facts["demand_consumers"].Number, countMostConsumers(diagnosis))
		return planSlotsForClients(facts, consumers, "consumer", facts["demand_followers"].Number)
	case finding.Class == diagnose.SessionsDisabled:
		return slotsPlan{wanted: sizing.DefaultSlots, reason: "That is Kafka's default.", sum: "Kafka's default"}
	case finding.Class == diagnose.CacheThrash, finding.Class == diagnose.CacheSaturated:
		return planSlotsWithoutGroups(facts, finding)
	default:
		return slotsPlan{}
	}
}

// countMostConsumers returns the consumers of the busiest broker that lacks slots. One size is advised for all brokers,
// and a card may be led by another.
func countMostConsumers(diagnosis diagnose.Diagnosis) (most float64) {
	for _, finding := range diagnosis.Findings {
		if cacheslots.AreTooFew(finding) {
			consumers, _ := finding.Fact("demand_consumers")
			most = max(most, consumers.Number)
		}
	}

	return most
}

// planSlotsWithoutGroups is for a cache that overflows although the groups don't show why.
func planSlotsWithoutGroups(facts values, finding diagnose.Finding) slotsPlan {
	connections, hasConnections := facts["connections"]
	slots, hasSlots := facts["slots"]

	switch {
	case hasConnections: // an upper bound, since a client holds at most one session on a broker
		return planSlotsForClients(facts, connections.Number, "client connection", 0)
	case finding.Class == diagnose.CacheSaturated && finding.Basis != diagnose.BasisLogs:
		return slotsPlan{} // stale sessions fill a cache of any size
	case hasSlots:
		plan := planSlotsForClients(facts, slots.Number, "slot", 0)
		plan.reason = "That is a first try: I couldn't count all clients."
		return plan
	default:
		return slotsPlan{
			wanted: sizing.PlatformSlots,
			reason: "That is a first try. If yours is that high already, double it.",
			sum:    "a guess of ten times Kafka's default",
		}
	}
}

func planSlotsForClients(facts values, clients float64, noun string, followers float64) slotsPlan {
	counted := say.Plural(int64(clients), noun, noun+"s")
	sessions := sizing.Sessions(clients, followers, sizing.DeploySurge)

	sum := fmt.Sprintf("%s × %s for deploys", counted, richtext.FormatNumber(1+sizing.DeploySurge))
	if followers > 0 {
		sum += " + 2 × " + Count(int(followers), "follower")
	}

	sum += fmt.Sprintf(" = %s; × %s as the %d shards fill unevenly = %s",
		richtext.FormatNumber(sessions), richtext.FormatNumber(sizing.SkewFor(sessions)), sizing.Shards, richtext.FormatNumber(sizing.Want(sessions)))

	arrivals, hasArrivals := facts["new_connections_per_second"]
	switch {
	case !hasArrivals:
		sum += "; short-lived clients aren't counted"
	case arrivals.Number > 0:
		sum += fmt.Sprintf("; + %d s × %s new connections a second", sizing.DeadSeconds, richtext.FormatNumber(arrivals.Number))
	}

	return slotsPlan{
		wanted: sizing.SlotsWanted(sessions, arrivals.Number),
		reason: "That is enough for " + counted + ".",
		sum:    sum,
	}
}

// planSlotsByEvictions adds room for short-lived clients. The evictions show only those that got a session.
func planSlotsByEvictions(facts values) slotsPlan {
	window := facts["window_seconds"].Number
	if window <= 0 {
		return slotsPlan{}
	}

	slots := facts["slots"].Number
	arrivals := facts["evictions"].Number / window

	return slotsPlan{
		wanted: sizing.Slots(slots + sizing.ArrivalSlots(arrivals)),
		reason: "That is a first try: I can't count the refused clients.",
		sum:    fmt.Sprintf("%s slots + %d s × %s evictions a second", richtext.FormatNumber(slots), sizing.DeadSeconds, richtext.FormatNumber(arrivals)),
	}
}

func (p slotsPlan) enlargesCache(facts values) bool {
	return min(p.wanted, p.roundUp()) > facts["slots"].Number
}

func (p slotsPlan) roundUp() float64 {
	const most = sizing.MaxSlots / slotsMultiple * slotsMultiple

	return min(most, math.Ceil(p.wanted/slotsMultiple)*slotsMultiple)
}

func (p slotsPlan) describeCalculation(facts values) string {
	partitions := math.Ceil(cmp.Or(facts["partitions_per_session"].Number, sizing.PartitionsAssumed))
	heap := sizing.CacheBytes(p.roundUp(), partitions)

	return fmt.Sprintf("%s; rounded up to a thousand → %s; about %s of heap per broker at %s a session",
		p.sum, richtext.FormatNumber(p.roundUp()), say.Bytes(heap), Count(int(partitions), "partition"))
}
