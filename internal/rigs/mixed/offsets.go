package mixed

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

const sampleEvery = 10 * time.Second

// sample is where a group stood in its topic, as the lab itself read it.
type sample struct {
	At         stage.Seconds `json:"at"`
	Partitions []position    `json:"partitions"`
}

type position struct {
	Start     int64 `json:"start"`
	Committed int64 `json:"committed"` // -1: none
	End       int64 `json:"end"`
}

func (p position) lag() int64 { return p.End - max(p.Committed, 0) }

func (s sample) lag() (sum int64) {
	for _, p := range s.Partitions {
		sum += p.lag()
	}
	return sum
}

// sampleOffsets reads all groups' offsets until stop, which returns them by group.
func (s *drawStage) sampleOffsets(ctx context.Context) (stop func() map[string][]sample) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan map[string][]sample)
	go func() {
		samples := map[string][]sample{}
		for live := true; live; live = stage.Sleep(ctx, sampleEvery) {
			if err := s.addSamples(ctx, samples); err != nil && ctx.Err() == nil {
				s.Progress(fmt.Sprintf("a sample of the offsets is missing: %v", err))
			}
		}
		done <- samples
	}()
	return func() map[string][]sample { cancel(); return <-done }
}

func (s *drawStage) addSamples(ctx context.Context, samples map[string][]sample) error {
	var names []string
	for _, g := range s.plan.Groups {
		names = append(names, g.Name)
	}
	starts, startErr := s.Admin.ListStartOffsets(ctx)
	commits := s.Admin.FetchManyOffsets(ctx, names...)
	at := s.Now()
	ends, endErr := s.Admin.ListEndOffsets(ctx)
	if err := errors.Join(startErr, endErr, starts.Error(), ends.Error()); err != nil {
		return err
	}
	for _, g := range s.plan.Groups {
		if commits[g.Name].Err != nil {
			continue
		}
		next := sample{At: at}
		for p := range int32(g.Partitions) {
			pos := position{Start: starts[g.topic()][p].Offset, Committed: -1, End: ends[g.topic()][p].Offset}
			if c, ok := commits[g.Name].Fetched.Lookup(g.topic(), p); ok {
				pos.Committed = c.At
			}
			next.Partitions = append(next.Partitions, pos)
		}
		samples[g.Name] = append(samples[g.Name], next)
	}
	return nil
}
