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

var withoutSetting = []Action{
	RestartConsumer, RestartGroup, RestartBroker, RestartOtherBrokers, RestartController, RestartProducer, RestartTask, RestartWorker,
	StopConsumers, AddConsumers, RemoveConsumers, AddPartitions, AddBrokers, AddDisk, AddMemory, AddCPU, AddACL,
	SkipRecord, ResetOffsets, ResetToEarliest, ResetToLatest, RollBack, Upgrade, MoveLeaders, AbortTransaction,
	CreateTopic, DeleteTopic, DeleteGroup, DeleteFiles, DumpThreads, Wait,
}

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
		return r, slices.Contains(withoutSetting, r.Action)
	}
	return r, (r.Action == Raise || r.Action == Lower || r.Action == Change) && !strings.Contains(r.Setting, " ")
}

// ListNames lists the actions that need no setting.
func ListNames() string {
	names := make([]string, len(withoutSetting))
	for i, a := range withoutSetting {
		names[i] = string(a)
	}
	return strings.Join(names, ", ")
}
