package basics

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// spareWhileFilling returns the measures that a disk can't move while it only fills: nothing stops until a write
// fails.
func spareWhileFilling(c diagnose.Finding) alertrule.Measure {
	switch state, _ := c.Fact("state"); {
	case state.Text != "filling":
		return 0
	case c.Urgency == diagnose.ActNow: // one may have failed since
		return alertrule.Outage
	}
	return alertrule.Outage | alertrule.LogDir
}

// spareWhileWritable returns the measures that under-replication can't move. Clients notice nothing above
// min.insync.replicas, and only a reassignment adds load.
func spareWhileWritable(c diagnose.Finding) (spared alertrule.Measure) {
	if c.Urgency != diagnose.ActNow {
		spared = alertrule.Clients
	}
	if moving, _ := c.Fact("moving"); moving.Text != "yes" {
		spared |= alertrule.Load
	}
	return spared
}

// spareAfterFailover returns the measures that an offline broker can't move while every partition is served: clients
// only reconnect.
func spareAfterFailover(c diagnose.Finding) alertrule.Measure {
	if c.Urgency == diagnose.ActNow || c.Impact.Offline+c.Impact.UnderMinISR > 0 {
		return 0
	}
	return alertrule.Lag | alertrule.Silence | alertrule.Connect
}

// spareOtherBottlenecks returns the measures that this bottleneck can't move. A slow disk, say, explains no alert on
// the heap, on skew or on a topic's traffic.
func spareOtherBottlenecks(c diagnose.Finding) (spared alertrule.Measure) {
	at, _ := c.Fact("waits_for")
	if bottleneck(at.Text) != atGC {
		spared = alertrule.Memory
	}

	if threadSettings[bottleneck(at.Text)] == "" {
		spared |= alertrule.Traffic
	}
	if skewed, _ := c.Fact("skewed"); skewed.Text != "yes" {
		spared |= alertrule.Balance
	}

	return spared
}

// spareUnlessRejected returns the measures that a silent topic can't move: producers that send nothing get no errors.
func spareUnlessRejected(c diagnose.Finding) alertrule.Measure {
	if rejected, _ := c.Fact("rejected"); rejected.Text == "yes" {
		return 0
	}
	return alertrule.RequestErrors
}
