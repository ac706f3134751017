package bot

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

func TestIncidentsAreCheckedOneAtATimeWhileThatIsSlow(t *testing.T) {
	sample.SkipLong(t)
	in(t, func(t *testing.T) {
		const incidents = 8
		var took, running, overlaps atomic.Int64
		r := newRig(t)
		r.cfg.Incident.Looks, r.cfg.Incident.Every = nil, 30*time.Second
		r.oracle.say = func(ctx context.Context, _ diagnose.Request) (diagnose.Diagnosis, error) {
			overlaps.Add(running.Add(1) - 1)
			defer running.Add(-1)
			select {
			case <-time.After(time.Duration(took.Load())):
			case <-ctx.Done():
			}
			return finding(diagnose.StuckPartition, diagnose.Confirmed), nil
		}
		// measure returns the diagnoses of 3 minutes, and how many groups they were about.
		measure := func(each time.Duration) (diagnoses, groups int) {
			took.Store(int64(each))
			pass(time.Minute)
			overlaps.Store(0)
			before, asked := len(r.oracle.requests()), map[string]bool{}
			pass(3 * time.Minute)
			for _, q := range r.oracle.requests()[before:] {
				diagnoses, asked[q.Target.Group] = diagnoses+1, true
			}
			return diagnoses, len(asked)
		}
		defer r.start().stop()
		for i := range incidents {
			r.post(webhook(one{name: fmt.Sprint("KafkaConsumerLag", i), labels: map[string]string{"consumergroup": fmt.Sprint("app-", i)}, starts: time.Now()}))
			pass(time.Second)
		}
		if n, groups := measure(10 * time.Second); overlaps.Load() > 0 || n > 12 || groups != incidents {
			t.Errorf("while slow: %d diagnoses of %d groups, %d overlaps", n, groups, overlaps.Load())
		}
		if n, groups := measure(4 * time.Second); overlaps.Load() == 0 || n < 36 || groups != incidents {
			t.Errorf("afterwards: %d diagnoses of %d groups, %d overlaps", n, groups, overlaps.Load())
		}
	})
}
