package changelog

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// readGroup lists one group at a minute. Its members run on the host that their id begins with.
func readGroup(j *ChangeLog, minute int, topic string, members ...string) {
	var s Snapshot
	for _, id := range members {
		s.AddMember(id, "/"+id[:1])
	}
	if topic != "" {
		s.Values = []Value{{Kind: diagnose.ChangeSubscription, Item: topic, Text: Present}}
	}
	at := minutes(minute)
	j.Observe(Reading{Aspect: diagnose.AspectGroups, Extent: Visible, Began: at, Ended: at, Snapshots: map[diagnose.Entity]Snapshot{Group("g"): s}})
}

func minutes(n int) time.Time { return t0.Add(time.Duration(n) * time.Minute) }

func TestARollingDeployIsOneChangeAcrossARestart(t *testing.T) {
	j := New()
	var readings []byte
	var pages []diagnose.Change
	for minute, members := range []string{"a1 b1", "a1 b1 c2", "b1 c2", "", "c2 d2"} {
		topic := "t"
		if members == "" {
			topic = "" // an empty group tells no subscription
		}
		readGroup(j, minute, topic, strings.Fields(members)...)
		c, err := j.Checkpoint()
		if readings, pages = c.Readings, append(pages, c.Changes...); err != nil || j.Open(readings, pages, minutes(minute)) != nil {
			t.Fatal("no checkpoint", err)
		}
	}
	want := []diagnose.Change{{
		Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeMembers, Before: "2", After: "2", Joined: 3, Left: 3,
		Names: []string{"c", "d"}, From: minutes(0), To: minutes(1), Until: minutes(4),
	}}
	if got := j.List(t0, minutes(5), everything); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
	readGroup(j, 9, "u", "c2")
	if got := j.List(minutes(5), minutes(9), everything); len(got) != 3 {
		t.Errorf("%+v, want a member that left, and a topic for another", got)
	}
}

func TestWhatIsNoChange(t *testing.T) {
	for name, between := range map[string]func(*ChangeLog){
		"another cluster under the same name": func(j *ChangeLog) { j.Identify("other") },
		"damaged readings":                    func(j *ChangeLog) { _ = j.Open([]byte("{"), nil, t0) },
		"a closed change log":                 (*ChangeLog).Close,
	} {
		j := New()
		j.Identify("one")
		readGroup(j, 1, "t", "a1")
		between(j)
		readGroup(j, 2, "u", "b1")
		if got := j.List(t0, minutes(2), everything); len(got) > 0 {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestDatedChangesAreRecordedOnce(t *testing.T) {
	record := func(minute int, timeouts ...int32) (r diagnose.GroupRecord) {
		for _, ms := range timeouts {
			r.Members = append(r.Members, diagnose.RecordMember{SessionTimeoutMS: ms, RebalanceTimeoutMS: 300_000})
		}
		r.At = minutes(minute)
		return r
	}
	records := []diagnose.GroupRecord{record(-600, 45_000, 45_000), record(1, 45_000, 10_000), record(2), record(3, 10_000, 10_000)}
	j := New()
	for _, n := range []int{2, 4, 4} {
		e := diagnose.Evidence{At: minutes(4), Groups: []diagnose.Group{{ID: "g", History: diagnose.GroupHistory{Records: records[:n]}}}}
		changes, _ := FindDated(&e, Group("g"), t0)
		j.Add(e.At, changes...)
	}
	want := []diagnose.Change{{
		Aspect: diagnose.AspectTimeouts, Of: Group("g"), Kind: diagnose.ChangeSetting, Key: "session.timeout.ms", Before: "45000", After: "10000",
		From: minutes(1), To: minutes(1), Until: minutes(3),
	}}
	if got := j.List(t0, minutes(4), everything); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestATopicThatWentDuringALongDowntimeIsAskedFor(t *testing.T) {
	j, back := New(), t0.Add(30*time.Hour)
	j.Observe(Reading{Aspect: diagnose.AspectTopics, Extent: Visible, Began: t0, Ended: t0, Snapshots: map[diagnose.Entity]Snapshot{Topic("t"): {}}})
	j.Observe(Reading{Aspect: diagnose.AspectTopics, Extent: Visible, Began: back, Ended: back})
	for _, at := range []time.Time{back.Add(time.Minute), back.Add(2 * time.Minute)} {
		if missing := j.ListMissing(diagnose.AspectTopics, at, time.Minute); len(missing) != 1 {
			t.Errorf("at %s missing: %v", at, missing)
		}
		j.Observe(Reading{Aspect: diagnose.AspectTopics, Extent: Visible, Began: at, Ended: at})
	}
}

func TestRestartsOfOneMemberAreNoDeploy(t *testing.T) {
	for last, wantStayed := range map[string]int{"a1 b4": 1, "a2 b3": 0} {
		j := New()
		for minute, members := range []string{"a1 b1", "a1 b1 b2", "a1 b2", "a1 b3", last} {
			readGroup(j, minute, "t", strings.Fields(members)...)
		}
		if got := j.List(t0, minutes(5), everything); len(got) != 1 || got[0].Stayed != wantStayed || IsDeploy(got[0]) != (wantStayed == 0) {
			t.Errorf("until %s: %+v", last, got)
		}
	}
}

func TestLossesAreNoPartOfAGroupsStart(t *testing.T) {
	j := New()
	for minute, members := range []string{"", "a1", "a1 b1", "a1 b2", "a1 b3"} {
		readGroup(j, minute, "t", strings.Fields(members)...)
	}
	var left []int
	for _, c := range j.List(t0, minutes(5), func(c diagnose.Change) bool { return c.Kind == diagnose.ChangeMembers }) {
		left = append(left, c.Left)
	}
	if len(left) != 2 || left[0] != 0 || left[1] != 2 {
		t.Errorf("members that left, by change: %v, want 0 and 2", left)
	}
}
