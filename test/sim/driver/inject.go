package driver

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
)

// Inject begins an event, and plans its end.
func (d *Driver) Inject(e draw.Event) {
	g, undo := d.group, func() {}
	switch e.Kind {
	case draw.RollingDeploy:
		d.repeat(g.Members, e.Lasts/time.Duration(g.Members), func(n int) { d.restart(n, e.Pause) })
	case draw.SurgeDeploy:
		d.repeat(g.Members, e.Lasts/time.Duration(g.Members), func(n int) { d.surge(n, e.Pause) })
	case draw.StopAndStart:
		undo = d.suspend(Process.Close)
	case draw.Scaling:
		d.repeat(e.Count, e.Pause, func(n int) { d.Scale(g.Members + n + 1) })
		d.clock.After(e.Lasts-time.Duration(e.Count-1)*e.Pause, func() {
			d.repeat(e.Count, e.Pause, func(n int) { d.Scale(g.Members + e.Count - n - 1) })
		})
	case draw.Hiccup, draw.DependencyDown:
		d.DependencyBack = max(d.DependencyBack, d.clock.Now+e.Lasts)
	case draw.SmallerBatches:
		d.Batch = e.Count
	case draw.JobRun:
		d.Scale(g.Members)
		undo = func() { d.Scale(0) }
	case draw.AllDead:
		if e.Clean {
			undo = d.suspend(Process.Close)
		} else {
			undo = d.suspend(Process.Kill)
		}
	case draw.OneDead:
		d.killFor(e.Member, e.Lasts)
	case draw.OneHung:
		d.reach(e.Member, func(c Process) {
			c.Stall(draw.End)
			undo = c.KillIfStalled
		})
	case draw.LongRecord:
		d.reach(e.Member, func(c Process) { c.Stall(e.Work) })
		undo = func() { d.reach(e.Member, func(c Process) { c.Stall(0) }) }
	case draw.Freezes:
		d.repeat(e.Count, e.Lasts/time.Duration(e.Count), func(int) { d.reach(e.Member, func(c Process) { c.Freeze(e.Pause) }) })
	case draw.PartitionBlocked:
		d.Blocked, undo = d.spoilNextRecord(e), func() { d.Blocked = nil }
	case draw.CrashLoop:
		d.Poison, undo = d.spoilNextRecord(e), func() { d.Poison = nil }
	case draw.TooSlow, draw.LongBatches, draw.BlockingHandler, draw.LateRejoin:
		d.Work, undo = e.Work, func() { d.Work = g.Work }
	case draw.SlowAssignor:
		d.Assigning, undo = e.Work, func() { d.Assigning = 0 }
	case draw.MissingSync:
		d.setSkipsSync(e.Member, true)
		undo = func() { d.setSkipsSync(e.Member, false) }
	case draw.Backlog, draw.WritesRise, draw.BrokerRestart, draw.BrokerOutage, draw.BrokerFreeze: // the topic and the cluster have these already
	}
	d.clock.After(e.Lasts, undo)
}

// MakeChange does a responder's change to the deployment.
func (d *Driver) MakeChange(a draw.Act) {
	switch a.Change {
	case draw.Restart, draw.Deploy:
		for member := range d.wanted {
			d.restart(member, restartDelay)
		}
	case draw.AddConsumers:
		members := d.wanted - d.added
		d.added += a.Count
		d.Scale(members)
	case draw.NoChange, draw.StartConsumers: // the fault's end starts them
	}
}

func (d *Driver) repeat(times int, every time.Duration, do func(n int)) {
	for n := range times {
		d.clock.After(time.Duration(n)*every, func() { do(n) })
	}
}
