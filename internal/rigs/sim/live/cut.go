package live

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
)

// cutRun ends a run early for a judge that knows only whole ones: afterwards nothing happens, and no record waits.
func cutRun(run truth.Run, until time.Duration) truth.Run {
	run.BrokerEvents, run.Groups = cutEvents(run.BrokerEvents, until), slices.Clone(run.Groups)
	for i := range run.Groups {
		g := &run.Groups[i]
		g.Events, g.Partitions = cutEvents(g.Events, until), slices.Clone(g.Partitions)
		g.Losses = slices.DeleteFunc(slices.Clone(g.Losses), func(l truth.Loss) bool { return l.At > until })
		for number, p := range g.Partitions {
			cut := func(o truth.Offsets) truth.Offsets {
				return append(slices.Clone(o[:until/time.Second+1]), p.Written.At(until))
			}
			g.Partitions[number] = truth.Partition{Written: cut(p.Written), Processed: cut(p.Processed), Committed: cut(p.Committed)}
		}
	}
	return run
}

func cutEvents(events []draw.Event, until time.Duration) (played []draw.Event) {
	for _, e := range events {
		if e.At < until {
			e.Lasts = min(e.Lasts, until-e.At)
			played = append(played, e)
		}
	}
	return played
}
