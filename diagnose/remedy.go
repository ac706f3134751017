package diagnose

import (
	"slices"
	"strings"
)

// This file names what people do about an incident, so that a question such as "should I
// restart it?" finds the playbook's step or its Don't.

// RemedyAction is what is done.
type RemedyAction string

// The actions that need no setting.
const (
	RemedyRestartConsumer     RemedyAction = "restart-consumer"
	RemedyRestartGroup        RemedyAction = "restart-group"
	RemedyRestartBroker       RemedyAction = "restart-broker"
	RemedyRestartOtherBrokers RemedyAction = "restart-other-brokers"
	RemedyRestartController   RemedyAction = "restart-controller"
	RemedyRestartProducer     RemedyAction = "restart-producer"
	RemedyRestartTask         RemedyAction = "restart-task"
	RemedyRestartWorker       RemedyAction = "restart-worker"
	RemedyStopConsumers       RemedyAction = "stop-consumers"
	RemedyAddConsumers        RemedyAction = "add-consumers"
	RemedyRemoveConsumers     RemedyAction = "remove-consumers"
	RemedyAddPartitions       RemedyAction = "add-partitions"
	RemedyAddBrokers          RemedyAction = "add-brokers"
	RemedyAddDisk             RemedyAction = "add-disk"
	RemedyAddMemory           RemedyAction = "add-memory"
	RemedyAddCPU              RemedyAction = "add-cpu"
	RemedyAddACL              RemedyAction = "add-acl"
	RemedySkipRecord          RemedyAction = "skip-record"
	RemedyResetOffsets        RemedyAction = "reset-offsets"
	RemedyResetToEarliest     RemedyAction = "reset-to-earliest"
	RemedyResetToLatest       RemedyAction = "reset-to-latest"
	RemedyRollBack            RemedyAction = "roll-back"
	RemedyUpgrade             RemedyAction = "upgrade"
	RemedyMoveLeaders         RemedyAction = "move-leaders"
	RemedyAbortTransaction    RemedyAction = "abort-transaction"
	RemedyCreateTopic         RemedyAction = "create-topic"
	RemedyDeleteTopic         RemedyAction = "delete-topic"
	RemedyDeleteGroup         RemedyAction = "delete-group"
	RemedyDeleteFiles         RemedyAction = "delete-files"
	RemedyDumpThreads         RemedyAction = "dump-threads"
	RemedyWait                RemedyAction = "wait"
)

// The actions on a setting. Change goes either way.
const (
	RemedyRaise  RemedyAction = "raise"
	RemedyLower  RemedyAction = "lower"
	RemedyChange RemedyAction = "change"
)

// AnyTimeout stands for all of a consumer's timeouts in the place of one setting.
const AnyTimeout = "timeouts"

// family groups the actions that people may mean by the same words.
type family int

const (
	alone family = iota
	restartsConsumers
	restartsBrokers
	movesOffsets
	scales
)

// actions has each action without a setting: its words in a sentence, and what it costs whatever the cause.
var actions = map[RemedyAction]struct {
	family      family
	words, cost string
}{
	RemedyRestartConsumer:     {restartsConsumers, "restarting the consumer", restartCost},
	RemedyRestartGroup:        {restartsConsumers, "restarting the consumers", restartCost},
	RemedyRestartTask:         {restartsConsumers, "restarting the task", ""},
	RemedyRestartWorker:       {restartsConsumers, "restarting the worker", ""},
	RemedyRestartBroker:       {restartsBrokers, "restarting the broker", brokerCost},
	RemedyRestartOtherBrokers: {restartsBrokers, "restarting other brokers", brokerCost},
	RemedyRestartController:   {restartsBrokers, "restarting the controller", ""},
	RemedyRestartProducer:     {alone, "restarting the producer", ""},
	RemedyStopConsumers:       {alone, "stopping the consumers", "Lag grows while they are stopped."},
	RemedyAddConsumers:        {scales, "adding consumers", "More consumers help only where all of them work and are too slow, and only up to one per partition."},
	RemedyRemoveConsumers:     {alone, "removing consumers", ""},
	RemedyAddPartitions:       {scales, "adding partitions", "It can't be undone, moves keys to other partitions, and leaves the lag where it is."},
	RemedyAddBrokers:          {alone, "adding brokers", "A new broker takes no load until partitions are reassigned."},
	RemedyAddDisk:             {alone, "adding disk space", ""},
	RemedyAddMemory:           {alone, "adding memory", ""},
	RemedyAddCPU:              {alone, "adding CPU", ""},
	RemedyAddACL:              {alone, "adding an ACL", ""},
	RemedySkipRecord:          {movesOffsets, "skipping records", "The group never processes what is skipped."},
	RemedyResetOffsets:        {movesOffsets, "resetting offsets", "A reset forward skips records, and one backward processes them twice."},
	RemedyResetToEarliest:     {movesOffsets, "rewinding offsets", "The group processes those records twice."},
	RemedyResetToLatest:       {movesOffsets, "resetting to the latest offset", "The group never processes its unread records."},
	RemedyRollBack:            {alone, "rolling back", ""},
	RemedyUpgrade:             {alone, "upgrading", ""},
	RemedyMoveLeaders:         {alone, "moving leaders or partitions", ""},
	RemedyAbortTransaction:    {alone, "aborting the transaction", "It can't be undone."},
	RemedyCreateTopic:         {alone, "creating the topic", ""},
	RemedyDeleteTopic:         {alone, "deleting the topic or its records", "It can't be undone."},
	RemedyDeleteGroup:         {alone, "deleting the group", "That deletes its committed offsets."},
	RemedyDeleteFiles:         {alone, "deleting log files", "It can't be undone."},
	RemedyDumpThreads:         {alone, "taking a thread dump", ""},
	RemedyWait:                {alone, "waiting", ""},
}

const (
	restartCost = "A restart rebalances the group, and what wasn't committed is processed again."
	brokerCost  = "A restart takes partitions offline that have no other in-sync replica."
)

// Remedy is an action, with its setting if it has one.
type Remedy struct {
	Action  RemedyAction
	Setting string
}

// ParseRemedy reads "restart-group" or "raise session.timeout.ms".
func ParseRemedy(name string) (Remedy, bool) {
	verb, setting, _ := strings.Cut(strings.TrimSpace(name), " ")
	r := Remedy{RemedyAction(verb), strings.TrimSpace(setting)}
	if r.Setting == "" {
		_, known := actions[r.Action]
		return r, known
	}
	return r, (r.Action == RemedyRaise || r.Action == RemedyLower || r.Action == RemedyChange) && !strings.Contains(r.Setting, " ")
}

// ListRemedyNames lists the actions that need no setting.
func ListRemedyNames() string {
	var names []string
	for a := range actions {
		names = append(names, string(a))
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// Words names it in a sentence: "adding consumers".
func (r Remedy) Words() string {
	if r.Setting == "" {
		return actions[r.Action].words
	}
	return map[RemedyAction]string{RemedyRaise: "raising ", RemedyLower: "lowering ", RemedyChange: "changing "}[r.Action] + r.Setting
}

// Cost is a sentence on what it does whatever the cause, "" where there is nothing to warn of.
func (r Remedy) Cost() string { return actions[r.Action].cost }

// Includes reports whether somebody who asks about r means other too.
func (r Remedy) Includes(other Remedy) bool {
	if r.Setting != "" {
		return r.sharesSetting(other) && (r.Action == other.Action || r.Action == RemedyChange || other.Action == RemedyChange)
	}
	return r == other || (r.Action == RemedyResetOffsets && (other.Action == RemedyResetToEarliest || other.Action == RemedyResetToLatest))
}

// Resembles reports whether other is worth a mention to somebody who asks about r.
func (r Remedy) Resembles(other Remedy) bool {
	f := actions[r.Action].family
	return r.sharesSetting(other) || (f != alone && f == actions[other.Action].family)
}

// sharesSetting reports whether two remedies change the same setting. [AnyTimeout] stands for either timeout.
func (r Remedy) sharesSetting(other Remedy) bool {
	timeouts := []string{"session.timeout.ms", "max.poll.interval.ms"}

	switch {
	case r.Setting == other.Setting:
		return r.Setting != ""
	case r.Setting == AnyTimeout:
		return slices.Contains(timeouts, other.Setting)
	case other.Setting == AnyTimeout:
		return slices.Contains(timeouts, r.Setting)
	default:
		return false
	}
}

// Opposes reports whether other moves the same setting the other way.
func (r Remedy) Opposes(other Remedy) bool { return r.sharesSetting(other) && !r.Includes(other) }
