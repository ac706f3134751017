package watch

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestEndedGroupsAndRestingJobsAreEmptyOnPurpose(t *testing.T) {
	with := func(kind diagnose.SignKind) *watchedGroup {
		return &watchedGroup{health: &diagnose.Health{Signs: []diagnose.Sign{{Kind: kind}}}}
	}
	w := newIdleWatcher(t, Config{})
	w.groups.byID = map[string]*watchedGroup{"job": with(diagnose.SignBetweenRuns), "stopped": with(diagnose.SignUnread), "visitor": with(diagnose.SignUnread)}
	w.groups.schedules = map[string]*scheduleLearner{"visitor": {Schedule: ledger.Schedule{Brief: true}}, "pod": {Schedule: ledger.Schedule{Replaced: true}}}
	for id, want := range map[string]bool{"job": true, "visitor": true, "pod": true, "stopped": false, "unseen": false} {
		if got := w.IsEmptyOnPurpose(id); got != want {
			t.Errorf("%s: %v", id, got)
		}
	}
}

func TestAYoungGroupIsASuspectUntilItsLossIsJudged(t *testing.T) {
	now := time.Date(2026, 12, 18, 12, 0, 0, 0, time.UTC)
	emptied := func(ago time.Duration) *watchedGroup {
		return &watchedGroup{
			snapshots: []storedSnapshot{{}}, createdAt: now.Add(-ago - 4*time.Minute), lastRead: now.Add(-ago), disruptedAt: now.Add(-ago), mostMembers: 1, timesEmptied: 1,
			health: &diagnose.Health{State: diagnose.HealthUnknown, Signs: []diagnose.Sign{{Kind: diagnose.SignUnread}}},
		}
	}
	w := newIdleWatcher(t, Config{})
	w.groups.byID = map[string]*watchedGroup{"just-now": emptied(time.Minute), "long-ago": emptied(time.Hour), "pod": emptied(time.Minute)}
	w.groups.schedules = map[string]*scheduleLearner{"just-now": {Schedule: ledger.Schedule{Brief: true}}, "pod": {Schedule: ledger.Schedule{Replaced: true}}}
	w.cfg.Now = func() time.Time { return now }
	if got := w.Suspects().Groups; len(got) != 1 || got[0].Group != "just-now" {
		t.Errorf("suspects: %+v", got)
	}
}

func TestAJobThatStartsUnderWatchIsNoVisitor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		w := f.watch(Config{})
		time.Sleep(time.Minute)
		f.Produce("t", 1, 10)
		f.Commit("set-by-a-tool", "t", 1, 5)
		for i := range int64(30) {
			f.Produce("t", 1, 10)
			if i < 12 {
				f.Commit("job", "t", 1, 10*(i+1))
			}
			time.Sleep(15 * time.Second)
		}
		if got := w.Suspects().Groups; len(got) != 1 || got[0].Group != "job" {
			t.Errorf("suspects: %+v", got)
		}
	})
}

func TestPartitionsThatNobodyHoldsMakeASuspect(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(2, "t"))
		f.Produce("t", 2, 1)
		f.Member("orders", "t", kgo.MetadataMaxAge(time.Hour))
		w := f.watch(Config{})
		time.Sleep(5 * time.Minute)
		before := w.Suspects().Groups
		kafkatest.Must[kadm.CreatePartitionsResponses](t)(kadm.NewClient(f.Admin).CreatePartitions(f.Ctx(), 2, "t"))
		time.Sleep(5 * time.Minute)
		after := w.Suspects().Groups
		time.Sleep(unownedFor)
		later := w.Suspects().Groups
		kafkatest.Must[kadm.CreatePartitionsResponses](t)(kadm.NewClient(f.Admin).CreatePartitions(f.Ctx(), 1, "t"))
		time.Sleep(3 * time.Minute)
		if again := w.Suspects().Groups; len(before) != 0 || len(after) != 1 || len(later) != 0 || len(again) != 1 {
			t.Errorf("before: %v, after: %v, later: %v, after one more: %v", before, after, later, again)
		}
	})
}

func TestALifeIsBriefByWhenItWasSeenToEnd(t *testing.T) {
	born := time.Date(2026, 12, 18, 12, 0, 0, 0, time.UTC)
	for emptyAfter, want := range map[time.Duration]bool{longRun - 10*time.Second: true, longRun + 30*time.Second: false} {
		r := &watchedGroup{createdAt: born}
		r.addSnapshot(diagnose.GroupSnapshot{At: born.Add(longRun - 20*time.Second), State: "Stable", Members: []diagnose.Member{{ID: "m"}}})
		r.addSnapshot(diagnose.GroupSnapshot{At: born.Add(emptyAfter), State: "Empty"})
		if new(watchedGroups).wasBrief(r) != want {
			t.Errorf("empty after %s: brief is %t", emptyAfter, !want)
		}
	}
}
