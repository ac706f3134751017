package watch

import (
	"context"
	"slices"
	"time"
)

// pollsPerRound is how often the list of brokers is read in one interval while a broker is in doubt. A broker that was
// killed stays listed until its session ends, after 9 s, and may be back a few seconds later.
const pollsPerRound = 10

// followBrokers polls the list of brokers for as long as a broker is in doubt.
func (w *Watcher) followBrokers(ctx context.Context) {
	tick := time.NewTicker(max(w.cfg.Interval/pollsPerRound, time.Millisecond))
	defer tick.Stop()

	for w.pollBrokers(ctx) {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// pollBrokers reads the list of brokers once, without any topic. It reports false if no broker is in doubt.
func (w *Watcher) pollBrokers(ctx context.Context) (goOn bool) {
	now := w.cfg.Now()

	asked, needed := w.pickSteadiestBroker(now)
	if !needed {
		return false
	}

	listed, err := w.readers.Client.ListBrokers(ctx, asked)
	if err != nil || len(listed) == 0 {
		return true // the next round finds that broker failing, and then another is picked
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	for id, broker := range w.brokers.known {
		w.brokers.noteListing(broker, slices.Contains(listed, id), now)
	}

	return true
}

// pickSteadiestBroker names the broker to poll. It stays the same one, since two that disagree would look like restarts.
func (w *Watcher) pickSteadiestBroker(now time.Time) (id int32, needed bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.brokers.pickSteadiest(now)
}
