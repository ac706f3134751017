package env

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// This file knows whether the database can be written. Cards and pages follow a commit, so a bot that
// can't store reports nothing. That state is kept in memory, from where /-/ready and the metric read it.

const (
	// storeQuietFor is how long no write must have failed before the database counts as working again. It is longer than
	// the pause between retries, since small writes may succeed while the one that matters keeps failing.
	storeQuietFor = 10 * time.Second
	// roomCheckTimeout bounds one check for room.
	roomCheckTimeout = 5 * time.Second
)

// failures remembers the last failed write until the database works again.
type failures struct {
	mu       sync.Mutex
	failure  error
	failedAt time.Time
}

// record remembers a failure, and reports whether its reason is new.
func (f *failures) record(err error) (isNew bool) {
	f.mu.Lock()
	defer f.mu.Unlock()

	isNew = f.failure == nil || StoreReason(f.failure) != StoreReason(err)
	f.failure = err
	f.failedAt = time.Now()
	return isNew
}

// lastFailure returns nil while the database works.
func (f *failures) lastFailure() error {
	f.mu.Lock()
	defer f.mu.Unlock()

	return f.failure
}

// mayHaveRecovered reports whether writes have failed, but not lately.
func (f *failures) mayHaveRecovered() bool {
	f.mu.Lock()
	defer f.mu.Unlock()

	return f.failure != nil && time.Since(f.failedAt) >= storeQuietFor
}

// clearIfQuiet forgets the failure unless another has come meanwhile, and reports whether it did.
func (f *failures) clearIfQuiet() bool {
	f.mu.Lock()
	defer f.mu.Unlock()

	if time.Since(f.failedAt) < storeQuietFor {
		return false
	}

	f.failure = nil
	return true
}

// StoreHealthDeps are a StoreHealth's neighbours.
type StoreHealthDeps struct {
	Log     *slog.Logger
	Metrics *Metrics
	Loops   *Loops
	Store   *store.Store
	// IsShared says that the database is PostgreSQL.
	IsShared bool
}

// StoreHealth is told of each failed write, and finds out when the database works again.
type StoreHealth struct {
	StoreHealthDeps
	failures failures
}

// NewStoreHealth returns a StoreHealth that knows of no failure.
func NewStoreHealth(deps StoreHealthDeps) *StoreHealth { return &StoreHealth{StoreHealthDeps: deps} }

// NoteFailedWrite counts a write that failed, and makes the server unready if the database is to blame.
func (m *StoreHealth) NoteFailedWrite(err error) {
	m.Metrics.CountStoreError(err)

	wasCalledOff := errors.Is(err, context.Canceled) || errors.Is(err, store.ErrClosed) || errors.Is(err, store.ErrStandby)
	if wasCalledOff {
		return
	}

	isNew := m.failures.record(err)
	if isNew {
		m.Log.Error("the database can't be written, so no new incident is posted or paged",
			"reason", StoreReason(err), "fix", m.advise(err), "error", err)
	}
}

// CheckRoom reports whether the database has room, and notes a failure if it hasn't.
func (m *StoreHealth) CheckRoom(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, roomCheckTimeout)
	defer cancel()

	err := m.Store.CheckRoom(ctx)
	if err != nil {
		m.NoteFailedWrite(err)
	}

	return err == nil
}

// Run makes the server ready again once the database works, even if there is nothing to write.
func (m *StoreHealth) Run(ctx context.Context) {
	for !m.Loops.Stopping(ctx) {
		m.checkRecovery(ctx)
		m.Loops.Sleep(ctx, storeQuietFor/2, nil)
	}
}

// checkRecovery forgets a failure once no write has failed for a while and the database has room.
func (m *StoreHealth) checkRecovery(ctx context.Context) {
	if !m.failures.mayHaveRecovered() {
		return
	}

	hasRoom := m.CheckRoom(ctx)
	if !hasRoom {
		return
	}

	cleared := m.failures.clearIfQuiet()
	if cleared {
		m.Log.Info("the database can be written again")
	}
}

// CheckReady is the database's part of /-/ready. Anybody may read that, so it quotes no error.
func (m *StoreHealth) CheckReady(ctx context.Context) error {
	if err := m.Store.Ping(ctx); err != nil {
		m.NoteFailedWrite(err)
	}

	failure := m.failures.lastFailure()
	if failure == nil {
		return nil
	}

	return fmt.Errorf("cannot be written: %s. No new incident is posted or paged. %s",
		StoreReason(failure), m.advise(failure))
}

// advise says what to do about a failed write.
func (m *StoreHealth) advise(err error) string {
	switch {
	case errors.Is(err, store.ErrFull) && m.IsShared:
		return "Give PostgreSQL more disk space."
	case errors.Is(err, store.ErrFull):
		return "Free space on the database's disk. If the file has reached max_store_bytes, raise that and restart."
	case errors.Is(err, store.ErrIO) && m.IsShared:
		return "Check the disk of PostgreSQL's server. Its log has the error."
	case errors.Is(err, store.ErrIO):
		return "Check the database's disk for faults, its quota and free space, and that the files aren't immutable."
	case errors.Is(err, store.ErrReadOnly) && m.IsShared:
		return "Check that the bot connects to PostgreSQL's primary, and that its user may write."
	case errors.Is(err, store.ErrReadOnly):
		return "Check that the volume is writable, and that the bot's user owns the file and its folder."
	case errors.Is(err, store.ErrCorrupt):
		return "Stop the bot, and restore a backup."
	case errors.Is(err, store.ErrAway):
		return "Check that PostgreSQL runs, and that the bot can reach it."
	case errors.Is(err, store.ErrQueueFull):
		return "More events wait than max_inbox allows. Look for a storm of alerts, or for errors in the bot's log."
	}

	return "The bot's log has the error."
}

// MeasureFailing is the value of the metric store_failing.
func (m *StoreHealth) MeasureFailing() float64 {
	if m.failures.lastFailure() != nil {
		return 1
	}
	return 0
}
