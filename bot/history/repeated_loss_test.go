package history

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// episode loses consumers a number of hours before the newest one, at 02:10.
func episode(before time.Duration, hosts ...string) ledger.Episode {
	at := time.Date(2026, 12, 9, 2, 10, 0, 0, time.UTC).Add(-before)
	var losses []diagnose.Loss
	for _, h := range hosts {
		losses = append(losses, diagnose.Loss{Host: "/" + h, By: at})
	}
	return ledger.Episode{Group: "orders", From: at, To: at, Events: ledger.Of(losses, nil)}
}

const day = 24 * time.Hour

// What isn't true of each time is never said.
func TestHabit(t *testing.T) {
	for _, tc := range []struct {
		name     string
		episodes []ledger.Episode
		want     string
	}{
		{"at one hour", []ledger.Episode{episode(0, "a"), episode(day, "a"), episode(3*day-50*time.Minute, "a")},
			"Third time in 7 days that only a left the group, always between 2026-12-09T02:00:00Z and 2026-12-09T04:00:00Z."},
		{"around midnight", []ledger.Episode{episode(150*time.Minute, "a"), episode(day+2*time.Hour, "a"), episode(2*day+3*time.Hour, "a")},
			"Third time in 7 days that only a left the group, always between 2026-12-08T23:00:00Z and 2026-12-09T01:00:00Z."},
		{"at any hour", []ledger.Episode{episode(0, "a"), episode(day, "a"), episode(40*time.Hour, "a")}, "Third time in 7 days that only a left the group."},
		{"in one night", []ledger.Episode{episode(0, "a"), episode(time.Hour, "a"), episode(2*time.Hour, "a"), episode(2*time.Hour+20*time.Minute, "a")},
			"Fourth time in 24 hours that only a left the group."},
		{"beside deploys", []ledger.Episode{episode(0, "a"), episode(day, "a", "b", "c"), episode(2*day, "a"), episode(3*day, "b", "c"), episode(4*day, "a")},
			"Third time in 7 days that only a left the group, always between 2026-12-09T02:00:00Z and 2026-12-09T03:00:00Z."},
		{"long ago", []ledger.Episode{episode(0, "a"), episode(day, "a"), episode(8*day, "a")}, ""},
		{"twice", []ledger.Episode{episode(0, "a"), episode(day, "a")}, ""},
		{"another one, too", []ledger.Episode{episode(0, "a"), episode(day, "a"), episode(2*day, "b"), episode(3*day, "a")}, ""},
		{"now it was a deploy", []ledger.Episode{episode(0, "a", "b"), episode(day, "a"), episode(2*day, "a"), episode(3*day, "a")}, ""},
		{"nobody was lost now", []ledger.Episode{episode(0), episode(day, "a"), episode(2*day, "a"), episode(3*day, "a")}, ""},
		{"nothing", nil, ""},
	} {
		got := ""
		if h, ok := FindRepeatedLoss(tc.episodes, time.Date(2026, 12, 9, 3, 0, 0, 0, time.UTC)); ok {
			got = h.String()
		}
		if got != tc.want {
			t.Errorf("%s: got\n%s\nwant\n%s", tc.name, got, tc.want)
		}
	}
}

func TestEpisodeWords(t *testing.T) {
	one := ledger.Of([]diagnose.Loss{{Host: "/10.2.7.31", ClientID: "pay-a"}}, nil)
	one.Rebalances = 2
	often := ledger.Join(ledger.Episode{Events: one}, ledger.Episode{Events: one})
	still := ledger.Episode{Events: ledger.Events{Still: &ledger.Still{Topic: "orders", Partition: 3, Since: seven, Until: seven.Add(42 * time.Minute)}}}
	slow := often
	slow.Class = diagnose.PollInterval
	threads := []diagnose.Loss{{Host: "/a", ClientID: "c-1"}, {Host: "/a", ClientID: "c-2"}}
	for _, tc := range []struct {
		episode ledger.Episode
		want    string
	}{
		{ledger.Episode{Events: one}, "2 rebalances, only 10.2.7.31 (pay-a) left the group"},
		{slow, "Poll timeout: 4 rebalances, only 10.2.7.31 (pay-a) left the group, twice"},
		{ledger.Episode{Events: ledger.Of(threads, nil)}, "2 consumers left the group on a: c-1 and c-2"},
		{ledger.Episode{Events: ledger.Of(threads, []diagnose.Member{{Host: "/b"}})}, "Only a left the group"},
		{episode(0, "a", "b"), "2 consumers left the group: a and b"},
		{episode(0, "a", "b", "c", "d", "e", "f"), "6 consumers left the group, first a"},
		{still, "orders-3 was stuck for 42 minutes"},
	} {
		if got := EpisodeWords(tc.episode); got != tc.want {
			t.Errorf("got %q, want %q", got, tc.want)
		}
	}
}

// A broker's restart is one line, not one for each group.
func TestMoments(t *testing.T) {
	var episodes []ledger.Episode
	for _, g := range []string{"a", "b", "c", "d"} {
		x := episode(time.Hour, g)
		x.Group = g
		episodes = append(episodes, x)
	}
	got := Moments(append([]ledger.Episode{episode(0, "x")}, episodes...))
	if len(got) != 2 || got[0].Words != "Only x left the group" || got[1].Words != "4 consumers left their groups" || len(got[1].Groups) != 4 {
		t.Errorf("got %+v", got)
	}
}
