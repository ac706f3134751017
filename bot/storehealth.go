package bot

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// Cards and pages follow a commit, so a bot that can't store reports nothing. That state is kept in memory, from where
// /-/ready and the metric read it.

const (
	// storeQuietFor is how long no write must have failed before the database counts as working again. It is longer than
	// the pause between retries, since small writes may succeed while the one that matters keeps failing.
	storeQuietFor = 10 * time.Second
	// roomCheckTimeout bounds one check for room.
	roomCheckTimeout = 5 * time.Second
)

// storeHealth remembers the last failed write until the database works again.
type storeHealth struct {
	mu       sync.Mutex
	failure  error
	failedAt time.Time
}

// fail records a failure, and reports whether its reason is new.
func (h *storeHealth) fail(err error) (isNew bool) {
	h.mu.Lock()
	defer h.mu.Unlock()

	isNew = h.failure == nil || storeReason(h.failure) != storeReason(err)
	h.failure = err
	h.failedAt = time.Now()
	return isNew
}

// lastFailure returns nil while the database works.
func (h *storeHealth) lastFailure() error {
	h.mu.Lock()
	defer h.mu.Unlock()

	return h.failure
}

// mayHaveRecovered reports whether writes have failed, but not lately.
func (h *storeHealth) mayHaveRecovered() bool {
	h.mu.Lock()
	defer h.mu.Unlock()

	return h.failure != nil && time.Since(h.failedAt) >= storeQuietFor
}

// clearIfQuiet forgets the failure unless another has come meanwhile, and reports whether it did.
func (h *storeHealth) clearIfQuiet() bool {
	h.mu.Lock()
	defer h.mu.Unlock()

	if time.Since(h.failedAt) < storeQuietFor {
		return false
	}
	h.failure = nil
	return true
}

// noteFailedWrite counts a write that failed, and makes the server unready if the database is to blame.
func (s *Server) noteFailedWrite(err error) {
	s.metrics.storeError(err)

	wasCalledOff := errors.Is(err, context.Canceled) || errors.Is(err, store.ErrClosed) || errors.Is(err, store.ErrStandby)
	if wasCalledOff {
		return
	}

	if s.storeHealth.fail(err) {
		s.deps.Log.Error("the database can't be written, so no new incident is posted or paged",
			"reason", storeReason(err), "fix", s.adviseOnStore(err), "error", err)
	}
}

// checkStoreRoom reports whether the database has room, and notes a failure if it hasn't.
func (s *Server) checkStoreRoom(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, roomCheckTimeout)
	defer cancel()

	err := s.store.CheckRoom(ctx)
	if err != nil {
		s.noteFailedWrite(err)
	}
	return err == nil
}

// watchStore makes the server ready again once the database works, even if there is nothing to write.
func (s *Server) watchStore(ctx context.Context) {
	for !s.stopping(ctx) {
		if s.storeHealth.mayHaveRecovered() && s.checkStoreRoom(ctx) && s.storeHealth.clearIfQuiet() {
			s.deps.Log.Info("the database can be written again")
		}
		s.sleep(ctx, storeQuietFor/2, nil)
	}
}

// checkStoreReady is the database's part of /-/ready. Anybody may read that, so it quotes no error.
func (s *Server) checkStoreReady(ctx context.Context) error {
	if err := s.store.Ping(ctx); err != nil {
		s.noteFailedWrite(err)
	}

	failure := s.storeHealth.lastFailure()
	if failure == nil {
		return nil
	}
	return fmt.Errorf("cannot be written: %s. No new incident is posted or paged. %s",
		storeReason(failure), s.adviseOnStore(failure))
}

// adviseOnStore says what to do about a failed write.
func (s *Server) adviseOnStore(err error) string {
	switch {
	case errors.Is(err, store.ErrFull) && s.shared():
		return "Give PostgreSQL more disk space."
	case errors.Is(err, store.ErrFull):
		return "Free space on the database's disk. If the file has reached max_store_bytes, raise that and restart."
	case errors.Is(err, store.ErrReadOnly) && s.shared():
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

// measureStoreFailing is the value of the metric store_failing.
func (s *Server) measureStoreFailing() float64 {
	if s.storeHealth.lastFailure() != nil {
		return 1
	}
	return 0
}
