package intent

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

func TestOnlyProofKeepsALineOut(t *testing.T) {
	now := time.Date(2031, 3, 1, 10, 0, 0, 0, time.UTC)
	java := func(stamp, group string) string {
		return stamp + " WARN [Consumer clientId=c-1, groupId=" + group + "] consumer poll timeout has expired.\n"
	}
	librdkafka := func(ago time.Duration) string {
		return fmt.Sprintf("%%4|%d.000|MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) exceeded by 9ms\n", now.Add(-ago).Unix())
	}
	for name, c := range map[string]struct {
		text string
		want logs.Fit
	}{
		"no time":                    {java("", "orders"), logs.Fits},
		"another zone, unnamed":      {java("2031-03-01 01:58:00,000", "orders"), logs.Fits},
		"another zone, named":        {java("2031-03-01T01:58:00.000-08:00", "orders"), logs.Fits},
		"eight hours ago":            {java("2031-03-01T01:58:00.000Z", "orders"), logs.OtherTime},
		"two days ago":               {java("2031-02-27 09:58:00,000", "orders"), logs.OtherTime},
		"Unix time":                  {librdkafka(time.Minute), logs.Fits},
		"Unix time of an hour ago":   {librdkafka(time.Hour), logs.OtherTime},
		"another group":              {java("", "billing"), logs.OtherGroup},
		"a line in another's log":    {java("", "billing") + librdkafka(time.Minute), logs.OtherGroup},
		"both groups":                {java("", "billing") + java("", "orders"), logs.Fits},
		"nothing that Kafka logs so": {"the database is slow again", logs.Unrecognised},
	} {
		lines, got := logs.SelectGiven(ReadLog(c.text, logs.Options{Now: now}), "orders", now.Add(-5*time.Minute), now)
		if got != c.want || (len(lines) == 1) != (got == logs.Fits) {
			t.Errorf("%s: fit %d with %d lines, want %d", name, got, len(lines), c.want)
		}
	}
}
