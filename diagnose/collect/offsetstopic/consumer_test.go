package offsetstopic

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// The recorded run of a KIP-848 group: a and b, a frozen for 10 s.
const (
	group848 = "g-session-440-java-848-1128"
	topic848 = "t-" + group848
	// id848 is the topic's id in the recorded values.
	id848 = "\x29\xe4\x64\x8c\x4f\x13\x4c\xfa\x87\xa4\x8a\x57\x4f\xb8\xb5\xe8"
)

type line848 struct {
	ms         int64
	key, value []byte
}

func recorded848(t *testing.T) []line848 {
	t.Helper()
	b, err := os.ReadFile("../../offsets/testdata/session-848.records")
	if err != nil {
		t.Fatal(err)
	}
	var out []line848
	for line := range strings.Lines(string(b)) {
		var l line848
		var offset int64
		var k, v string
		if n, _ := fmt.Sscan(line, &offset, &l.ms, &k, &v); n != 4 {
			continue
		}
		if l.key, err = base64.StdEncoding.DecodeString(k); err != nil {
			t.Fatal(err)
		}
		if v != "-" {
			if l.value, err = base64.StdEncoding.DecodeString(v); err != nil {
				t.Fatal(err)
			}
		}
		out = append(out, l)
	}
	return out
}

// play848 writes the recorded records so that the last is as old as end, and
// returns the moment of a's loss.
func play848(l *kafkatest.OffsetsLog, lines []line848, end time.Time) time.Time {
	l.Cluster.T.Helper()
	l.Cluster.Server.CreateTopic(topic848, 4, nil)
	id := l.Cluster.Topology().Topics[topic848].ID
	last := lines[len(lines)-1].ms
	var lost time.Time
	for _, x := range lines {
		at := end.Add(time.Duration(x.ms-last) * time.Millisecond)
		if x.value == nil && lost.IsZero() {
			lost = at
		}
		l.Write(group848, at, x.key, bytes.ReplaceAll(x.value, []byte(id848), id[:]))
	}
	return lost
}

func TestHistoryOfAConsumerProtocolGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		log := f.CreateOffsetsLog(8)
		now := time.Now()
		lost := play848(log, recorded848(t), now.Add(-time.Minute))
		h := f.history(group848, Span{now.Add(-10 * time.Minute), now})
		if !h.OK() || !h.Baseline {
			t.Errorf("reading %+v, baseline %v", h.Reading, h.Baseline)
		}
		i := slices.IndexFunc(h.Records, func(r diagnose.GroupRecord) bool { return r.Generation == 4 })
		if i < 1 {
			t.Fatalf("no epoch 4 in %+v", h.Records)
		}
		before, after := h.Records[i-1], h.Records[i]
		if !after.At.Equal(lost.Truncate(time.Millisecond)) || len(before.Members) != 2 || len(after.Members) != 1 || after.Members[0].ClientID != "b" {
			t.Errorf("the loss at %v reads %+v after %+v", lost, after, before)
		}
		if got, want := after.Members[0].Partitions, []diagnose.TopicPartition{kafkatest.TP(topic848, 0), kafkatest.TP(topic848, 1)}; !slices.Equal(got, want) {
			t.Errorf("b holds %v, want %v under the topic's name", got, want)
		}
		if len(h.Commits) == 0 {
			t.Error("no commits")
		}
	})
}

func TestReadingsOfAConsumerProtocolGroup(t *testing.T) {
	sample.SkipLong(t)
	// The batch that drops a begins at 55, the epoch before it at 6.
	for _, tc := range []struct {
		name     string
		setup    func(t *testing.T, l *kafkatest.OffsetsLog, now time.Time)
		status   diagnose.Status
		baseline bool
		text     string
	}{
		{"joined hours before the window", func(t *testing.T, l *kafkatest.OffsetsLog, now time.Time) {
			all := recorded848(t)
			play848(l, all[:27], now.Add(-3*time.Hour))
			l.Commits("other", now.Add(-2*time.Hour), now.Add(-20*time.Minute), 3000)
			play848(l, all[27:60], now.Add(-time.Minute))
		}, diagnose.StatusOK, true, ""},
		{"the log begins after the joins", func(t *testing.T, l *kafkatest.OffsetsLog, now time.Time) {
			play848(l, recorded848(t)[27:60], now.Add(-time.Minute))
		}, diagnose.StatusPartial, false, "who left is not visible"},
		{"an epoch is there, the join of the lost member is not", func(t *testing.T, l *kafkatest.OffsetsLog, now time.Time) {
			play848(l, recorded848(t)[6:27], now.Add(-time.Hour))
			play848(l, recorded848(t)[27:60], now.Add(-time.Minute))
		}, diagnose.StatusPartial, true, "the joins of 1 lost members were not found"},
		{"a value version of the future", func(t *testing.T, l *kafkatest.OffsetsLog, now time.Time) {
			lines := recorded848(t)[:27]
			for i := range lines {
				if lines[i].key[1] == 8 {
					lines[i].value[1] = 7
				}
			}
			play848(l, lines, now.Add(-time.Minute))
		}, diagnose.StatusPartial, true, "value version 7 of key type 8 is not known"},
		{"only value versions of the future", func(t *testing.T, l *kafkatest.OffsetsLog, now time.Time) {
			lines := recorded848(t)[:5]
			for i := range lines {
				lines[i].value[1] = 7
			}
			play848(l, lines, now.Add(-time.Minute))
		}, diagnose.StatusUnsupported, false, "could not be decoded: value version 7"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, 1)
				now := time.Now()
				tc.setup(t, f.CreateOffsetsLog(8), now)
				h := f.history(group848, Span{now.Add(-10 * time.Minute), now})
				if h.Status != tc.status || h.Baseline != tc.baseline || !strings.Contains(h.Error, tc.text) || tc.text == "" && h.Error != "" {
					t.Errorf("reading %+v, baseline %v; want %s, %v, %q", h.Reading, h.Baseline, tc.status, tc.baseline, tc.text)
				}
			})
		})
	}
}

func TestScanFindsConsumerProtocolGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		now := time.Now()
		play848(f.CreateOffsetsLog(8), recorded848(t), now.Add(-time.Minute))
		s := f.scan(Span{now.Add(-10 * time.Minute), now})
		if want := []Suspect{{group848, 1, false}}; !s.Reading.OK() || !slices.Equal(s.Suspects, want) {
			t.Errorf("suspects %+v (%+v), want %+v", s.Suspects, s.Reading, want)
		}
	})
}

// The two readers of one partition number agree.
func TestRecordedPartition(t *testing.T) {
	if p := offsets.Partition(group848, 8); p != 0 {
		t.Errorf("partition %d, the broker used 0", p)
	}
}
