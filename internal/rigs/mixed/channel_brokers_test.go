package mixed

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestBrokersPlanHasOneEvictionAndJavaClients(t *testing.T) {
	spec, err := DefaultSpec(ChannelBrokers)
	if err != nil {
		t.Fatal(err)
	}
	plan, err := NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}

	sick := slices.DeleteFunc(slices.Clone(plan.Groups), func(g Group) bool { return !g.Sick })
	if len(sick) != 1 || sick[0].FaultAt != evictionAt {
		t.Errorf("the sick groups are %+v, want one that freezes at %d s", sick, evictionAt)
	}
	if !slices.ContainsFunc(plan.Groups, func(g Group) bool { return g.Library == spring }) {
		t.Errorf("no Java client is among %+v", plan.Groups)
	}

	spec.Length = 20 * time.Minute
	if _, err := NewPlan(spec); err == nil || !strings.Contains(err.Error(), "at least 1320 s") {
		t.Errorf("a plan that ends before the card can turn green gets %v", err)
	}
}

func TestScoreBrokers(t *testing.T) {
	restart := version{At: 100, TS: "1", Lines: []string{"🟢 Rolling restart"}}
	eviction := version{At: 420, TS: "2", Lines: []string{"🟠 mail-001 lost a consumer"}}
	thrashing := version{At: 800, TS: "3", Lines: []string{"🟠 Broker 1 evicts fetch sessions"}}
	end := func(at Seconds, headline string) version {
		return version{At: at, TS: "3", Edit: true, Lines: []string{headline}}
	}

	for name, c := range map[string]struct {
		versions []version
		missed   []string
	}{
		"right":       {[]version{restart, eviction, thrashing, end(1400, "🟢 Fixed")}, nil},
		"two threads": {[]version{restart, thrashing, end(1400, "🟢 Fixed")}, []string{"a restart"}},
		"only over":   {[]version{restart, eviction, thrashing, end(1400, "🟢 Over")}, []string{"the last thread"}},
		"too late":    {[]version{restart, eviction, thrashing, end(1461, "🟢 Fixed")}, []string{"reset"}},
		"silent":      {nil, []string{"a restart", "the last thread"}},
	} {
		run := ChannelRun{Until: 1500, FixedAt: 1100, Channels: map[SetupName][]version{Alerts: c.versions}}
		run.Scenario = ChannelBrokers

		if missed := listMissed(run.Score(Alerts)); !slices.EqualFunc(missed, c.missed, strings.HasPrefix) {
			t.Errorf("%s: missed %q, want %q", name, missed, c.missed)
		}
	}
}
