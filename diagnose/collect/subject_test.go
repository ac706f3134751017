package collect

import (
	"testing/synctest"

	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"

	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A name that nobody uses is said so, whatever kind of thing it names.
func TestSubjectsThatAreNotThere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := busy(t)
		id := func(n int32) *int32 { return &n }
		for name, c := range map[string]struct {
			r      diagnose.Request
			status diagnose.Status
			text   string
		}{
			"a broker":             {diagnose.Request{Target: diagnose.Target{Broker: id(1)}}, diagnose.StatusOK, ""},
			"no broker":            {diagnose.Request{Target: diagnose.Target{Broker: id(77)}}, diagnose.StatusEmpty, "there is no broker 77; the cluster has 0, 1, 2"},
			"a group":              {diagnose.Request{Target: diagnose.Target{Group: "idle"}}, diagnose.StatusOK, ""},
			"no group":             {diagnose.Request{Target: diagnose.Target{Group: "ordesr"}}, diagnose.StatusEmpty, "there is no group ordesr. Did you mean orders?"},
			"a group that is gone": {diagnose.Request{Target: diagnose.Target{Group: "gone"}}, diagnose.StatusEmpty, "there is no group gone"},
			"no topic":             {diagnose.Request{Target: diagnose.Target{Topic: "nope"}}, diagnose.StatusEmpty, "there is no topic nope"},
			"the cluster":          {diagnose.Request{}, diagnose.StatusOK, ""},
			"a name for a broker":  {diagnose.Request{Unresolved: "-1"}, diagnose.StatusPartial, "the alert names “-1”, which is not known to be a broker"},
		} {
			e := f.collect(f.runner(&fakeMetrics{}, nil), c.r)
			if r := e.TargetReading; r.Status != c.status || !strings.HasPrefix(r.Error, c.text) {
				t.Errorf("%s: %+v, want %s %q", name, r, c.status, c.text)
			}
			d := rules.Classify(e, diagnose.DefaultLimits()).Primary()
			if c.status == diagnose.StatusEmpty && (d.Class != diagnose.Undecided || !strings.HasPrefix(strings.ToLower(d.Summary), strings.ToLower(c.text))) {
				t.Errorf("%s: %s, %q", name, d.Class, d.Summary)
			}
		}
	})
}

func TestNear(t *testing.T) {
	all := []string{"orders", "orders-eu", "billing", "a", "log"}
	for name, want := range map[string]string{
		"order": "orders or orders-eu", "ORDERS": "orders or orders-eu", "biling": "billing", "bliling": "billing", "bilingg": "billing",
		"payments": "", "dig": "", "lgo": "log",
	} {
		if want != "" {
			want = ". Did you mean " + want + "?"
		}
		if got := didYouMean(near(name, all)); got != want {
			t.Errorf("%q: %q, want %q", name, got, want)
		}
	}
}

// A group that was there and had no members was deleted; one that had some is a case
// for the rules.
func TestDeletedGroup(t *testing.T) {
	at := time.Date(2026, 11, 30, 2, 0, 0, 0, time.UTC)
	member := []diagnose.Member{{ID: "a"}}
	for name, c := range map[string]struct {
		g    diagnose.Group
		want bool
	}{
		"never seen":               {diagnose.Group{}, false},
		"its end is written down":  {diagnose.Group{History: diagnose.GroupHistory{Records: []diagnose.GroupRecord{{At: at, Tombstone: true}}}}, true},
		"seen without members":     {diagnose.Group{Snapshots: []diagnose.GroupSnapshot{{At: at, State: "Empty"}}}, true},
		"seen with members":        {diagnose.Group{Snapshots: []diagnose.GroupSnapshot{{At: at, State: "Stable", Members: member}}}, false},
		"its last record is alive": {diagnose.Group{History: diagnose.GroupHistory{Records: []diagnose.GroupRecord{{At: at}}}}, false},
	} {
		if _, got := deletedAt(c.g); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
