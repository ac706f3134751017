package timeline

import (
	"strconv"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAnOutageDoesNotMakeAServiceAJob(t *testing.T) {
	start := time.Date(2026, 11, 30, 2, 0, 0, 0, time.UTC)
	for first, want := range map[time.Duration]time.Duration{6 * time.Minute: 0, 4 * time.Minute: 0, time.Minute: 5 * time.Minute} {
		var g diagnose.Group
		at := start
		for i, lasts := range []time.Duration{first, 5 * time.Minute, 2 * time.Minute, time.Minute} {
			s := diagnose.GroupSnapshot{At: at}
			if i%2 == 0 {
				s.Members = []diagnose.Member{{ID: "m"}}
			}
			g.Snapshots, at = append(g.Snapshots, s), at.Add(lasts)
		}
		if got := FindJobPause(Build(&g, at).Runs); got != want {
			t.Errorf("after a first run of %s its usual pause is %s, want %s", first, got, want)
		}
	}
}

func TestARestartDoesNotCutAServiceIntoRuns(t *testing.T) {
	var g diagnose.Group
	at := askedAt
	for i, lasts := range []time.Duration{time.Hour, 23 * time.Second, 13 * time.Minute, 16 * time.Minute, 2 * time.Minute, time.Minute} {
		s := diagnose.GroupSnapshot{At: at}
		if i%2 == 0 {
			s.Members = []diagnose.Member{{ID: "m"}}
		}
		g.Snapshots, at = append(g.Snapshots, s), at.Add(lasts)
	}
	if got := FindJobPause(Build(&g, at).Runs); got != 0 {
		t.Errorf("its outage passes for a usual pause of %s", got)
	}
}

func TestAGroupLacksOnlyMembersThatItHadForLong(t *testing.T) {
	for _, c := range []struct {
		name  string
		sizes []int // 30 s apart
		want  bool
	}{
		{"two left", []int{3, 2, 1}, true},
		{"one came back", []int{3, 2, 3}, false},
		{"a deploy starts the new one first", []int{3, 4, 3, 4, 3}, false},
		{"all left a new group", []int{0, 2, 0}, true},
	} {
		var g diagnose.Group
		for i, n := range c.sizes {
			s := diagnose.GroupSnapshot{At: ago(300 - 30*i)}
			for id := range n {
				s.Members = append(s.Members, diagnose.Member{ID: strconv.Itoa(id)})
			}
			g.Snapshots = append(g.Snapshots, s)
		}
		if got := Build(&g, askedAt).Shrank; got.To.IsZero() == c.want {
			t.Errorf("%s: %+v", c.name, got)
		}
	}
}
