package offsetstopic

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

func TestWhenNoCommitProvesThatThereWasNone(t *testing.T) {
	const parts = 4
	ago := func(d time.Duration) time.Time { return time.Now().Add(-d) }
	// neighbours fills the group's partition with more than one read takes, of groups that belong there or not.
	neighbours := func(belong bool) func(*kafkatest.OffsetsLog) {
		return func(l *kafkatest.OffsetsLog) {
			n := 0
			l.Commits("orders", ago(3*time.Hour), ago(3*time.Hour), 1)
			for _, id := range kafkatest.GroupNames(100) {
				if (offsets.Partition(id, parts) == offsets.Partition("orders", parts)) != belong || n == 20 {
					continue
				}
				n++
				for range 50 {
					l.Write("orders", ago(time.Minute), append([]byte{0, 2, 0, byte(len(id))}, id...), nil)
				}
			}
		}
	}
	for _, x := range []struct {
		name     string
		write    func(*kafkatest.OffsetsLog)
		unproven bool
	}{
		{"its membership is there", func(l *kafkatest.OffsetsLog) { l.Record("orders", ago(time.Hour), 3, "a") }, false},
		{"the whole log lacks it", func(*kafkatest.OffsetsLog) {}, true},
		{"commits can't be decoded", func(l *kafkatest.OffsetsLog) {
			l.Record("orders", ago(time.Hour), 3, "a")
			l.Write("orders", ago(time.Minute), []byte("\x00\x01\x00\x06orders\x00\x01t\x00\x00\x00\x00"), []byte{0, 3, 1})
		}, true},
		{"read in part, among groups of the same hash", neighbours(true), false},
		{"read in part, among groups of another hash", neighbours(false), true},
	} {
		t.Run(x.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, 1)
				x.write(f.CreateOffsetsLog(parts))
				h := f.newReader(Span{ago(10 * time.Minute), time.Now()}, 1).ReadGroups(f.Ctx(), []string{"orders"})["orders"]
				if h.Unproven != x.unproven || len(h.Trail) > 0 {
					t.Errorf("unproven %v, commits %v, reading %+v", h.Unproven, h.Trail, h.Reading)
				}
			})
		})
	}
}
