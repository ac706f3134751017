package draw

import (
	"fmt"
	"strings"
	"time"
)

// Kind is what happens.
type Kind string

// The harmless events.
const (
	// RollingDeploy replaces one member after another. Each is away for Pause.
	RollingDeploy Kind = "rolling deploy"
	// SurgeDeploy starts each new member Pause before it closes the old one.
	SurgeDeploy Kind = "surge deploy"
	// StopAndStart closes all members, and starts new ones at its end.
	StopAndStart Kind = "stop and start"
	// Scaling adds Count members, Pause apart, and removes them likewise.
	Scaling Kind = "scaling"
	// Hiccup keeps all members waiting for a dependency.
	Hiccup Kind = "hiccup"
	// Backlog writes Rate more records a second, for a moment.
	Backlog Kind = "backlog"
	// JobRun starts the members, and closes them at its end.
	JobRun Kind = "job run"
	// BrokerRestart shuts Broker down cleanly, and starts it at its end.
	BrokerRestart Kind = "broker restart"
	// SmallerBatches lowers max.poll.records to Count for good. No seed draws it.
	SmallerBatches Kind = "smaller batches"
)

// The faults. Each is mended at its end.
const (
	// AllDead kills all members, or closes them if Clean.
	AllDead Kind = "all dead"
	// OneHung makes Member hang in its next record.
	OneHung Kind = "one hung"
	// PartitionBlocked makes every consumer pause Partition at its next record.
	PartitionBlocked Kind = "partition blocked"
	// TooSlow makes a record take Work.
	TooSlow Kind = "too slow"
	// WritesRise writes Rate more records a second.
	WritesRise Kind = "writes rise"
	// CrashLoop ends each process that gets to Partition's next record; if Clean, it leaves first. It restarts after Pause.
	CrashLoop Kind = "crash loop"
	// Freezes stop Member's process for Pause, Count times.
	Freezes Kind = "freezes"
	// LongRecord makes Member's next record take Work, which exceeds max.poll.interval.ms.
	LongRecord Kind = "one long record"
	// LongBatches makes a record take Work, so that a full batch exceeds max.poll.interval.ms.
	LongBatches Kind = "long batches"
	// MissingSync restarts Member as one that joins and heartbeats, and sends no SyncGroup.
	MissingSync Kind = "missing SyncGroup"
	// BrokerOutage kills Broker.
	BrokerOutage Kind = "broker outage"
)

// DependencyDown keeps all members waiting for a dependency, for minutes. Only [Scenario.WithRelatedGroups] draws it.
const DependencyDown Kind = "dependency down"

// The faults that only written-out scenarios have, so that each seed keeps its groups.
const (
	// OneDead kills Member, and nothing restarts it.
	OneDead Kind = "one dead"
	// BlockingHandler makes a record take Work, so that a batch holds up the heartbeats for longer than the session.
	BlockingHandler Kind = "blocking handler"
	// LateRejoin makes a record take Work, which exceeds the rebalance timeout. It shows at the next rebalance.
	LateRejoin Kind = "late rejoin"
	// SlowAssignor makes each leader's assignment take Work, which exceeds the session. It shows at the next rebalance.
	SlowAssignor Kind = "slow assignor"
	// BrokerFreeze stops Broker's process. Its connections stay open, so its clients wait on them.
	BrokerFreeze Kind = "broker freeze"
)

// IsFault tells a fault from a harmless event.
func (k Kind) IsFault() bool {
	switch k {
	case RollingDeploy, SurgeDeploy, StopAndStart, Scaling, Hiccup, Backlog, JobRun, BrokerRestart, SmallerBatches:
		return false
	default:
		return true
	}
}

// LosesBroker reports whether a broker goes without telling the controller.
func (k Kind) LosesBroker() bool { return k == BrokerOutage || k == BrokerFreeze }

// Event is something that is done to a group or a broker. Its kind says which fields count.
type Event struct {
	Kind      Kind
	At, Lasts time.Duration

	Member, Partition, Count int
	Broker                   int32
	Pause, Work              time.Duration
	Rate                     float64
	Clean                    bool
}

// End is when the event is over, or the fault is mended.
func (e Event) End() time.Duration { return e.At + e.Lasts }

func (e Event) String() string {
	parts := []string{fmt.Sprintf("%s for %s", e.Kind, e.Lasts)}
	add := func(applies bool, part string) {
		if applies {
			parts = append(parts, part)
		}
	}
	add(e.Broker > 0, fmt.Sprintf("broker %d", e.Broker))
	add(e.Kind == OneDead || e.Kind == OneHung || e.Kind == Freezes || e.Kind == LongRecord || e.Kind == MissingSync, fmt.Sprintf("member %d", e.Member))
	add(e.Kind == PartitionBlocked || e.Kind == CrashLoop, fmt.Sprintf("partition %d", e.Partition))
	add(e.Count > 0, fmt.Sprintf("count %d", e.Count))
	add(e.Pause > 0, fmt.Sprintf("pause %s", e.Pause))
	add(e.Work > 0 && e.Kind != SlowAssignor, fmt.Sprintf("%s a record", e.Work))
	add(e.Kind == SlowAssignor, fmt.Sprintf("%s an assignment", e.Work))
	add(e.Rate > 0, fmt.Sprintf("%.3g more records/s", e.Rate))
	add(e.Clean, "closing cleanly")
	return strings.Join(parts, ", ")
}
