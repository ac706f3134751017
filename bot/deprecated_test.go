package bot

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

type countingDiagnoser struct{ calls atomic.Int32 }

func (c *countingDiagnoser) Diagnose(context.Context, diagnose.Request) (diagnose.Evidence, diagnose.Diagnosis, error) {
	c.calls.Add(1)
	return diagnose.Evidence{}, finding(diagnose.CacheThrash, diagnose.Confirmed), nil
}

func TestDiagnoserAndAfterStillDriveTheServer(t *testing.T) {
	in(t, func(t *testing.T) {
		const speed = 100
		r, diagnoser, start := newRig(t), &countingDiagnoser{}, time.Now()
		server, err := New(r.cfg, Deps{
			Diagnoser: diagnoser, Poster: r.slack, Responder: r.slack, Playbooks: new(playbooks.Set),
			Now:   func() time.Time { return start.Add(speed * time.Since(start)) },
			After: func(d time.Duration, f func()) { time.AfterFunc(d/speed, f) },
		})
		if err != nil {
			t.Fatal(err)
		}
		r.server = server
		r.begin()
		defer r.stop()
		r.post(webhook(burst("3")))
		pass(6 * time.Minute / speed)
		if n := diagnoser.calls.Load(); n < 2 {
			t.Errorf("%d diagnoses in 6 min of the fast clock", n)
		}
		pass(time.Second)
		if got := text1(r.slack.roots()[0]); !strings.Contains(got, "cache thrash") {
			t.Errorf("the card lacks the diagnoser's verdict: %s", got)
		}
	})
}
