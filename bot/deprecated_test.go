package bot_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/bottest"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

type countingDiagnoser struct{ calls atomic.Int32 }

func (c *countingDiagnoser) Diagnose(context.Context, diagnose.Request) (diagnose.Evidence, diagnose.Diagnosis, error) {
	c.calls.Add(1)
	return diagnose.Evidence{}, bottest.NewDiagnosis(diagnose.CacheThrash, diagnose.Confirmed), nil
}

func TestDiagnoserAndAfterStillDriveTheServer(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		const speed = 100
		r, diagnoser, start := bottest.NewRig(t), &countingDiagnoser{}, time.Now()
		server, err := bot.New(r.Config, bot.Deps{
			Diagnoser: diagnoser, Poster: r.Slack, Responder: r.Slack, Playbooks: new(playbooks.Set),
			Now:   func() time.Time { return start.Add(speed * time.Since(start)) },
			After: func(d time.Duration, f func()) { time.AfterFunc(d/speed, f) },
		})
		if err != nil {
			t.Fatal(err)
		}
		r.Server = server
		r.Begin()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(6 * time.Minute / speed)
		if n := diagnoser.calls.Load(); n < 2 {
			t.Errorf("%d diagnoses in 6 min of the fast clock", n)
		}
		bottest.Pass(time.Second)
		if got := bottest.TextOf(r.Slack.Roots()[0]); !strings.Contains(got, "cache thrash") {
			t.Errorf("the card lacks the diagnoser's verdict: %s", got)
		}
	})
}
