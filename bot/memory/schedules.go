package memory

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// scheduleSync moves schedules between the Collector and the database.
type scheduleSync struct {
	Deps
	restored bool
	// unsaved are by cluster and group.
	unsaved map[[2]string]ledger.Schedule
}

// run restores the stored schedules until that has worked once. From then on it saves the new ones.
func (h *scheduleSync) run(ctx context.Context) {
	learner, ok := h.Collector.(env.ScheduleLearner)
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

func (h *scheduleSync) restore(ctx context.Context, learner env.ScheduleLearner) error {
	bodies, err := h.Store.Schedules(ctx)
	if err != nil {
		return err
	}

	var schedules []ledger.Schedule
	for _, body := range bodies {
		var schedule ledger.Schedule
		if err := json.Unmarshal(body, &schedule); err != nil {
			h.Log.Warn("a stored schedule is damaged and will be learned again", "error", err)
			continue
		}

		schedules = append(schedules, schedule)
	}

	learner.RestoreSchedules(schedules)
	h.restored = true
	h.unsaved = map[[2]string]ledger.Schedule{}

	return nil
}

func (h *scheduleSync) save(ctx context.Context, learner env.ScheduleLearner) error {
	for _, schedule := range learner.TakeSchedules() {
		h.unsaved[[2]string{schedule.Cluster, schedule.Group}] = schedule
	}

	schedules := slices.Collect(maps.Values(h.unsaved))
	for batch := range slices.Chunk(schedules, rowsPerTransaction) {
		err := h.Store.Update(ctx, "saving the groups' learned schedules", func(tx *store.Tx) error {
			return saveSchedules(ctx, tx, batch)
		})
		if err != nil {
			return err
		}
	}

	clear(h.unsaved)
	return nil
}

func saveSchedules(ctx context.Context, tx *store.Tx, schedules []ledger.Schedule) error {
	for _, schedule := range schedules {
		body, err := json.Marshal(schedule)
		if err != nil {
			return err
		}

		// The group id is quoted, as it may hold bytes that PostgreSQL's text can't.
		if err := tx.SaveSchedule(ctx, schedule.Cluster, strconv.Quote(schedule.Group), time.Now(), body); err != nil {
			return err
		}
	}

	return nil
}
