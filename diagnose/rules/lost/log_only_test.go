package lost

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
)

// evictionLogs write the lines of one evicted consumer, by what tells it from the others.
var evictionLogs = map[string]func(consumer int, at time.Time) string{
	"client ids": func(consumer int, at time.Time) string {
		return at.Format(time.RFC3339) + " " + fmt.Sprintf(pollTimeoutLine, fmt.Sprint("consumer-trades-", consumer), "trades")
	},
	"pods": func(consumer int, at time.Time) string {
		return prefixLine(fmt.Sprint("trades-", consumer), at, fmt.Sprintf(pollTimeoutLine, "consumer-trades-1", "trades"))
	},
	"member ids": func(consumer int, at time.Time) string {
		const line = "[%s] INFO [GroupCoordinator 1]: Member consumer-trades-1-%08d-5f0e-4c1a-9d1b-0a6c3e7f2b11 in group trades has failed, " +
			"removing it from the group (kafka.coordinator.group.GroupCoordinator)"
		return fmt.Sprintf(line, at.Format("2006-01-02 15:04:05,000"), consumer)
	},
}

// readEvictions returns a log in which one consumer after the other is evicted.
func readEvictions(tb testing.TB, consumers int, write func(int, time.Time) string) *text.Log {
	tb.Helper()

	start := time.Date(2026, 3, 19, 9, 0, 0, 0, time.UTC)
	now := start.Add(10 * time.Minute)

	var lines strings.Builder
	for i := range consumers {
		lines.WriteString(write(i, start.Add(time.Duration(i)*time.Second)) + "\n")
	}

	found, err := logs.Read(strings.NewReader(lines.String()), logs.Options{Now: now})
	if err != nil {
		tb.Fatal(err)
	}

	evidence := logs.Evidence(found, now)
	return text.Read(&evidence)
}

func TestEachConsumerOfALogIsOneLoss(t *testing.T) {
	for name, want := range map[string]diagnose.Class{"client ids": diagnose.PollInterval, "pods": diagnose.PollInterval, "member ids": diagnose.SessionTimeout} {
		losses := JudgeLog(readEvictions(t, 5, evictionLogs[name]), "trades")

		if len(losses) != 5 || len(losses.Of(want)) != 5 {
			t.Errorf("by %s: %d losses, of which %d are %s; want 5", name, len(losses), len(losses.Of(want)), want)
		}
	}
}

// Ten times the consumers should take about ten times as long.
func BenchmarkJudgeLog(b *testing.B) {
	for name, write := range evictionLogs {
		for _, consumers := range []int{30, 300} {
			log := readEvictions(b, consumers, write)

			b.Run(fmt.Sprint(name, "/", consumers), func(b *testing.B) {
				for b.Loop() {
					b.ReportMetric(float64(len(JudgeLog(log, "trades"))), "losses")
				}
			})
		}
	}
}
