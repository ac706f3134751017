package bot

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/postmortem"
)

// onSharedCard runs a test once orders and pay have hung together, and orders leads their card.
func onSharedCard(t *testing.T, do func(t *testing.T, r *rig, w *ward)) {
	t.Helper()
	in(t, func(t *testing.T) {
		r, w := newWatched(t)
		r.start()
		defer r.stop()
		pass(10 * time.Minute)
		for _, group := range []string{"orders", "pay"} {
			w.stop(group, diagnose.SlowBatch, 2*time.Minute)
			pass(20 * time.Second)
		}
		pass(2 * time.Minute)
		do(t, r, w)
	})
}

func TestPostmortemTellsEachOccurrence(t *testing.T) {
	onSharedCard(t, func(t *testing.T, r *rig, w *ward) {
		w.mend("orders")
		w.mend("pay")
		pass(10 * time.Minute)
		w.stop("pay", diagnose.GroupWithoutMembers, 0)
		pass(2 * time.Minute)
		record, _, err := past.Read(t.Context(), r.server.store, "inc1", time.Now())
		const want = `
| 1 | 2000-01-01 00:08 UTC | 2000-01-01 00:13 UTC | orders and pay | Group orders has stopped | slow batch (likely) |
| 2 | 2000-01-01 00:22 UTC | not yet: firing | pay | Group pay has stopped | group without members (likely) |
`
		if got := string(postmortem.Draft(record, r.server.deps.Playbooks, time.UTC)); err != nil || !strings.Contains(got, want) {
			t.Errorf("%v, want%sin\n%s", err, want, got)
		}
	})
}
