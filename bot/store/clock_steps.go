package store

import (
	"context"
	"sync"
	"time"
)

// Timers and outgoing rows wait for a stored moment. When the clock is stepped back, those moments are moved back with
// it, so that no wait grows by the step. Jobs need nothing: their due time only orders them.

// smallestStep is more than the clocks of two replicas may differ.
const smallestStep = 2*tolerated + time.Second

// timerClock remembers the clock's last reading, by which the stored timers are dated.
type timerClock struct {
	mu   sync.Mutex
	last time.Time
}

// forget is for a new term: the replica that led meanwhile has followed the clock itself.
func (c *timerClock) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.last = time.Time{}
}

// readClock returns the time that counts for the queues. With PostgreSQL that is the database's, as of the last
// statement on the lease: [Store.Time] would follow a step of this machine's clock until the next such statement.
func (s *Store) readClock() time.Time {
	if s.postgres {
		return fromMilli(s.databaseMS.Load())
	}

	return s.now().Round(0) // without the monotonic reading, which no step changes
}

// rewindTimers moves all timers back by as much as the clock has gone back since the last call.
func (s *Store) rewindTimers(ctx context.Context) error {
	clock := &s.timerClock
	clock.mu.Lock()
	defer clock.mu.Unlock()

	now := s.readClock()

	if step := clock.last.Sub(now); step >= smallestStep && s.Leads() {
		err := s.Update(ctx, "moving timers back", func(t *Tx) error {
			_, err := t.exec(ctx, "UPDATE timer SET due = due - ?", step.Milliseconds())
			return err
		})
		if err != nil {
			return err
		}

		s.log.Warn("the clock was stepped back: the timers are moved with it", "seconds", step.Seconds())
	}

	clock.last = now

	return nil
}

// lastTouched is when an outgoing row was made or last tried.
const lastTouched = "(CASE WHEN intent > created THEN intent ELSE created END)"

// rewindOutbox moves back the rows that were made or tried in the future, as if that had been now. The rows themselves
// show the step, so it is also found if it came while the bot was down.
func (s *Store) rewindOutbox(ctx context.Context, now time.Time) error {
	const touchedLater = " WHERE " + lastTouched + " > ?"
	const step = "(" + lastTouched + " - ?)"

	nowMS := now.UnixMilli()
	limitMS := now.Add(smallestStep).UnixMilli()

	var count int64
	if err := s.row(ctx, "SELECT count(*) FROM outbox"+touchedLater, limitMS).Scan(&count); err != nil || count == 0 {
		return typed("reading the outbox", err)
	}

	return s.Update(ctx, "moving messages back", func(t *Tx) error {
		_, err := t.exec(ctx, "UPDATE outbox SET created = created - "+step+", due = due - "+step+", wanted = wanted - "+step+
			", intent = CASE WHEN attempt > 0 THEN intent - "+step+" ELSE intent END"+touchedLater,
			nowMS, nowMS, nowMS, nowMS, limitMS)
		return err
	})
}
