package changelog

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestOnlyWhatCanCauseATroubleComesJustBefore(t *testing.T) {
	setting := func(key, before, after string) diagnose.Change {
		return diagnose.Change{
			Aspect: diagnose.AspectBrokerSettings, Of: Broker(1), Kind: diagnose.ChangeSetting, Key: key, Before: before, After: after,
		}
	}

	fewerSlots := setting(diagnose.SettingCacheSlots, "1000", "100")
	fewerThreads := setting("num.io.threads", "8", "1")
	started := diagnose.Change{Aspect: diagnose.AspectStarts, Of: Broker(1), Kind: diagnose.ChangeStarted}
	assignor := diagnose.Change{Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeAssignor}
	denial := diagnose.Change{Aspect: diagnose.AspectACLs, Of: Topic("t"), Kind: diagnose.ChangeDeny, Key: "READ", After: "yes"}
	writes := diagnose.Change{Aspect: diagnose.AspectRates, Of: Topic("t"), Kind: diagnose.ChangeRate, Before: "6", After: "90"}

	eviction := diagnose.Finding{Class: diagnose.SessionTimeout, Family: diagnose.FamilyEvictionTrigger, Subject: "group g"}
	thrashing := diagnose.Finding{Class: diagnose.CacheThrash, Subject: "broker 1"}
	ofGroup := func(class diagnose.Class) diagnose.Finding { return diagnose.Finding{Class: class, Subject: "group g"} }

	for name, c := range map[string]struct {
		change  diagnose.Change
		finding diagnose.Finding
		want    int
	}{
		"fewer slots before thrashing":     {fewerSlots, thrashing, 1},
		"more slots before thrashing":      {setting(diagnose.SettingCacheSlots, "100", "110"), thrashing, 0},
		"fewer threads before thrashing":   {fewerThreads, thrashing, 0},
		"a restart before thrashing":       {started, thrashing, 0},
		"fewer slots before an eviction":   {fewerSlots, eviction, 0},
		"fewer threads before an eviction": {fewerThreads, eviction, 1},
		"a restart before an eviction":     {started, eviction, 1},
		"more writes before an eviction":   {writes, eviction, 0},
		"a restart before a poll timeout":  {started, ofGroup(diagnose.PollInterval), 0},
		"a restart before a hot partition": {started, ofGroup(diagnose.HotPartition), 0},
		"a restart before fencing":         {started, ofGroup(diagnose.DuplicateStaticID), 0},
		"a deploy before fencing":          {assignor, ofGroup(diagnose.DuplicateStaticID), 1},
		"an ACL before denied access":      {denial, ofGroup(diagnose.AccessDenied), 1},
		"an ACL before a failed login":     {denial, ofGroup(diagnose.LoginFailed), 0},
		"an ACL before throttling":         {denial, ofGroup(diagnose.ThrottledClient), 0},
	} {
		c.change.From, c.change.To = minutes(-1), minutes(-1)

		report := newReportOnGroup(c.change)
		if !isOfGroup(c.finding) {
			report.Around = diagnose.Surroundings{Subject: Broker(1)}
		}

		if got := PickJustBefore(report, c.finding); len(got) != c.want {
			t.Errorf("%s: %d changes, want %d", name, len(got), c.want)
		}
	}
}

func newReportOnGroup(changes ...diagnose.Change) diagnose.ChangeReport {
	return diagnose.ChangeReport{
		Changes: diagnose.Changes{List: changes},
		Onset:   t0,
		Around:  diagnose.Surroundings{Subject: Group("g"), Topics: []string{"t"}, Brokers: []string{"1"}},
	}
}

func TestABoundedReportKeepsNoBrokerAwayThatIsBack(t *testing.T) {
	report := newReportOnGroup(
		diagnose.Change{Aspect: diagnose.AspectBrokers, Of: Broker(1), Kind: diagnose.ChangeGone, From: minutes(-3), To: minutes(-3)},
		diagnose.Change{Aspect: diagnose.AspectBrokers, Of: Broker(1), Kind: diagnose.ChangeAppeared, From: minutes(-2), To: minutes(-2)},
	)
	for i := range maxReported - 1 {
		at := minutes(5 + i)
		report.List = append(report.List, diagnose.Change{Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeMembers, After: "2", From: at, To: at})
	}

	hang := diagnose.Finding{Class: diagnose.SlowBatch, Subject: "group g"}
	if got := PickJustBefore(*finish(report, hang), hang); len(got) > 0 {
		t.Errorf("just before: %+v", got)
	}
}

func TestAFirstStartComesJustBeforeOnlyTroubleThatBeganWithIt(t *testing.T) {
	resize := func(minute int, before, after string, joined int) diagnose.Change {
		return diagnose.Change{
			Aspect: diagnose.AspectGroups, Of: Group("g"), Kind: diagnose.ChangeMembers,
			Before: before, After: after, Joined: joined, From: minutes(minute), To: minutes(minute),
		}
	}
	hang := diagnose.Finding{Class: diagnose.SlowBatch, Subject: "group g"}

	for name, c := range map[string]struct {
		report diagnose.ChangeReport
		want   int
	}{
		"it worked at first":   {newReportOnGroup(resize(-2, "0", "90", 90)), 0},
		"it failed at once":    {newReportOnGroup(resize(-1, "0", "90", 90)), 1},
		"a start after a stop": {newReportOnGroup(resize(-9, "90", "0", 0), resize(-2, "0", "90", 90)), 1},
	} {
		if got := PickJustBefore(c.report, hang); len(got) != c.want {
			t.Errorf("%s: %d changes, want %d", name, len(got), c.want)
		}
	}
}
