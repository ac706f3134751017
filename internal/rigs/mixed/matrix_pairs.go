package mixed

import (
	"slices"
	"strings"
)

// Behaviour is the fault that a pair of the matrix gets.
type Behaviour string

const (
	slowBatch         Behaviour = "slow-batch"         // a burst of records, each of which takes about a second
	slowRecord        Behaviour = "slow-record"        // one record takes longer than the timer
	retries           Behaviour = "retries"            // one record fails, and is retried with a back-off
	hangsForGood      Behaviour = "hang"               // one record never ends
	blockedLoop       Behaviour = "blocked-loop"       // a handler blocks the event loop, where the heartbeats run
	frozen            Behaviour = "frozen"             // SIGSTOP for longer than the session
	frozenLong        Behaviour = "frozen-long"        // SIGSTOP for longer than the poll interval, too
	slowLink          Behaviour = "slow-link"          // each request to the coordinator takes longer than the session
	frozenCoordinator Behaviour = "frozen-coordinator" // its broker gets SIGSTOP, and another takes over
	crashRestart      Behaviour = "crash-restart"      // SIGKILL, and a restart within the session
	crashBackOff      Behaviour = "crash-back-off"     // SIGKILL, and a restart after the session
	crashForGood      Behaviour = "crash-for-good"     // SIGKILL
	outOfMemory       Behaviour = "out-of-memory"      // it dies of an OutOfMemoryError, and is restarted after the session
	slowRestart       Behaviour = "slow-restart"       // a clean close, and a start on another host after the session
	lateInHandler     Behaviour = "late-in-handler"    // a member joins while another is busy with a record
	lateInCallback    Behaviour = "late-in-callback"   // a member joins, and another's revoke callback is slow
	leaderStalls      Behaviour = "leader-stalls"      // the assignor takes longer than the session
	followerStalls    Behaviour = "follower-stalls"    // a follower's SyncGroup is held back for longer than the session
)

// Style is how an application departs from its library's usual loop and default commits.
type Style string

const (
	usualLoop      Style = "usual"
	commitBatch    Style = "commit-batch"    // synchronously, at the end of each batch
	commitRecord   Style = "commit-record"   // synchronously, after each record
	storeOffsets   Style = "store-offsets"   // librdkafka's timer commits what the loop has stored
	eachBatch      Style = "each-batch"      // kafkajs, without calls of heartbeat()
	backOff        Style = "back-off"        // Spring's DefaultErrorHandler with a FixedBackOff
	ownAssignor    Style = "own-assignor"    // one that can be slow
	blockRebalance Style = "block-rebalance" // franz-go's BlockRebalanceOnPoll
	generations    Style = "generations"     // kafka-go's ConsumerGroup in the place of its Reader
	idleBroker     Style = "idle-broker"     // kafkajs sends heartbeats after each empty fetch from a broker
)

// Membership is empty for a dynamic member of a classic group.
type Membership string

const (
	static Membership = "static"
	kip848 Membership = "848"
)

// Reason is why a timer ran out.
type Reason string

const (
	byCrash          Reason = "crash"
	byRestart        Reason = "restart"
	byFreeze         Reason = "freeze"
	byBlockedHandler Reason = "blocked handler"
	byNetwork        Reason = "network"
	byCoordinator    Reason = "coordinator"
	bySlowProcessing Reason = "slow processing"
)

// PairKind is a library with a behaviour, and the right answer for it. No seed changes it.
type PairKind struct {
	Library    Library    `json:"library"`
	Membership Membership `json:"membership,omitempty"`
	Behaviour  Behaviour  `json:"behaviour"`
	Style      Style      `json:"style"`
	// DefaultTimeouts leaves the library's timeouts alone. EveryMember gives all members the fault.
	DefaultTimeouts bool `json:"default_timeouts,omitempty"`
	EveryMember     bool `json:"every_member,omitempty"`

	Trigger Trigger `json:"trigger"`
	Reason  Reason  `json:"reason"`
	// Alike says why Kafka shows the same for another trigger. It is empty where it doesn't.
	Alike string `json:"alike,omitempty"`
}

// Name is that of the pair's folder, and what --forms takes.
func (k PairKind) Name() string {
	words := []string{string(k.Library), string(k.Membership), string(k.Behaviour)}
	if k.Style == idleBroker || (k.Behaviour == slowBatch && k.Style != usualLoop) {
		words = append(words, string(k.Style))
	}
	return strings.Join(slices.DeleteFunc(words, func(word string) bool { return word == "" }), "-")
}

const (
	alikeSilentLeave = "it sends no leave, and commits until the limit: a freeze at that moment leaves the same records"
	alikeOneLimit    = "max.poll.interval.ms is also its rebalance timeout, and both run out within a heartbeat"
	alikeOneTimeout  = "its rebalance timeout is its session timeout, and both start with the rebalance"
	alikeFollower    = "the others complete the rebalance: a follower that freezes just after it leaves the same records"
)

func listPairs() []PairKind {
	all := slices.Concat(listProcessingPairs(), listSilentPairs(), listRebalancePairs())
	for i := range all {
		if all[i].Style == "" {
			all[i].Style = usualLoop
		}
	}
	return all
}

// listAddedPairs are played for their cures, or when they are named. So a seed's matrix stays what it was without them.
func listAddedPairs() []PairKind {
	return []PairKind{
		{Library: java, Behaviour: outOfMemory, Style: usualLoop, Trigger: sessionTimeout, Reason: byCrash},
		{Library: java, Behaviour: slowRestart, Style: usualLoop, Membership: static, Trigger: sessionTimeout, Reason: byRestart},
		{Library: streams, Behaviour: slowRecord, Style: usualLoop, Trigger: pollInterval, Reason: bySlowProcessing},
		{Library: connect, Behaviour: slowBatch, Style: usualLoop, Trigger: pollInterval, Reason: bySlowProcessing},
		{Library: connect, Behaviour: hangsForGood, Style: usualLoop, Trigger: pollInterval, Reason: byBlockedHandler},
	}
}

func listAllPairs() []PairKind { return slices.Concat(listPairs(), listAddedPairs()) }

// endsProcess reports whether the member is lost because its process has ended.
func (k PairKind) endsProcess() bool { return k.Reason == byCrash || k.Reason == byRestart }

func listPairNames(kinds []PairKind) []string {
	var names []string
	for _, kind := range kinds {
		names = append(names, kind.Name())
	}
	return names
}

func withTruth(trigger Trigger, reason Reason, kinds []PairKind) []PairKind {
	for i := range kinds {
		kinds[i].Trigger = trigger
		kinds[i].Reason = reason
	}
	return kinds
}

// listProcessingPairs differ in what a library does while its application is busy.
func listProcessingPairs() []PairKind {
	return slices.Concat(
		withTruth(pollInterval, bySlowProcessing, []PairKind{
			{Library: java, Behaviour: slowBatch, Style: commitBatch, DefaultTimeouts: true},
			{Library: java, Behaviour: slowBatch, Style: commitBatch, Membership: kip848},
			{Library: java, Behaviour: slowBatch, Membership: static},
			{Library: spring, Behaviour: slowBatch, EveryMember: true},
			{Library: java, Behaviour: slowBatch, Style: commitRecord},
			{Library: kafkaPython, Behaviour: slowBatch, Style: commitRecord},
			{Library: librdkafka, Behaviour: slowBatch, Style: storeOffsets, DefaultTimeouts: true, EveryMember: true},
			{Library: librdkafka, Behaviour: slowBatch, Style: storeOffsets, Membership: kip848, Alike: alikeSilentLeave},
			{Library: aiokafka, Behaviour: slowBatch},
			{Library: kafkaPython, Behaviour: slowRecord},
			{Library: librdkafka, Behaviour: slowRecord, Membership: static},
			{Library: spring, Behaviour: retries, Style: backOff},
			{Library: librdkafka, Behaviour: retries},
		}),
		withTruth(pollInterval, byBlockedHandler, []PairKind{
			{Library: java, Behaviour: hangsForGood},
		}),
		withTruth(sessionTimeout, byBlockedHandler, []PairKind{
			{Library: kafkajs, Behaviour: slowBatch, Style: eachBatch},
			{Library: kafkajs, Behaviour: slowRecord, DefaultTimeouts: true},
			{Library: kafkajs, Behaviour: hangsForGood},
			{Library: kafkajs, Behaviour: blockedLoop},
			{Library: aiokafka, Behaviour: blockedLoop, DefaultTimeouts: true},
		}),
		withTruth(noEviction, bySlowProcessing, []PairKind{
			{Library: franz, Behaviour: slowBatch},
			{Library: kafkaGo, Behaviour: slowBatch},
		}),
		withTruth(noEviction, byBlockedHandler, []PairKind{
			{Library: sarama, Behaviour: hangsForGood},
			{Library: kafkajs, Behaviour: hangsForGood, Style: idleBroker},
		}),
	)
}

// listSilentPairs have heartbeats that stop, or don't arrive, whatever the application does.
func listSilentPairs() []PairKind {
	return slices.Concat(
		withTruth(sessionTimeout, byFreeze, []PairKind{
			{Library: java, Behaviour: frozenLong},
			{Library: spring, Behaviour: frozen, Membership: static},
			{Library: librdkafka, Behaviour: frozen, Membership: kip848},
			{Library: sarama, Behaviour: frozen},
			{Library: kafkaPython, Behaviour: frozen},
		}),
		withTruth(sessionTimeout, byNetwork, []PairKind{
			{Library: java, Behaviour: slowLink, Membership: kip848},
			{Library: librdkafka, Behaviour: slowLink},
			{Library: franz, Behaviour: slowLink},
		}),
		withTruth(sessionTimeout, byCoordinator, []PairKind{
			{Library: librdkafka, Behaviour: frozenCoordinator},
			{Library: kafkaGo, Behaviour: frozenCoordinator},
		}),
		withTruth(noEviction, byCoordinator, []PairKind{
			{Library: java, Behaviour: frozenCoordinator},
		}),
		withTruth(sessionTimeout, byCrash, []PairKind{
			{Library: java, Behaviour: crashRestart},
			{Library: kafkaGo, Behaviour: crashBackOff},
			{Library: librdkafka, Behaviour: crashForGood},
		}),
	)
}

func listRebalancePairs() []PairKind {
	return slices.Concat(
		withTruth(rebalanceTimeout, bySlowProcessing, []PairKind{
			{Library: sarama, Behaviour: lateInHandler},
			{Library: franz, Behaviour: lateInHandler, Style: blockRebalance},
			{Library: kafkaGo, Behaviour: lateInHandler, Style: generations},
			{Library: java, Behaviour: lateInCallback, Alike: alikeOneLimit},
			{Library: java, Behaviour: lateInCallback, Membership: kip848, Alike: alikeOneLimit},
			{Library: aiokafka, Behaviour: lateInCallback, Alike: alikeOneTimeout},
		}),
		withTruth(joinSync, bySlowProcessing, []PairKind{
			{Library: java, Behaviour: leaderStalls, Style: ownAssignor},
			{Library: kafkaPython, Behaviour: leaderStalls, Style: ownAssignor},
			{Library: kafkajs, Behaviour: leaderStalls, Style: ownAssignor},
		}),
		withTruth(joinSync, byNetwork, []PairKind{
			{Library: franz, Behaviour: followerStalls, Alike: alikeFollower},
			{Library: librdkafka, Behaviour: followerStalls, Alike: alikeFollower},
		}),
	)
}
