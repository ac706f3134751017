package changelog

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAChangeIsShownOnlyIfItFitsInTimeAndStillHolds(t *testing.T) {
	at := func(minute int, c diagnose.Change) diagnose.Change {
		c.From, c.To = minutes(minute), minutes(minute)
		return c
	}
	size := func(before, after string) diagnose.Change {
		return diagnose.Change{Aspect: diagnose.AspectRecordSizes, Of: Topic("t"), Kind: diagnose.ChangeRate, Before: before, After: after}
	}
	members := func(left, joined int, hosts ...string) diagnose.Change {
		return diagnose.Change{Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeMembers, Before: "2", After: "2", Left: left, Joined: joined, Names: hosts}
	}
	justAfter := func(c diagnose.Change) diagnose.Change {
		c.From, c.To = t0, t0.Add(onsetSlack/2)
		return c
	}
	only := members(1, 1)
	only.Before, only.After = "1", "1"
	churn := at(-1, members(7, 7))
	churn.Until = minutes(1)
	gone := diagnose.Change{Aspect: diagnose.AspectBrokers, Of: Broker(1), Kind: diagnose.ChangeGone}
	back := diagnose.Change{Aspect: diagnose.AspectBrokers, Of: Broker(1), Kind: diagnose.ChangeAppeared}
	for name, c := range map[string]struct {
		class diagnose.Class
		list  []diagnose.Change
		want  bool
	}{
		"a deploy before a hang":               {diagnose.SlowBatch, []diagnose.Change{at(-2, members(2, 2))}, true},
		"one that worked for ten minutes":      {diagnose.SlowBatch, []diagnose.Change{at(-10, members(2, 2))}, false},
		"one that the last commit came before": {diagnose.SlowBatch, []diagnose.Change{justAfter(members(2, 2))}, true},
		"a crash loop's own restarts":          {diagnose.CrashLoop, []diagnose.Change{justAfter(members(9, 9))}, false},
		"those that began before the onset":    {diagnose.RebalanceStorm, []diagnose.Change{churn}, false},
		"the only member, replaced once":       {diagnose.SlowBatch, []diagnose.Change{at(-2, only)}, true},
		"the only member, replaced twice":      {diagnose.SlowBatch, []diagnose.Change{at(-2, only), at(0, only)}, false},
		"a broker's return before a hang":      {diagnose.SlowBatch, []diagnose.Change{at(-1, back)}, true},
		"one that came as the hang lasted":     {diagnose.SlowBatch, []diagnose.Change{justAfter(back)}, false},
		"one before a crash loop":              {diagnose.CrashLoop, []diagnose.Change{at(-1, back)}, false},
		"restarts on new hosts":                {diagnose.CrashLoop, []diagnose.Change{justAfter(members(9, 9, "10.0.0.9"))}, true},
		"larger records, long before lag":      {diagnose.HotPartition, []diagnose.Change{at(-10, size("6", "90"))}, true},
		"larger records, long before a hang":   {diagnose.SlowBatch, []diagnose.Change{at(-10, size("6", "90"))}, false},
		"a rise in size that has ended":        {diagnose.HotPartition, []diagnose.Change{at(-10, size("6", "90")), at(-5, size("90", "6"))}, false},
		"a broker that is away":                {diagnose.SlowBatch, []diagnose.Change{at(-2, gone)}, true},
		"one that is back":                     {diagnose.SlowBatch, []diagnose.Change{at(-2, gone), at(5, back)}, false},
		"the group's first appearance":         {diagnose.SlowBatch, []diagnose.Change{at(-1, diagnose.Change{Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeAppeared})}, false},
	} {
		r := diagnose.ChangeReport{Onset: t0, Around: diagnose.Surroundings{Subject: Group("g"), Topics: []string{"t"}, Brokers: []string{"1"}}}
		r.List = c.list
		picked := PickJustBefore(r, diagnose.Finding{Class: c.class, Subject: "group g"})
		if got := slices.ContainsFunc(picked, func(x diagnose.Change) bool { return x.Compare(c.list[0]) == 0 }); got != c.want {
			t.Errorf("%s: shown %t", name, got)
		}
	}
}

func TestAHostThatWasAwayForAReadingIsNotNew(t *testing.T) {
	on := func(hosts ...string) (s Snapshot) {
		for _, h := range hosts {
			s.AddMember(h, h)
		}
		return s.sorted()
	}
	between := on("10.0.0.1").inherit(on("10.0.0.1", "10.0.0.2"))
	if got := compare(between, on("10.0.0.2", "10.0.0.3")); len(got) != 1 || !slices.Equal(got[0].Names, []string{"10.0.0.3"}) {
		t.Errorf("got %+v", got)
	}
}
