package ledger

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

var two = time.Date(2026, 12, 1, 2, 0, 0, 0, time.UTC)

func at(minutes int) time.Time { return two.Add(time.Duration(minutes) * time.Minute) }

// loss is one rebalance after hosts were lost.
func loss(minute int, hosts ...string) Episode {
	var all []diagnose.Loss
	for _, h := range hosts {
		all = append(all, diagnose.Loss{Host: "/" + h, ClientID: "c", By: at(minute)})
	}
	e := Of(all, nil)
	e.Rebalances = 1
	return Episode{Cluster: "main", Group: "orders", Broker: 1, From: at(minute), To: at(minute), Events: e}
}

func keep(episodes ...Episode) (out []Episode) {
	for _, s := range episodes {
		out = Add(out, s)
	}
	return out
}

func words(episodes []Episode) string {
	var lines []string
	for _, s := range episodes {
		line := fmt.Sprintf("%s-%s %d rebalances", s.From.Format("2 15:04"), s.To.Format("2 15:04"), s.Rebalances)
		for _, l := range s.Lost {
			line += fmt.Sprintf(" %s×%d", l.Host, l.Times)
		}
		if n := s.Unnamed(); n > 0 {
			line += fmt.Sprintf(" +%d", n)
		}
		lines = append(lines, line+strings.TrimSuffix(" "+string(s.Class), " "))
	}
	return strings.Join(lines, "\n")
}

func TestEpisodes(t *testing.T) {
	var thrash, apart []Episode
	for m := 0; m < 30*60; m += 10 {
		thrash = append(thrash, loss(m, "a"))
	}
	for m := 0; m < 24*60; m += 20 {
		apart = append(apart, loss(m, "a"))
	}
	verdict := Episode{Cluster: "main", Group: "orders", From: at(3), To: at(3), Events: Events{Class: diagnose.PollInterval}}
	late := verdict
	late.From, late.To = at(14), at(14)
	for name, tc := range map[string]struct {
		episodes []Episode
		want     string
	}{
		"one after the other": {[]Episode{loss(0, "a"), loss(10, "a"), loss(25, "b")}, "1 02:00-1 02:25 3 rebalances a×2 b×1"},
		"peace between them":  {[]Episode{loss(0, "a"), loss(16, "a")}, "1 02:00-1 02:00 1 rebalances a×1\n1 02:16-1 02:16 1 rebalances a×1"},
		"a deploy":            {[]Episode{loss(0, "a", "b"), loss(1, "c", "d"), loss(2, "e", "f", "a")}, "1 02:00-1 02:02 3 rebalances a×2 b×1 c×1 d×1 +2"},
		"a cause, said later": {[]Episode{loss(0, "a"), late}, "1 02:00-1 02:00 1 rebalances a×1 poll-interval"},
		"a cause of nothing":  {[]Episode{verdict}, ""},
		"a cause":             {[]Episode{loss(0, "a"), verdict, loss(5, "a")}, "1 02:00-1 02:05 2 rebalances a×2 poll-interval"},
		"no end":              {thrash, "1 02:00-2 02:00 145 rebalances a×145\n2 02:10-2 07:50 35 rebalances a×35"},
		"condensed":           {Condense(keep(apart...), 2), "1 02:00-2 01:20 71 rebalances a×71\n2 01:40-2 01:40 1 rebalances a×1"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := words(keep(tc.episodes...)); got != tc.want {
				t.Errorf("got\n%s\nwant\n%s", got, tc.want)
			}
		})
	}
}

// The same stall is seen every minute; another one only counts if it is longer.
func TestStandstill(t *testing.T) {
	still := func(p int32, since, until int) Episode {
		return Episode{From: at(until), To: at(until), Events: Events{Still: &Still{Topic: "t", Partition: p, Since: at(since), Until: at(until)}}}
	}
	got := keep(still(1, 0, 5), still(1, 0, 6), still(1, 0, 12), still(2, 9, 14), still(1, 14, 20))
	want := &Still{Topic: "t", Partition: 1, Since: at(0), Until: at(12)}
	if len(got) != 1 || !reflect.DeepEqual(got[0].Still, want) {
		t.Errorf("got %+v", got)
	}
}

func TestNamesAreBounded(t *testing.T) {
	e := Of([]diagnose.Loss{{ClientID: strings.Repeat("ä", 10_000)}}, nil)
	if n := len(e.Lost[0].Client); n > longestName+len("…") || !strings.HasSuffix(e.Lost[0].Client, "ä…") {
		t.Errorf("%d bytes: %s", n, e.Lost[0].Client)
	}
}

func TestTheRestartThatEndsAnEpisodeIsNotItsCause(t *testing.T) {
	for _, tc := range []struct{ earlier, later, want diagnose.Class }{
		{diagnose.PollInterval, diagnose.RollingDeploy, diagnose.PollInterval},
		{diagnose.PollInterval, diagnose.SlowBatch, diagnose.PollInterval},
		{diagnose.StuckPartition, diagnose.RollingDeploy, diagnose.StuckPartition},
		{diagnose.SlowBatch, diagnose.PollInterval, diagnose.PollInterval},
		{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.ProcessGone},
		{"", diagnose.RollingDeploy, diagnose.RollingDeploy},
	} {
		named := func(minute int, c diagnose.Class) Episode {
			return Episode{From: at(minute), To: at(minute), Events: Events{Class: c}}
		}
		if got := keep(loss(0, "a"), named(1, tc.earlier), loss(2, "a"), named(3, tc.later)); got[0].Class != tc.want {
			t.Errorf("%s, then %s: %s, want %s", tc.earlier, tc.later, got[0].Class, tc.want)
		}
	}
}
