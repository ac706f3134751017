//go:build long

package mixed

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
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
	if !slices.ContainsFunc(plan.Groups, func(g Group) bool { return g.Library == stage.Spring }) {
		t.Errorf("no Java client is among %+v", plan.Groups)
	}

	spec.Length = 20 * time.Minute
	if _, err := NewPlan(spec); err == nil || !strings.Contains(err.Error(), "at least 1320 s") {
		t.Errorf("a plan that ends before the card can turn green gets %v", err)
	}
}

func TestScoreBrokers(t *testing.T) {
	restart := stage.Version{At: 100, TS: "1", Lines: []string{"🟢 Rolling restart"}}
	eviction := stage.Version{At: 420, TS: "2", Lines: []string{"🟠 mail-001 lost a consumer"}}
	thrashing := stage.Version{At: 800, TS: "3", Lines: []string{"🟠 Broker 1 evicts fetch sessions"}}
	end := func(at stage.Seconds, headline string) stage.Version {
		return stage.Version{At: at, TS: "3", Edit: true, Lines: []string{headline}}
	}

	for name, c := range map[string]struct {
		versions []stage.Version
		missed   []string
	}{
		"right":       {[]stage.Version{restart, eviction, thrashing, end(1400, "🟢 Fixed")}, nil},
		"two threads": {[]stage.Version{restart, thrashing, end(1400, "🟢 Fixed")}, []string{"a restart"}},
		"only over":   {[]stage.Version{restart, eviction, thrashing, end(1400, "🟢 Over")}, []string{"the last thread"}},
		"too late":    {[]stage.Version{restart, eviction, thrashing, end(1461, "🟢 Fixed")}, []string{"reset"}},
		"silent":      {nil, []string{"a restart", "the last thread"}},
	} {
		run := ChannelRun{Until: 1500, FixedAt: 1100, Channels: map[stage.SetupName][]stage.Version{stage.Alerts: c.versions}}
		run.Scenario = ChannelBrokers

		if missed := listMissed(run.Score(stage.Alerts)); !slices.EqualFunc(missed, c.missed, strings.HasPrefix) {
			t.Errorf("%s: missed %q, want %q", name, missed, c.missed)
		}
	}
}
