package watch

import (
	"context"
	"slices"
	"time"
)

// followBrokers polls the list of brokers for as long as one is in doubt.
func (w *Watcher) followBrokers(ctx context.Context) {
	tick := time.NewTicker(max(w.cfg.Tick/pollsPerRound, time.Millisecond))
	defer tick.Stop()

	for w.pollBrokers(ctx) {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// pollBrokers reads the list of brokers once, without any topic. It reports false where none is in doubt.
func (w *Watcher) pollBrokers(ctx context.Context) bool {
	at := w.cfg.Now()
	asked, needed := w.pickSteadiestBroker(at)
	if !needed {
		return false
	}

	listed, err := w.readers.Client.ListBrokers(ctx, asked)
	if err != nil || len(listed) == 0 { // the next round finds it failing, and another is picked
		return true
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	for id, b := range w.brokers.known {
		w.brokers.noteListing(b, slices.Contains(listed, id), at)
	}

	return true
}

// pickSteadiestBroker names whom to poll. It stays the same one, since two that disagree would look like restarts.
func (w *Watcher) pickSteadiestBroker(now time.Time) (id int32, needed bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.brokers.pickSteadiest(now)
}
