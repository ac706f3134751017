package offsetstopic

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// The group was stable for longer than the window: its last record lies far
// before it, and only with it can one tell who left.
func TestHistoryGoesBackToTheBaseline(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		log := f.CreateOffsetsLog(1)
		now := time.Now()
		ago := func(d time.Duration) time.Time { return now.Add(-d) }
		log.Record("orders", ago(5*time.Hour), 6, "a", "b", "c")
		log.Record("orders", ago(4*time.Hour), 7, "a", "b")
		log.Commits("other", ago(4*time.Hour), ago(15*time.Minute), 3000)
		log.Commits("orders", ago(15*time.Minute), ago(5*time.Minute), 50)
		log.Record("orders", ago(4*time.Minute), 8, "a")
		log.Commits("orders", ago(4*time.Minute), now, 20)
		f.Calls.Reset()
		h := f.history("orders", Span{ago(10 * time.Minute), now})
		if !h.OK() || !h.Baseline || h.OffsetsPartition != 0 {
			t.Errorf("reading %+v, baseline %v", h.Reading, h.Baseline)
		}
		if got := kafkatest.Generations(h); len(got) < 2 || got[len(got)-1] != 8 || got[len(got)-2] != 7 {
			t.Errorf("generations %v, want … 7, 8", got)
		}
		if len(h.Commits) == 0 || !h.Commits[0].At.Before(ago(14*time.Minute)) {
			t.Errorf("%d commits from %v, want those that date the change", len(h.Commits), h.Commits)
		}
		if !strings.Contains(h.Source, cluster.OffsetsTopic+"[0]") {
			t.Errorf("source %q", h.Source)
		}
	})
}

func TestHistoryReadings(t *testing.T) {
	ago := func(d time.Duration) time.Time { return time.Now().Add(-d) }
	stable := func(l *kafkatest.OffsetsLog) {
		l.Record("orders", ago(time.Hour), 7, "a", "b")
		l.Record("orders", ago(time.Minute), 8, "a")
	}
	for _, tc := range []struct {
		name     string
		setup    func(f *fakeKafka)
		status   diagnose.Status
		baseline bool
		text     string // in Error
		hint     string // in Hint
	}{
		{"whole", func(f *fakeKafka) { stable(f.CreateOffsetsLog(3)) }, diagnose.StatusOK, true, "", ""},
		{"no such topic", func(*fakeKafka) {}, diagnose.StatusEmpty, false, "does not exist", "Describe and Read on Topic __consumer_offsets"},
		{"topic refused", func(f *fakeKafka) {
			f.Server.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Metadata}, Topic: cluster.OffsetsTopic, Err: kerr.TopicAuthorizationFailed, Count: -1})
		}, diagnose.StatusForbidden, false, "not authorized", "Describe and Read on Topic __consumer_offsets"},
		{"reading refused", func(f *fakeKafka) {
			stable(f.CreateOffsetsLog(3))
			f.Server.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: cluster.OffsetsTopic, Err: kerr.TopicAuthorizationFailed, Count: -1})
		}, diagnose.StatusForbidden, false, "not authorized", "Describe and Read on Topic __consumer_offsets"},
		{"silent leader", func(f *fakeKafka) {
			stable(f.CreateOffsetsLog(3))
			f.Silence(0, kmsg.Fetch)
		}, diagnose.StatusTimeout, false, "no answer in time", ""},
		{"nothing about the group", func(f *fakeKafka) { f.CreateOffsetsLog(3).Record("another", ago(time.Minute), 1, "a") },
			diagnose.StatusEmpty, false, "no membership record", ""},
		{"no record before the window", func(f *fakeKafka) { f.CreateOffsetsLog(3).Record("orders", ago(time.Minute), 8, "a") },
			diagnose.StatusPartial, false, "who left is not visible", ""},
		{"KIP-848, no epoch before the window", func(f *fakeKafka) {
			f.CreateOffsetsLog(3).Write("orders", ago(time.Minute), []byte{0, 3, 0, 6, 'o', 'r', 'd', 'e', 'r', 's'}, []byte{0, 0, 0, 0, 0, 5, 0})
		}, diagnose.StatusPartial, false, "who left is not visible", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, 1)
				tc.setup(f)
				h := f.history("orders", Span{ago(10 * time.Minute), time.Now()})
				if h.Status != tc.status || h.Baseline != tc.baseline {
					t.Errorf("reading %+v, baseline %v; want %s, %v", h.Reading, h.Baseline, tc.status, tc.baseline)
				}
				if !strings.Contains(h.Error, tc.text) || !strings.Contains(h.Hint, tc.hint) || tc.text != "" && h.Error == "" {
					t.Errorf("error %q, hint %q; want %q, %q", h.Error, h.Hint, tc.text, tc.hint)
				}
			})
		})
	}
}

// A bound costs the past, never the present.
func TestTailKeepsTheNewestWithinItsBound(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		log := f.CreateOffsetsLog(1)
		now := time.Now()
		log.Record("orders", now.Add(-2*time.Hour), 7, "a", "b")
		log.Commits("orders", now.Add(-time.Hour), now.Add(-2*time.Minute), 4000)
		log.Record("orders", now.Add(-time.Minute), 8, "a")
		r := f.newReader(Span{now.Add(-10 * time.Minute), now}, 1)
		h := r.ReadGroups(f.Ctx(), []string{"orders"})["orders"].GroupHistory
		if got := kafkatest.Generations(h); !slices.Equal(got, []int32{8}) {
			t.Errorf("generations %v, want the newest only", got)
		}
		if r := h.Reading; r.Status != diagnose.StatusPartial || !strings.Contains(r.Error, "read back only to "+say.Clock(h.CompleteFrom)) || r.Hint == "" || h.Baseline {
			t.Errorf("reading %+v, baseline %v", r, h.Baseline)
		}
	})
}

// Compaction leaves a segment's last commits side by side, with no gap between them.
func TestCompactedCommitsAreNotCovered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, now := newFake(t, 1), time.Now()
		log := f.CreateOffsetsLog(1)
		log.Record("orders", now.Add(-time.Hour), 7, "a", "b")
		log.Commits("orders", now.Add(-20*time.Minute), now, 40)
		f.Server.Compact()
		if h := f.history("orders", Span{now.Add(-10 * time.Minute), now}); !h.OK() || len(h.Commits) > 3 || now.Sub(h.CompleteFrom) > 2*time.Minute {
			t.Errorf("%d commits, complete from %v: %+v", len(h.Commits), h.CompleteFrom, h.Reading)
		}
	})
}

// A broker's OFFSET_OUT_OF_RANGE carries -1 for the log's start; kfake's carries the offset.
func TestHistoryOfALogThatStartsLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, now := newFake(t, 1), time.Now()
		log := f.CreateOffsetsLog(1)
		log.Commits("orders", now.Add(-2*time.Hour), now.Add(-time.Hour), 10)
		log.Record("orders", now.Add(-time.Hour), 7, "a", "b")
		log.Record("orders", now.Add(-time.Minute), 8, "a")
		if err := f.Server.DeleteRecords(cluster.OffsetsTopic, 0, 10); err != nil {
			t.Fatal(err)
		}
		f.Server.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			asked, resp := r.(*kmsg.FetchRequest).Topics[0], r.ResponseKind().(*kmsg.FetchResponse)
			p := kmsg.NewFetchResponseTopicPartition()
			p.ErrorCode = kerr.OffsetOutOfRange.Code
			resp.Topics = []kmsg.FetchResponseTopic{{Topic: asked.Topic, TopicID: asked.TopicID, Partitions: []kmsg.FetchResponseTopicPartition{p}}}
			return resp, nil, asked.Partitions[0].FetchOffset < 10
		})
		if h := f.history("orders", Span{now.Add(-10 * time.Minute), now}); !h.OK() || !slices.Equal(kafkatest.Generations(h), []int32{7, 8}) {
			t.Errorf("generations %v: %+v", kafkatest.Generations(h), h.Reading)
		}
	})
}

// A past moment is read as it was.
func TestHistoryOfThePast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		log := f.CreateOffsetsLog(1)
		now := time.Now()
		for i, ago := range []time.Duration{5 * time.Hour, 3 * time.Hour, time.Minute} {
			log.Record("orders", now.Add(-ago), int32(i+5), "a")
		}
		at := now.Add(-3*time.Hour + time.Minute)
		h := f.history("orders", Span{at.Add(-10 * time.Minute), at})
		if got := kafkatest.Generations(h); !slices.Equal(got, []int32{5, 6}) || !h.Baseline {
			t.Errorf("generations %v, baseline %v; want 5 and 6", got, h.Baseline)
		}
	})
}

// Two consumers that start together leave no record of generation 1.
func TestANewGroupsHistoryIsWhole(t *testing.T) {
	for generation, want := range map[int32]bool{2: true, 40: false} {
		synctest.Test(t, func(t *testing.T) {
			f, now := newFake(t, 1), time.Now()
			f.CreateOffsetsLog(1).Record("orders", now.Add(-time.Minute), generation, "a", "b")
			if h := f.history("orders", Span{now.Add(-10 * time.Minute), now}); h.Baseline != want || h.OK() != want {
				t.Errorf("generation %d: baseline %t, %+v", generation, h.Baseline, h.Reading)
			}
		})
	}
}
