package rules

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// The promises of docs/maintainers/specification.md, for every case. TestAblation holds them with each source taken away.
func TestRankingKeepsItsPromises(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		if text.LogsOnly(&c.Ev) {
			continue
		}
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			checkRanking(t, "nothing", c.Ev, Classify(c.Ev, diagnose.DefaultLimits()).Findings)
		})
	}
}

// checkRanking checks what was found in the evidence.
func checkRanking(t *testing.T, without string, e diagnose.Evidence, found []diagnose.Finding) {
	t.Helper()
	// The facts cost a good part of a diagnosis, and only findings of two classes need them.
	measure := sync.OnceValues(func() (*facts.Facts, []facts.Rule) {
		sorted := e.Sorted()
		f := groups.NewMembership(facts.New(&sorted, diagnose.DefaultLimits()))
		return f.Facts, allRules(f)
	})
	for i, c := range found {
		followsCause := slices.ContainsFunc(found[:i], func(above diagnose.Finding) bool { return above.Subject == c.Subject && isHarmfulCause(above) })
		for _, below := range found[i+1:] {
			if c.Class == diagnose.Undecided && !followsCause && below.Subject == c.Subject && isHarmfulCause(below) && !below.Unrelated {
				t.Errorf("without %s: %q stands above %q", without, c.Headline, below.Headline)
			}
		}
		isRival := func(other diagnose.Finding) bool {
			if other.Class == c.Class {
				return false
			}
			f, rules := measure()
			return shareSign(f, rules, c, other)
		}
		if c.Confidence == diagnose.Confirmed && slices.ContainsFunc(found, isRival) {
			t.Errorf("without %s: %s is confirmed beside a rival", without, c.Class)
		}
	}
}

func finding(c diagnose.Class, subject string, u diagnose.Urgency, given ...diagnose.Fact) diagnose.Finding {
	return diagnose.NewFinding(c, diagnose.Outcome{Answer: diagnose.Yes, Subject: subject, Urgency: u, Facts: given}, nil)
}

// The table of docs/maintainers/specification.md, from top to bottom.
func TestFindingsRankAsDocumented(t *testing.T) {
	aside := finding(diagnose.PartitionsOffline, "cluster c", diagnose.ActNow)
	aside.Aside = true
	want := []diagnose.Finding{
		finding(diagnose.GroupWithoutMembers, "group a", diagnose.ActNow),
		finding(diagnose.BrokerDown, "broker 1", diagnose.Today),
		finding(diagnose.StuckPartition, "group b", diagnose.ActNow),
		finding(diagnose.Undecided, "group c", diagnose.ActNow, diagnose.FactYes("certain", true)),
		finding(diagnose.UnderReplicated, "broker 2", diagnose.Today),
		finding(diagnose.CacheThrash, "broker 3", diagnose.CanWait),
		finding(diagnose.PollInterval, "group d", diagnose.Today),
		finding(diagnose.DiskFull, "broker 4", diagnose.CanWait),
		finding(diagnose.RollingDeploy, "group e", diagnose.NothingToDo),
		aside,
		finding(diagnose.Undecided, "group f", diagnose.Today),
	}
	got := slices.Clone(want)
	slices.Reverse(got)
	for i, f := range rankFindings(got) {
		if f.Subject != want[i].Subject {
			t.Errorf("place %d: %s of %s, want %s of %s", i+1, f.Class, f.Subject, want[i].Class, want[i].Subject)
		}
	}
}

func TestLossesThatAgreeOutrankAnOddOne(t *testing.T) {
	odd := finding(diagnose.ProcessGone, "group a", diagnose.Today, diagnose.FactCount("lost_members", 1))
	agreeing := finding(diagnose.SessionTimeout, "group a", diagnose.Today, diagnose.FactCount("lost_members", 3))
	agreeing.Confidence = diagnose.Likely
	if got := rankFindings([]diagnose.Finding{odd, agreeing}); got[0].Class != agreeing.Class {
		t.Errorf("%s leads", got[0].Class)
	}
}

func TestWhatGoesOnOutranksAnEvictionThatIsOver(t *testing.T) {
	back, loop := diagnose.FactCount("return_seconds", 14), diagnose.FactCount("loop_seconds", 60)
	for name, tc := range map[string]struct {
		quota    diagnose.Urgency
		eviction []diagnose.Fact
		want     diagnose.Class
	}{
		"it is back":        {diagnose.Today, []diagnose.Fact{back}, diagnose.ThrottledClient},
		"it is away":        {diagnose.Today, nil, diagnose.SessionTimeout},
		"it is evicted on":  {diagnose.Today, []diagnose.Fact{back, loop}, diagnose.SessionTimeout},
		"the quota is mild": {diagnose.CanWait, []diagnose.Fact{back}, diagnose.SessionTimeout},
	} {
		all := []diagnose.Finding{finding(diagnose.SessionTimeout, "group a", diagnose.Today, tc.eviction...), finding(diagnose.ThrottledClient, "group a", tc.quota)}
		if got := rankFindings(all)[0].Class; got != tc.want {
			t.Errorf("%s: %s leads", name, got)
		}
	}
}

func TestOnlyAHarmfulCauseStandsAboveAnUnexplainedSign(t *testing.T) {
	stall := finding(diagnose.Undecided, "group a", diagnose.ActNow, diagnose.FactYes("certain", true))
	for _, tc := range []struct {
		other diagnose.Finding
		want  diagnose.Class
	}{
		{finding(diagnose.SessionTimeout, "group a", diagnose.Today), diagnose.SessionTimeout},
		{finding(diagnose.SessionTimeout, "group b", diagnose.Today), diagnose.Undecided},
		{finding(diagnose.RollingDeploy, "group a", diagnose.NothingToDo), diagnose.Undecided},
	} {
		if got := rankFindings(raiseCauses([]diagnose.Finding{stall, tc.other}))[0]; got.Class != tc.want || got.Urgency != diagnose.ActNow {
			t.Errorf("beside %s of %s: %s (%s) leads", tc.other.Class, tc.other.Subject, got.Class, got.Urgency)
		}
	}
}

func TestRivalsForOneSignAreNotConfirmed(t *testing.T) {
	f := facts.New(&diagnose.Evidence{}, diagnose.DefaultLimits())
	f.Health = []diagnose.Health{{Subject: "group a", Signs: []diagnose.Sign{{Kind: diagnose.SignBehind, State: diagnose.Unhealthy}}}}
	for other, want := range map[diagnose.Class]diagnose.Confidence{diagnose.ThrottledClient: diagnose.Likely, diagnose.UnownedPartition: diagnose.Confirmed} {
		got := doubtRivals(f, declared(), []diagnose.Finding{finding(diagnose.HotPartition, "group a", diagnose.Today), finding(other, "group a", diagnose.Today)})
		if got[0].Confidence != want || got[1].Confidence != want {
			t.Errorf("beside %s: %s and %s, want %s", other, got[0].Confidence, got[1].Confidence, want)
		}
	}
}

func TestAGroupThatHasRecoveredYieldsToOtherEvictedGroups(t *testing.T) {
	ranked := rankFindings([]diagnose.Finding{
		finding(diagnose.PollInterval, "group early", diagnose.Today, diagnose.FactCount("return_seconds", 14)),
		finding(diagnose.SessionTimeout, "group late", diagnose.Today, diagnose.FactCount("return_seconds", 200)),
		finding(diagnose.SessionTimeout, "group missing", diagnose.Today),
	})

	for i, want := range []string{"group missing", "group late", "group early"} {
		if ranked[i].Subject != want {
			t.Errorf("place %d has %s, want %s", i+1, ranked[i].Subject, want)
		}
	}
}

func TestANewPauseOutranksAnEvictionThatIsOver(t *testing.T) {
	evicted := time.Date(2026, 1, 1, 3, 0, 0, 0, time.UTC)
	pollTimeout := finding(diagnose.PollInterval, "group a", diagnose.Today,
		diagnose.FactTime("dropped_at", evicted), diagnose.FactCount("return_seconds", 10), diagnose.FactCount("lost_members", 3))

	for name, tc := range map[string]struct {
		after time.Duration
		lived bool
		want  diagnose.Class
	}{
		"it paused afterwards":       {100 * time.Second, true, diagnose.SessionTimeout},
		"it was silent by then":      {50 * time.Second, true, diagnose.PollInterval},
		"it may have been restarted": {100 * time.Second, false, diagnose.PollInterval},
	} {
		pause := finding(diagnose.SessionTimeout, "group a", diagnose.Today,
			diagnose.FactTime("dropped_at", evicted.Add(tc.after)), diagnose.FactCount("delta_seconds", 48),
			diagnose.FactYes("same_process", tc.lived), diagnose.FactCount("lost_members", 1))

		if got := rankFindings([]diagnose.Finding{pollTimeout, pause})[0].Class; got != tc.want {
			t.Errorf("%s: %s leads", name, got)
		}
	}
}
