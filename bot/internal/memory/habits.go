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
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/collectorapi"
)

// habitSync moves habits between the Collector and the database.
type habitSync struct {
	Deps
	restored bool
	// unsaved are by cluster and group.
	unsaved map[[2]string]ledger.Habit
}

// run restores the stored habits until that has worked once. From then on it saves the new ones.
func (h *habitSync) run(ctx context.Context) {
	learner, ok := h.Collector.(collectorapi.HabitLearner)
	if !ok {
		return
	}

	var err error
	if h.restored {
		err = h.save(ctx, learner)
	} else {
		err = h.restore(ctx, learner)
	}

	if err != nil && ctx.Err() == nil {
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
		var habit ledger.Habit
		if err := json.Unmarshal(body, &habit); err != nil {
			h.Log.Warn("a stored schedule is damaged and will be learned again", "error", err)
			continue
		}

		habits = append(habits, habit)
	}

	learner.RestoreHabits(habits)
	h.restored = true
	h.unsaved = map[[2]string]ledger.Habit{}

	return nil
}

func (h *habitSync) save(ctx context.Context, learner collectorapi.HabitLearner) error {
	for _, habit := range learner.TakeHabits() {
		h.unsaved[[2]string{habit.Cluster, habit.Group}] = habit
	}

	habits := slices.Collect(maps.Values(h.unsaved))
	for batch := range slices.Chunk(habits, rowsPerTransaction) {
		err := h.Store.Update(ctx, "saving the groups' learned schedules", func(tx *store.Tx) error {
			return saveHabits(ctx, tx, batch)
		})
		if err != nil {
			return err
		}
	}

	clear(h.unsaved)
	return nil
}

func saveHabits(ctx context.Context, tx *store.Tx, habits []ledger.Habit) error {
	for _, habit := range habits {
		body, err := json.Marshal(habit)
		if err != nil {
			return err
		}

		// The group id is quoted, as it may hold bytes that PostgreSQL's text can't.
		if err := tx.SaveHabit(ctx, habit.Cluster, strconv.Quote(habit.Group), time.Now(), body); err != nil {
			return err
		}
	}

	return nil
}
