// Package remedy names what people do about an incident, so that a question such as "should I
// restart it?" finds the playbook's step or its Don't.
package remedy

import (
	"slices"
	"strings"
)

// Action is what is done.
type Action string

// The actions that need no setting.
const (
	RestartConsumer     Action = "restart-consumer"
	RestartGroup        Action = "restart-group"
	RestartBroker       Action = "restart-broker"
	RestartOtherBrokers Action = "restart-other-brokers"
	RestartController   Action = "restart-controller"
	RestartProducer     Action = "restart-producer"
	RestartTask         Action = "restart-task"
	RestartWorker       Action = "restart-worker"
	StopConsumers       Action = "stop-consumers"
	AddConsumers        Action = "add-consumers"
	RemoveConsumers     Action = "remove-consumers"
	AddPartitions       Action = "add-partitions"
	AddBrokers          Action = "add-brokers"
	AddDisk             Action = "add-disk"
	AddMemory           Action = "add-memory"
	AddCPU              Action = "add-cpu"
	AddACL              Action = "add-acl"
	SkipRecord          Action = "skip-record"
	ResetOffsets        Action = "reset-offsets"
	ResetToEarliest     Action = "reset-to-earliest"
	ResetToLatest       Action = "reset-to-latest"
	RollBack            Action = "roll-back"
	Upgrade             Action = "upgrade"
	MoveLeaders         Action = "move-leaders"
	AbortTransaction    Action = "abort-transaction"
	CreateTopic         Action = "create-topic"
	DeleteTopic         Action = "delete-topic"
	DeleteGroup         Action = "delete-group"
	DeleteFiles         Action = "delete-files"
	DumpThreads         Action = "dump-threads"
	Wait                Action = "wait"
)

// The actions on a setting. Change goes either way.
const (
	Raise  Action = "raise"
	Lower  Action = "lower"
	Change Action = "change"
)

// Timeouts stands for all of a consumer's timeouts in the place of one setting.
const Timeouts = "timeouts"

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
var actions = map[Action]struct {
	family      family
	words, cost string
}{
	RestartConsumer:     {restartsConsumers, "restarting the consumer", restartCost},
	RestartGroup:        {restartsConsumers, "restarting the consumers", restartCost},
	RestartTask:         {restartsConsumers, "restarting the task", ""},
	RestartWorker:       {restartsConsumers, "restarting the worker", ""},
	RestartBroker:       {restartsBrokers, "restarting the broker", brokerCost},
	RestartOtherBrokers: {restartsBrokers, "restarting other brokers", brokerCost},
	RestartController:   {restartsBrokers, "restarting the controller", ""},
	RestartProducer:     {alone, "restarting the producer", ""},
	StopConsumers:       {alone, "stopping the consumers", "Lag grows while they are stopped."},
	AddConsumers:        {scales, "adding consumers", "More consumers help only where all of them work and are too slow, and only up to one per partition."},
	RemoveConsumers:     {alone, "removing consumers", ""},
	AddPartitions:       {scales, "adding partitions", "It can't be undone, moves keys to other partitions, and leaves the lag where it is."},
	AddBrokers:          {alone, "adding brokers", "A new broker takes no load until partitions are reassigned."},
	AddDisk:             {alone, "adding disk space", ""},
	AddMemory:           {alone, "adding memory", ""},
	AddCPU:              {alone, "adding CPU", ""},
	AddACL:              {alone, "adding an ACL", ""},
	SkipRecord:          {movesOffsets, "skipping records", "The group never processes what is skipped."},
	ResetOffsets:        {movesOffsets, "resetting offsets", "A reset forward skips records, and one backward processes them twice."},
	ResetToEarliest:     {movesOffsets, "rewinding offsets", "The group processes those records twice."},
	ResetToLatest:       {movesOffsets, "resetting to the latest offset", "The group never processes its unread records."},
	RollBack:            {alone, "rolling back", ""},
	Upgrade:             {alone, "upgrading", ""},
	MoveLeaders:         {alone, "moving leaders or partitions", ""},
	AbortTransaction:    {alone, "aborting the transaction", "It can't be undone."},
	CreateTopic:         {alone, "creating the topic", ""},
	DeleteTopic:         {alone, "deleting the topic or its records", "It can't be undone."},
	DeleteGroup:         {alone, "deleting the group", "That deletes its committed offsets."},
	DeleteFiles:         {alone, "deleting log files", "It can't be undone."},
	DumpThreads:         {alone, "taking a thread dump", ""},
	Wait:                {alone, "waiting", ""},
}

const (
	restartCost = "A restart rebalances the group, and what wasn't committed is processed again."
	brokerCost  = "A restart takes partitions offline that have no other in-sync replica."
)

// Remedy is an action, with its setting if it has one.
type Remedy struct {
	Action  Action
	Setting string
}

// Parse reads "restart-group" or "raise session.timeout.ms".
func Parse(name string) (Remedy, bool) {
	verb, setting, _ := strings.Cut(strings.TrimSpace(name), " ")
	r := Remedy{Action(verb), strings.TrimSpace(setting)}
	if r.Setting == "" {
		_, known := actions[r.Action]
		return r, known
	}
	return r, (r.Action == Raise || r.Action == Lower || r.Action == Change) && !strings.Contains(r.Setting, " ")
}

// ListNames lists the actions that need no setting.
func ListNames() string {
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
	return map[Action]string{Raise: "raising ", Lower: "lowering ", Change: "changing "}[r.Action] + r.Setting
}

// Cost is a sentence on what it does whatever the cause, "" where there is nothing to warn of.
func (r Remedy) Cost() string { return actions[r.Action].cost }

// Includes reports whether somebody who asks about r means other too.
func (r Remedy) Includes(other Remedy) bool {
	if r.Setting != "" {
		return r.sharesSetting(other) && (r.Action == other.Action || r.Action == Change || other.Action == Change)
	}
	return r == other || (r.Action == ResetOffsets && (other.Action == ResetToEarliest || other.Action == ResetToLatest))
}

// Resembles reports whether other is worth a mention to somebody who asks about r.
func (r Remedy) Resembles(other Remedy) bool {
	f := actions[r.Action].family
	return r.sharesSetting(other) || (f != alone && f == actions[other.Action].family)
}

// sharesSetting reports whether two remedies change the same setting. [Timeouts] stands for either timeout.
func (r Remedy) sharesSetting(other Remedy) bool {
	timeouts := []string{"session.timeout.ms", "max.poll.interval.ms"}

	switch {
	case r.Setting == other.Setting:
		return r.Setting != ""
	case r.Setting == Timeouts:
		return slices.Contains(timeouts, other.Setting)
	case other.Setting == Timeouts:
		return slices.Contains(timeouts, r.Setting)
	default:
		return false
	}
}

// Opposes reports whether other moves the same setting the other way.
func (r Remedy) Opposes(other Remedy) bool { return r.sharesSetting(other) && !r.Includes(other) }
