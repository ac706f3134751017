package chat

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
)

func TestPeriodsEndInTheMorning(t *testing.T) {
	for _, c := range []struct{ now, want string }{
		{"2026-12-23T03:00:00Z", "Until Wednesday 09:00 UTC"},
		{"2026-12-23T06:00:00Z", "Until Thursday 09:00 UTC"},
		{"2026-12-23T21:00:00Z", "Until Thursday 09:00 UTC"},
	} {
		now, err := time.Parse(time.RFC3339, c.now)
		if err != nil {
			t.Fatal(err)
		}
		ch := &Chat{Env: env.Env{Now: func() time.Time { return now }}}
		last := ch.listSilencePeriods(t.Context(), "U1")[3]
		end, err := silenceEnd(last.Value, now)
		if last.Label != c.want || err != nil || end.Hour() != 9 {
			t.Errorf("at %s: %q, %s, %v", c.now, last.Label, end, err)
		}
	}
	for _, bad := range []string{"", "x", "-1h", "72h", "0", "99999999999999"} {
		if _, err := silenceEnd(bad, time.Now()); err == nil {
			t.Errorf("%q was taken for a time", bad)
		}
	}
}
