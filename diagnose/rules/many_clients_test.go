package rules

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

// Ten times the clients should take about ten times as long.
func BenchmarkLogOfManyClients(b *testing.B) {
	const line = "%s WARN  o.a.k.c.c.i.ConsumerCoordinator - [Consumer clientId=consumer-trades-%d, groupId=trades] " +
		"consumer poll timeout has expired. This means the time between subsequent calls to poll() was longer than " +
		"the configured max.poll.interval.ms\n"

	start := time.Date(2026, 3, 19, 9, 0, 0, 0, time.UTC)
	now := start.Add(10 * time.Minute)

	for _, clients := range []int{30, 300} {
		var text strings.Builder
		for i := range clients {
			fmt.Fprintf(&text, line, start.Add(time.Duration(i)*time.Second).Format("2006-01-02 15:04:05,000"), i)
		}

		found, err := logs.Read(strings.NewReader(text.String()), logs.Options{Now: now})
		if err != nil {
			b.Fatal(err)
		}

		b.Run(fmt.Sprint(clients), func(b *testing.B) {
			for b.Loop() {
				if got := Classify(logs.Evidence(found, now), diagnose.DefaultLimits()).Primary().Class; got != diagnose.PollInterval {
					b.Fatalf("the cause is %s", got)
				}
			}
		})
	}
}
