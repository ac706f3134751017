package servertest_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestIncidentsAreCheckedOneAtATimeWhileThatIsSlow(t *testing.T) {
	sample.SkipLong(t)
	bottest.InFakeTime(t, func(t *testing.T) {
		const incidents = 8
		var took, running, overlaps atomic.Int64
		r := bottest.NewRig(t)
		r.Config.Incident.CheckTimes, r.Config.Incident.Every = nil, 30*time.Second
		r.Oracle.Say = func(ctx context.Context, _ diagnose.Request) (diagnose.Diagnosis, error) {
			overlaps.Add(running.Add(1) - 1)
			defer running.Add(-1)
			select {
			case <-time.After(time.Duration(took.Load())):
			case <-ctx.Done():
			}
			return bottest.NewDiagnosis(diagnose.StuckPartition, diagnose.Confirmed), nil
		}
		// measure returns the diagnoses of 3 minutes, and how many groups they were about.
		measure := func(each time.Duration) (diagnoses, groups int) {
			took.Store(int64(each))
			bottest.Pass(time.Minute)
			overlaps.Store(0)
			before, asked := len(r.Oracle.Requests()), map[string]bool{}
			bottest.Pass(3 * time.Minute)
			for _, q := range r.Oracle.Requests()[before:] {
				diagnoses, asked[q.Target.Group] = diagnoses+1, true
			}
			return diagnoses, len(asked)
		}
		defer r.Start().Stop()
		for i := range incidents {
			r.Post(bottest.Webhook(bottest.Alert{Name: fmt.Sprint("KafkaConsumerLag", i), Labels: map[string]string{"consumergroup": fmt.Sprint("app-", i)}, Starts: time.Now()}))
			bottest.Pass(time.Second)
		}
		if n, groups := measure(10 * time.Second); overlaps.Load() > 0 || n > 12 || groups != incidents {
			t.Errorf("while slow: %d diagnoses of %d groups, %d overlaps", n, groups, overlaps.Load())
		}
		if n, groups := measure(4 * time.Second); overlaps.Load() == 0 || n < 36 || groups != incidents {
			t.Errorf("afterwards: %d diagnoses of %d groups, %d overlaps", n, groups, overlaps.Load())
		}
	})
}
