package store

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// OnTimer is called when a timer is due, and again after an error.
//
// Deprecated: read [Store.Timers] and call [Tx.DropTimer].
type OnTimer func(ctx context.Context, t Timer) error

// timerLoop is what StartTimers has started.
type timerLoop struct {
	cancel context.CancelFunc
	done   chan struct{}
}

// StartTimers calls on for each timer that is due, and clean every hour, until
// [Store.StopTimers] or [Store.Close].
//
// Deprecated: read [Store.Timers] and call [Tx.DropTimer], in the transaction that acts on the timer.
func (s *Store) StartTimers(ctx context.Context, on OnTimer, clean func(ctx context.Context) error) error {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	loop := &timerLoop{cancel: cancel, done: make(chan struct{})}
	if !s.timerLoop.CompareAndSwap(nil, loop) {
		cancel()
		return errors.New("starting timers: they run already")
	}

	go func() {
		defer close(loop.done)

		poll := time.Tick(time.Second)
		hourly := time.Tick(time.Hour)
		for {
			var err error
			select {
			case <-ctx.Done():
				return
			case <-s.stop:
				return
			case <-poll:
				if on != nil {
					err = s.fireTimers(ctx, on)
				}
			case <-hourly:
				if clean != nil {
					err = clean(ctx)
				}
			}

			if err != nil && ctx.Err() == nil {
				s.log.Warn("a timer failed and will be tried again", "error", err)
			}
		}
	}()

	return nil
}

func (s *Store) fireTimers(ctx context.Context, on OnTimer) error {
	timers, failures := s.Timers(ctx, 1000)
	for _, t := range timers {
		if t.Due.After(time.Now()) {
			break
		}

		err := on(ctx, t)
		if err == nil {
			// Also during a stop: it must not fire twice.
			ctx := context.WithoutCancel(ctx)
			err = s.Update(ctx, "dropping a timer", func(tx *Tx) error { return tx.DropTimer(ctx, t) })
		}

		failures = errors.Join(failures, err)
	}

	return failures
}

// StopTimers waits for running calls until the context ends.
//
// Deprecated: see [Store.StartTimers].
func (s *Store) StopTimers(ctx context.Context) error {
	loop := s.timerLoop.Swap(nil)
	if loop == nil {
		return nil
	}

	loop.cancel()
	select {
	case <-loop.done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("stopping timers: %w", ctx.Err())
	}
}

// KindTwin is the former name of [KindDuplicateSearch].
//
// Deprecated: use [KindDuplicateSearch].
const KindTwin = KindDuplicateSearch

// Spells is the former name of [Store.Episodes].
//
// Deprecated: use [Store.Episodes].
func (s *Store) Spells(ctx context.Context, q EpisodeQuery) ([]Episode, error) {
	return s.Episodes(ctx, q)
}

// SpellBefore is the former name of [Tx.EpisodeBefore].
//
// Deprecated: use [Tx.EpisodeBefore].
func (t *Tx) SpellBefore(ctx context.Context, cluster, group string, at time.Time) (Episode, bool, error) {
	return t.EpisodeBefore(ctx, cluster, group, at)
}

// SaveSpell is the former name of [Tx.SaveEpisode].
//
// Deprecated: use [Tx.SaveEpisode].
func (t *Tx) SaveSpell(ctx context.Context, e Episode) error { return t.SaveEpisode(ctx, e) }

// DropSpells is the former name of [Tx.DropEpisodes].
//
// Deprecated: use [Tx.DropEpisodes].
func (t *Tx) DropSpells(ctx context.Context, cluster, group string, from, to time.Time) error {
	return t.DropEpisodes(ctx, cluster, group, from, to)
}

// Journal is the former name of [Store.ChangeLog].
//
// Deprecated: use [Store.ChangeLog].
func (s *Store) Journal(ctx context.Context, cluster string, since time.Time) (readings []byte, pages [][]byte, err error) {
	return s.ChangeLog(ctx, cluster, since)
}

// JournalKeptSince is the former name of [Store.ChangeLogKeptSince].
//
// Deprecated: use [Store.ChangeLogKeptSince].
func (s *Store) JournalKeptSince(ctx context.Context) (kept time.Time, err error) {
	return s.ChangeLogKeptSince(ctx)
}

// JournalReadings is the former name of [Store.ChangeLogReadings].
//
// Deprecated: use [Store.ChangeLogReadings].
func (s *Store) JournalReadings(ctx context.Context, cluster string) ([]byte, error) {
	return s.ChangeLogReadings(ctx, cluster)
}

// SaveJournal is the former name of [Store.SaveChangeLog].
//
// Deprecated: use [Store.SaveChangeLog].
func (s *Store) SaveJournal(ctx context.Context, cluster string, at time.Time, readings, changes []byte) error {
	return s.SaveChangeLog(ctx, cluster, at, readings, changes)
}

// WalkJournal is the former name of [Store.WalkChangeLog].
//
// Deprecated: use [Store.WalkChangeLog].
func (s *Store) WalkJournal(ctx context.Context, cluster string, since time.Time, visit func(page []byte) error) error {
	return s.WalkChangeLog(ctx, cluster, since, visit)
}

// Lesson is the former name of [Override].
//
// Deprecated: use [Override].
type Lesson = Override

// Lessons is the former name of [Store.Overrides].
//
// Deprecated: use [Store.Overrides].
func (s *Store) Lessons(ctx context.Context) ([]Override, error) {
	return s.Overrides(ctx)
}

// SaveLesson is the former name of [Tx.SaveOverride].
//
// Deprecated: use [Tx.SaveOverride].
func (t *Tx) SaveLesson(ctx context.Context, o Override) error {
	return t.SaveOverride(ctx, o)
}

// RenewLesson is the former name of [Tx.RenewOverride].
//
// Deprecated: use [Tx.RenewOverride].
func (t *Tx) RenewLesson(ctx context.Context, o Override, expires time.Time) error {
	return t.RenewOverride(ctx, o, expires)
}

// DropLesson is the former name of [Tx.DropOverride].
//
// Deprecated: use [Tx.DropOverride].
func (t *Tx) DropLesson(ctx context.Context, o Override) error {
	return t.DropOverride(ctx, o)
}

// Habits is the former name of [Store.Schedules].
//
// Deprecated: use [Store.Schedules].
func (s *Store) Habits(ctx context.Context) ([][]byte, error) {
	return s.Schedules(ctx)
}

// SaveHabit is the former name of [Tx.SaveSchedule].
//
// Deprecated: use [Tx.SaveSchedule].
func (t *Tx) SaveHabit(ctx context.Context, cluster, group string, at time.Time, body []byte) error {
	return t.SaveSchedule(ctx, cluster, group, at, body)
}
