package memory

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/collectorapi"
)

// habitSync moves habits between the Collector and the database.
type habitSync struct {
	Deps
	restored bool
	// unsaved are by cluster and group.
	unsaved map[[2]string]ledger.Habit
}

// run restores until that has worked once, and saves from then on.
func (h *habitSync) run(ctx context.Context) {
	learner, ok := h.Collector.(collectorapi.HabitLearner)
	if !ok {
		return
	}

	step := h.save
	if !h.restored {
		step = h.restore
	}

	if err := step(ctx, learner); err != nil && ctx.Err() == nil {
		h.Metrics.CountStoreError(err)
		h.Log.Warn("the groups' learned schedules were not synced with the database, trying again in a minute", "error", err)
	}
}

func (h *habitSync) restore(ctx context.Context, learner collectorapi.HabitLearner) error {
	bodies, err := h.Store.Habits(ctx)
	if err != nil {
		return err
	}

	var habits []ledger.Habit
	for _, body := range bodies {
		var one ledger.Habit
		if err := json.Unmarshal(body, &one); err != nil {
			h.Log.Warn("a stored schedule is damaged and will be learned again", "error", err)
			continue
		}

		habits = append(habits, one)
	}

	learner.RestoreHabits(habits)
	h.restored = true
	h.unsaved = map[[2]string]ledger.Habit{}

	return nil
}

func (h *habitSync) save(ctx context.Context, learner collectorapi.HabitLearner) error {
	for _, x := range learner.TakeHabits() {
		h.unsaved[[2]string{x.Cluster, x.Group}] = x
	}

	for some := range slices.Chunk(slices.Collect(maps.Values(h.unsaved)), ledgerRows) {
		err := h.Store.Update(ctx, "saving the groups' learned schedules", func(tx *store.Tx) error {
			for _, x := range some {
				body, err := json.Marshal(x)
				if err == nil { // quoted, as a group id may hold bytes that PostgreSQL's text can't
					err = tx.SaveHabit(ctx, x.Cluster, strconv.Quote(x.Group), time.Now(), body)
				}

				if err != nil {
					return err
				}
			}

			return nil
		})

		if err != nil {
			return err
		}
	}

	clear(h.unsaved)
	return nil
}
