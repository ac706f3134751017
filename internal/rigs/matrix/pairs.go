package matrix

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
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
	Library    stage.Library `json:"library"`
	Membership Membership    `json:"membership,omitempty"`
	Behaviour  Behaviour     `json:"behaviour"`
	Style      Style         `json:"style"`
	// DefaultTimeouts leaves the library's timeouts alone. EveryMember gives all members the fault.
	DefaultTimeouts bool `json:"default_timeouts,omitempty"`
	EveryMember     bool `json:"every_member,omitempty"`

	Trigger stage.Trigger `json:"trigger"`
	Reason  Reason        `json:"reason"`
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
		{Library: stage.Java, Behaviour: outOfMemory, Style: usualLoop, Trigger: stage.SessionTimeout, Reason: byCrash},
		{Library: stage.Java, Behaviour: slowRestart, Style: usualLoop, Membership: static, Trigger: stage.SessionTimeout, Reason: byRestart},
		{Library: stage.Streams, Behaviour: slowRecord, Style: usualLoop, Trigger: stage.PollInterval, Reason: bySlowProcessing},
		{Library: stage.Connect, Behaviour: slowBatch, Style: usualLoop, Trigger: stage.PollInterval, Reason: bySlowProcessing},
		{Library: stage.Connect, Behaviour: hangsForGood, Style: usualLoop, Trigger: stage.PollInterval, Reason: byBlockedHandler},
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

func withTruth(trigger stage.Trigger, reason Reason, kinds []PairKind) []PairKind {
	for i := range kinds {
		kinds[i].Trigger = trigger
		kinds[i].Reason = reason
	}
	return kinds
}

// listProcessingPairs differ in what a library does while its application is busy.
func listProcessingPairs() []PairKind {
	return slices.Concat(
		withTruth(stage.PollInterval, bySlowProcessing, []PairKind{
			{Library: stage.Java, Behaviour: slowBatch, Style: commitBatch, DefaultTimeouts: true},
			{Library: stage.Java, Behaviour: slowBatch, Style: commitBatch, Membership: kip848},
			{Library: stage.Java, Behaviour: slowBatch, Membership: static},
			{Library: stage.Spring, Behaviour: slowBatch, EveryMember: true},
			{Library: stage.Java, Behaviour: slowBatch, Style: commitRecord},
			{Library: stage.KafkaPython, Behaviour: slowBatch, Style: commitRecord},
			{Library: stage.Librdkafka, Behaviour: slowBatch, Style: storeOffsets, DefaultTimeouts: true, EveryMember: true},
			{Library: stage.Librdkafka, Behaviour: slowBatch, Style: storeOffsets, Membership: kip848, Alike: alikeSilentLeave},
			{Library: stage.Aiokafka, Behaviour: slowBatch},
			{Library: stage.KafkaPython, Behaviour: slowRecord},
			{Library: stage.Librdkafka, Behaviour: slowRecord, Membership: static},
			{Library: stage.Spring, Behaviour: retries, Style: backOff},
			{Library: stage.Librdkafka, Behaviour: retries},
		}),
		withTruth(stage.PollInterval, byBlockedHandler, []PairKind{
			{Library: stage.Java, Behaviour: hangsForGood},
		}),
		withTruth(stage.SessionTimeout, byBlockedHandler, []PairKind{
			{Library: stage.KafkaJS, Behaviour: slowBatch, Style: eachBatch},
			{Library: stage.KafkaJS, Behaviour: slowRecord, DefaultTimeouts: true},
			{Library: stage.KafkaJS, Behaviour: hangsForGood},
			{Library: stage.KafkaJS, Behaviour: blockedLoop},
			{Library: stage.Aiokafka, Behaviour: blockedLoop, DefaultTimeouts: true},
		}),
		withTruth(stage.NoEviction, bySlowProcessing, []PairKind{
			{Library: stage.Franz, Behaviour: slowBatch},
			{Library: stage.KafkaGo, Behaviour: slowBatch},
		}),
		withTruth(stage.NoEviction, byBlockedHandler, []PairKind{
			{Library: stage.Sarama, Behaviour: hangsForGood},
			{Library: stage.KafkaJS, Behaviour: hangsForGood, Style: idleBroker},
		}),
	)
}

// listSilentPairs have heartbeats that stop, or don't arrive, whatever the application does.
func listSilentPairs() []PairKind {
	return slices.Concat(
		withTruth(stage.SessionTimeout, byFreeze, []PairKind{
			{Library: stage.Java, Behaviour: frozenLong},
			{Library: stage.Spring, Behaviour: frozen, Membership: static},
			{Library: stage.Librdkafka, Behaviour: frozen, Membership: kip848},
			{Library: stage.Sarama, Behaviour: frozen},
			{Library: stage.KafkaPython, Behaviour: frozen},
		}),
		withTruth(stage.SessionTimeout, byNetwork, []PairKind{
			{Library: stage.Java, Behaviour: slowLink, Membership: kip848},
			{Library: stage.Librdkafka, Behaviour: slowLink},
			{Library: stage.Franz, Behaviour: slowLink},
		}),
		withTruth(stage.SessionTimeout, byCoordinator, []PairKind{
			{Library: stage.Librdkafka, Behaviour: frozenCoordinator},
			{Library: stage.KafkaGo, Behaviour: frozenCoordinator},
		}),
		withTruth(stage.NoEviction, byCoordinator, []PairKind{
			{Library: stage.Java, Behaviour: frozenCoordinator},
		}),
		withTruth(stage.SessionTimeout, byCrash, []PairKind{
			{Library: stage.Java, Behaviour: crashRestart},
			{Library: stage.KafkaGo, Behaviour: crashBackOff},
			{Library: stage.Librdkafka, Behaviour: crashForGood},
		}),
	)
}

func listRebalancePairs() []PairKind {
	return slices.Concat(
		withTruth(stage.RebalanceTimeout, bySlowProcessing, []PairKind{
			{Library: stage.Sarama, Behaviour: lateInHandler},
			{Library: stage.Franz, Behaviour: lateInHandler, Style: blockRebalance},
			{Library: stage.KafkaGo, Behaviour: lateInHandler, Style: generations},
			{Library: stage.Java, Behaviour: lateInCallback, Alike: alikeOneLimit},
			{Library: stage.Java, Behaviour: lateInCallback, Membership: kip848, Alike: alikeOneLimit},
			{Library: stage.Aiokafka, Behaviour: lateInCallback, Alike: alikeOneTimeout},
		}),
		withTruth(stage.JoinSync, bySlowProcessing, []PairKind{
			{Library: stage.Java, Behaviour: leaderStalls, Style: ownAssignor},
			{Library: stage.KafkaPython, Behaviour: leaderStalls, Style: ownAssignor},
			{Library: stage.KafkaJS, Behaviour: leaderStalls, Style: ownAssignor},
		}),
		withTruth(stage.JoinSync, byNetwork, []PairKind{
			{Library: stage.Franz, Behaviour: followerStalls, Alike: alikeFollower},
			{Library: stage.Librdkafka, Behaviour: followerStalls, Alike: alikeFollower},
		}),
	)
}
