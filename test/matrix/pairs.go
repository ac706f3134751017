package matrix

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

// Name is that of the pair's folder, and what --pairs takes.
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
		{Library: Java, Behaviour: outOfMemory, Style: usualLoop, Trigger: SessionTimeout, Reason: byCrash},
		{Library: Java, Behaviour: slowRestart, Style: usualLoop, Membership: static, Trigger: SessionTimeout, Reason: byRestart},
		{Library: Streams, Behaviour: slowRecord, Style: usualLoop, Trigger: PollInterval, Reason: bySlowProcessing},
		{Library: Connect, Behaviour: slowBatch, Style: usualLoop, Trigger: PollInterval, Reason: bySlowProcessing},
		{Library: Connect, Behaviour: hangsForGood, Style: usualLoop, Trigger: PollInterval, Reason: byBlockedHandler},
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
		withTruth(PollInterval, bySlowProcessing, []PairKind{
			{Library: Java, Behaviour: slowBatch, Style: commitBatch, DefaultTimeouts: true},
			{Library: Java, Behaviour: slowBatch, Style: commitBatch, Membership: kip848},
			{Library: Java, Behaviour: slowBatch, Membership: static},
			{Library: Spring, Behaviour: slowBatch, EveryMember: true},
			{Library: Java, Behaviour: slowBatch, Style: commitRecord},
			{Library: KafkaPython, Behaviour: slowBatch, Style: commitRecord},
			{Library: Librdkafka, Behaviour: slowBatch, Style: storeOffsets, DefaultTimeouts: true, EveryMember: true},
			{Library: Librdkafka, Behaviour: slowBatch, Style: storeOffsets, Membership: kip848, Alike: alikeSilentLeave},
			{Library: Aiokafka, Behaviour: slowBatch},
			{Library: KafkaPython, Behaviour: slowRecord},
			{Library: Librdkafka, Behaviour: slowRecord, Membership: static},
			{Library: Spring, Behaviour: retries, Style: backOff},
			{Library: Librdkafka, Behaviour: retries},
		}),
		withTruth(PollInterval, byBlockedHandler, []PairKind{
			{Library: Java, Behaviour: hangsForGood},
		}),
		withTruth(SessionTimeout, byBlockedHandler, []PairKind{
			{Library: KafkaJS, Behaviour: slowBatch, Style: eachBatch},
			{Library: KafkaJS, Behaviour: slowRecord, DefaultTimeouts: true},
			{Library: KafkaJS, Behaviour: hangsForGood},
			{Library: KafkaJS, Behaviour: blockedLoop},
			{Library: Aiokafka, Behaviour: blockedLoop, DefaultTimeouts: true},
		}),
		withTruth(NoEviction, bySlowProcessing, []PairKind{
			{Library: Franz, Behaviour: slowBatch},
			{Library: KafkaGo, Behaviour: slowBatch},
		}),
		withTruth(NoEviction, byBlockedHandler, []PairKind{
			{Library: Sarama, Behaviour: hangsForGood},
			{Library: KafkaJS, Behaviour: hangsForGood, Style: idleBroker},
		}),
	)
}

// listSilentPairs have heartbeats that stop, or don't arrive, whatever the application does.
func listSilentPairs() []PairKind {
	return slices.Concat(
		withTruth(SessionTimeout, byFreeze, []PairKind{
			{Library: Java, Behaviour: frozenLong},
			{Library: Spring, Behaviour: frozen, Membership: static},
			{Library: Librdkafka, Behaviour: frozen, Membership: kip848},
			{Library: Sarama, Behaviour: frozen},
			{Library: KafkaPython, Behaviour: frozen},
		}),
		withTruth(SessionTimeout, byNetwork, []PairKind{
			{Library: Java, Behaviour: slowLink, Membership: kip848},
			{Library: Librdkafka, Behaviour: slowLink},
			{Library: Franz, Behaviour: slowLink},
		}),
		withTruth(SessionTimeout, byCoordinator, []PairKind{
			{Library: Librdkafka, Behaviour: frozenCoordinator},
			{Library: KafkaGo, Behaviour: frozenCoordinator},
		}),
		withTruth(NoEviction, byCoordinator, []PairKind{
			{Library: Java, Behaviour: frozenCoordinator},
		}),
		withTruth(SessionTimeout, byCrash, []PairKind{
			{Library: Java, Behaviour: crashRestart},
			{Library: KafkaGo, Behaviour: crashBackOff},
			{Library: Librdkafka, Behaviour: crashForGood},
		}),
	)
}

func listRebalancePairs() []PairKind {
	return slices.Concat(
		withTruth(RebalanceTimeout, bySlowProcessing, []PairKind{
			{Library: Sarama, Behaviour: lateInHandler},
			{Library: Franz, Behaviour: lateInHandler, Style: blockRebalance},
			{Library: KafkaGo, Behaviour: lateInHandler, Style: generations},
			{Library: Java, Behaviour: lateInCallback, Alike: alikeOneLimit},
			{Library: Java, Behaviour: lateInCallback, Membership: kip848, Alike: alikeOneLimit},
			{Library: Aiokafka, Behaviour: lateInCallback, Alike: alikeOneTimeout},
		}),
		withTruth(JoinSync, bySlowProcessing, []PairKind{
			{Library: Java, Behaviour: leaderStalls, Style: ownAssignor},
			{Library: KafkaPython, Behaviour: leaderStalls, Style: ownAssignor},
			{Library: KafkaJS, Behaviour: leaderStalls, Style: ownAssignor},
		}),
		withTruth(JoinSync, byNetwork, []PairKind{
			{Library: Franz, Behaviour: followerStalls, Alike: alikeFollower},
			{Library: Librdkafka, Behaviour: followerStalls, Alike: alikeFollower},
		}),
	)
}
