// Package driver does a group's drawn events to its processes.
package driver

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// GracePeriod is how long a process may take to close before it is killed.
const GracePeriod = 30 * time.Second

// Process is one consumer. Whoever launched it calls [Driver.NoteExit] when it has ended.
type Process interface {
	// Close lets it finish its batch, within the grace period.
	Close()
	Kill()
	Freeze(lasts time.Duration)
	// Stall makes its next record take that long, and 0 takes that back.
	Stall(takes time.Duration)
	// KillIfStalled kills it if it has met that record, and otherwise takes the stall back.
	KillIfStalled()
}

// Spec is what sets a process apart from the others of its group.
type Spec struct {
	// Host is the last three bytes of its address.
	Host       string
	InstanceID string
	SkipsSync  bool
}

// Conditions are what every consumer of the group meets, whenever it was started.
type Conditions struct {
	Work time.Duration
	// Batch is the most records of one poll. Only the model's consumers heed a change.
	Batch int
	// Assigning is how long a leader takes between its JoinGroup and its SyncGroup. Only the model's consumers heed it.
	Assigning time.Duration
	// DependencyBack is the moment until which the dependency doesn't answer.
	DependencyBack time.Duration
	// Blocked is paused for ever, and Poison ends the process.
	Blocked, Poison *BadRecord
}

// BadRecord is a record of its event's partition.
type BadRecord struct {
	draw.Event
	Offset int64
}

// Driver drives one group.
type Driver struct {
	Conditions
	group  draw.Group
	ends   [][]int64
	clock  *Clock
	launch func(Spec) Process

	pods   []*pod
	wanted int
	// added is how many of the wanted processes a responder has added.
	added int
	// suspended counts the events that keep all processes down.
	suspended int
	// hosts counts the addresses that were given out.
	hosts int
}

// New returns a driver without processes. The ends are those of each partition at each second.
func New(g draw.Group, ends [][]int64, clock *Clock, launch func(Spec) Process) *Driver {
	return &Driver{Conditions: Conditions{Work: g.Work, Batch: g.Batch}, group: g, ends: ends, clock: clock, launch: launch}
}

func (d *Driver) spoilNextRecord(e draw.Event) *BadRecord {
	return &BadRecord{e, truth.Offsets(d.ends[e.Partition]).At(d.clock.Now)}
}
