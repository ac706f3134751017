package watch

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

func TestTimeLag(t *testing.T) {
	const unknown = -1
	for name, c := range map[string]struct {
		minutes int64
		at      func(minute int64) (offset, end int64)
		want    float64
	}{
		"no lag":                       {0, func(int64) (int64, int64) { return 5, 5 }, 0},
		"a first sample":               {0, func(int64) (int64, int64) { return 5, 50 }, unknown},
		"a steady delay":               {5, func(m int64) (int64, int64) { return 600 * m, 600*m + 900 }, 90},
		"further back than samples go": {2, func(m int64) (int64, int64) { return 600 * m, 600*m + 36000 }, 3600},
		"an old backlog, no writes":    {30, func(int64) (int64, int64) { return 5, 50 }, unknown},
		"stopped, then writes end":     {61, func(m int64) (int64, int64) { return 600 * min(m, 1), 600 * min(m, 3) }, 3600},
		"stopped, then writes surge":   {61, func(m int64) (int64, int64) { return 600 * min(m, 1), 600 * m * m }, 3600},
		"a dump is worked off":         {30, func(m int64) (int64, int64) { return m, 1e6*min(m, 1) + m }, 1800},
		"a lone record":                {30, func(m int64) (int64, int64) { return 0, min(m, 1) }, 1770},
		"a transaction's marker":       {30, func(m int64) (int64, int64) { return 9 * min(m, 1), 10 * min(m, 1) }, 0},
		"records after an old marker":  {30, func(m int64) (int64, int64) { return 9, 10 + m/30*600 }, 60},
		"a rewind":                     {5, func(m int64) (int64, int64) { return 600*m - m/5*2400, 600*m + 10 }, 241},
		"the topic is created again":   {5, func(m int64) (int64, int64) { return 600 * (m % 5), 600*(m%5) + 10 }, unknown},
	} {
		var r watchedGroup
		var ends probe.EndHistory
		now, tp := time.Date(2031, 3, 3, 0, 0, 0, 0, time.UTC), diagnose.TopicPartition{Topic: "t"}
		for m := range c.minutes + 1 {
			now = now.Add(time.Minute)
			offset, end := c.at(m)
			commits := []sweep.Commit{{TopicPartition: tp, Offset: offset, End: end}}
			ends = ends.Add(map[diagnose.TopicPartition]int64{tp: end}, now)
			r.noteTimeLag(commits, ends, now)
		}
		if got := float64(r.timeLag); math.Abs(got-c.want) > 0.5 {
			t.Errorf("%s: %v s, want %v", name, got, c.want)
		}
	}
}

func TestTimeLagSeriesAreKnownAndBounded(t *testing.T) {
	now := time.Now()
	w := newIdleWatcher(t, Config{Groups: GroupPolicies{{Match: "ignored", Ignore: true}}})
	w.brokers.basics = watchedBasics{asked: true, reachable: true}
	w.brokers.failed = map[int32]diagnose.Reading{7: {Status: diagnose.StatusTimeout}}
	add := func(id string) *watchedGroup {
		w.groups.byID[id] = &watchedGroup{id: id, reading: readkafka.ReadingOK("", now), lagReading: readkafka.ReadingOK("", now), lag: lagLog{last: lagSample{atMS: now.UnixMilli(), end: 1}}}
		return w.groups.byID[id]
	}
	want := func(series int) {
		t.Helper()
		if n := testutil.CollectAndCount(newBasicsMetrics(w), "kafka_oncall_group_lag_seconds"); n != series {
			t.Errorf("%d series, want %d", n, series)
		}
	}
	add("ignored")
	add("undated").timeLag = -1
	add("partial").lagReading.Status = diagnose.StatusPartial
	add("stale").lag.last.atMS -= time.Hour.Milliseconds()
	add("share").protocol = sweep.ProtocolShare
	add("silent coordinator").coordinator = 7
	add("deleted").missed = goneAfter
	want(0)
	add("one label \xfe")
	add("one label \xff")
	want(1)
	for i := range maxTimeLagSeries {
		add(fmt.Sprint(i))
	}
	want(maxTimeLagSeries)
}
