package logs_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/cputime"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// An application's lines may not keep the bot busy: it reads megabytes of them for
// one diagnosis. Two lines of one length are compared, so that a slow machine counts
// for both.
func TestHostileLinesCostLittleMore(t *testing.T) {
	sample.SkipLong(t)
	fillers := []string{" ordinary words", "x:", "a:b@tcp(", "x:@udp("}
	took := make([][]time.Duration, len(fillers))
	for range 15 { // in turn, so that another program's load meets all of them
		for i, filler := range fillers {
			line := "2031-03-01 10:00:05,120 INFO [Consumer clientId=a, groupId=g" + strings.Repeat(filler, 8<<10/len(filler)) +
				"@ Node 1 (sessionId=1, epoch=2): FETCH_SESSION_ID_NOT_FOUND\n"
			took[i] = append(took[i], cputime.Measure(func() { read(t, line) }))
		}
	}
	median := func(d []time.Duration) time.Duration {
		slices.Sort(d)
		return d[len(d)/2]
	}
	plain := median(took[0])
	for i, filler := range fillers[1:] {
		if hostile := median(took[i+1]); hostile > 7*plain {
			t.Errorf("%s…: %s, an ordinary line takes %s", filler, hostile, plain)
		}
	}
}
