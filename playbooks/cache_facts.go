package playbooks

import (
	"cmp"
	"fmt"
	"math"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The typed facts of the playbooks on the fetch session cache.

// explainedShare is how much of a full cache the counted clients must need. Below it, some weren't counted.
const explainedShare = 0.8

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
			meaning: "The slots to set: 10,000, or twice the known clients if that is more. It is missing where the broker has enough.",
			classes: enlarged,
			derive:  deriveSlotsNeeded,
		},
		{
			name: "cache_room", words: []string{"little", "unknown"},
			meaning: "Whether the counted clients leave little room, or the count doesn't explain the full cache.",
			classes: []diagnose.Class{diagnose.CacheNearLimit},
			derive: func(facts values, _ diagnose.Diagnosis) (value, bool) {
				isCounted := facts["overflow_visible"].Text == "yes" || facts.has("too_small")
				return chooseText(isCounted && facts.has("slots_needed"), "little", "unknown"), true
			},
		},
		{
			name: "slots_needed_by", unit: diagnose.UnitText,
			meaning: "A sentence on what slots_needed costs.",
			classes: enlarged,
			derive:  deriveSlotsCost,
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

// deriveSlotsNeeded returns one size for all brokers. It reports false where nothing calls for more than the leading
// finding's broker has.
func deriveSlotsNeeded(facts values, diagnosis diagnose.Diagnosis) (value, bool) {
	clients := countLeastClients(diagnosis.Primary())
	for _, finding := range diagnosis.Findings {
		if diagnose.NeedsMoreCacheSlots(finding) {
			clients = max(clients, countLeastClients(finding))
		}
	}

	slots := cmp.Or(facts["slots"].Number, facts["capacity"].Number)
	needed := number(diagnose.UnitCount, kafkaconfig.AdviseSlots(clients))

	reason := "room for clients outside groups, which can't be counted"
	if needed.Number > kafkaconfig.AdvisedSlots {
		reason = "2 × at least " + richtext.Count(int(clients), "client") + ", rounded up to a thousand"
	}

	needed.Calculation = fmt.Sprintf("%s → %s; about %s of heap per broker at %s a session", reason,
		richtext.FormatNumber(needed.Number), describeCacheHeap(facts, needed.Number), richtext.Count(countCachedPartitions(facts), "partition"))

	isLargeEnough := slots >= kafkaconfig.AdvisedSlots && clients < explainedShare*slots
	if diagnosis.Primary().Class == diagnose.FollowerChurn {
		// Followers that keep reconnecting fill a cache of any size, so only the count can call for more.
		isLargeEnough = slots >= max(kafkaconfig.DefaultSlots, 2*clients)
	}

	return needed, !isLargeEnough && needed.Number > slots
}

// countLeastClients returns how many clients are known to need a session on a finding's broker. If a cache of the
// advised size was measured to overflow, that is all of its slots.
func countLeastClients(finding diagnose.Finding) float64 {
	consumers, _ := finding.Fact("demand_consumers")
	followers, _ := finding.Fact("demand_followers")
	counted := consumers.Number + followers.Number

	slots, isRead := finding.Fact("slots")
	if !isRead {
		slots, _ = finding.Fact("capacity")
	}

	refused, _ := finding.Fact("refused")
	overflows := diagnose.NeedsMoreCacheSlots(finding) || refused.Text == "yes"

	if overflows && slots.Number >= kafkaconfig.AdvisedSlots {
		return max(counted, slots.Number)
	}

	return counted
}

func deriveSlotsCost(facts values, _ diagnose.Diagnosis) (value, bool) {
	needed, isNeeded := facts["slots_needed"]

	cost := "That takes about " + describeCacheHeap(facts, needed.Number) + " of heap."
	if !facts.has("slots") {
		cost = "Keep a higher value. " + cost
	}

	return literal(cost), isNeeded
}

// describeCacheHeap words the heap that so many slots take once all are in use.
func describeCacheHeap(facts values, slots float64) string {
	const megabyte = 1e6

	heap := kafkaconfig.CacheBytes(slots, float64(countCachedPartitions(facts)))
	return say.Bytes(math.Round(heap/megabyte) * megabyte)
}

func countCachedPartitions(facts values) int {
	return int(math.Ceil(cmp.Or(facts["partitions_per_session"].Number, kafkaconfig.PartitionsAssumed)))
}

// deriveDemand returns how many consumers and followers need a session.
func deriveDemand(v values) (value, bool) {
	consumers, ok := v["demand_consumers"]
	return number(diagnose.UnitCount, consumers.Number+v["demand_followers"].Number), ok
}
