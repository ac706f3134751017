package basics

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/alerts/measure"
)

// spareWhileFilling returns the measures that a disk can't move while it only fills: nothing stops until a write
// fails.
func spareWhileFilling(c diagnose.Finding) diagnose.Measure {
	switch state, _ := c.Fact("state"); {
	case state.Text != "filling":
		return 0
	case c.Urgency == diagnose.ActNow: // one may have failed since
		return measure.Outage
	}
	return measure.Outage | measure.LogDir
}

// spareWhileWritable returns the measures that under-replication can't move. Clients notice nothing above
// min.insync.replicas, and only a reassignment adds load.
func spareWhileWritable(c diagnose.Finding) (spared diagnose.Measure) {
	if c.Urgency != diagnose.ActNow {
		spared = measure.Clients
	}
	if moving, _ := c.Fact("moving"); moving.Text != "yes" {
		spared |= measure.Load
	}
	return spared
}

// spareAfterFailover returns the measures that an offline broker can't move while every partition is served: clients
// only reconnect.
func spareAfterFailover(c diagnose.Finding) diagnose.Measure {
	if c.Urgency == diagnose.ActNow || c.Impact.Offline+c.Impact.UnderMinISR > 0 {
		return 0
	}
	return measure.Lag | measure.Silence | measure.Connect
}

// spareOtherBottlenecks returns the measures that this bottleneck can't move. A slow disk, say, explains no alert on
// the heap, on skew or on a topic's traffic.
func spareOtherBottlenecks(c diagnose.Finding) (spared diagnose.Measure) {
	at, _ := c.Fact("waits_for")
	if bottleneck(at.Text) != atGC {
		spared = measure.Memory
	}

	if threadSettings[bottleneck(at.Text)] == "" {
		spared |= measure.Traffic
	}
	if skewed, _ := c.Fact("skewed"); skewed.Text != "yes" {
		spared |= measure.Balance
	}

	return spared
}

// spareUnlessRejected returns the measures that a silent topic can't move: producers that send nothing get no errors.
func spareUnlessRejected(c diagnose.Finding) diagnose.Measure {
	if rejected, _ := c.Fact("rejected"); rejected.Text == "yes" {
		return 0
	}
	return measure.RequestErrors
}
