package playbooks

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

func TestOlderOverlaysKeepTheirSteps(t *testing.T) {
	facts := []diagnose.Fact{
		diagnose.FactCount("restarts", 1), diagnose.FactCount("errors", 0), diagnose.FactCount("capacity", 64),
		diagnose.FactCount("demand_consumers", 90), diagnose.FactCount("demand_followers", 2),
	}
	for _, c := range []struct {
		class               diagnose.Class
		step, text, warning string
	}{
		{diagnose.FollowerChurn, `when: once == "yes" and errors == 0, text: Wait.`, "Wait.", "joins several"},
		{diagnose.FollowerChurn, `when: once != "yes", text: Wait.`, "", ""},
		{diagnose.CacheSaturated, `text: "{without_session} of {demand}"`, "28 of 92", ""},
		{diagnose.LeakingClient, `text: "{evicted}; {new_connections}"`, "only dead sessions were evicted; the rate of new connections is not known", ""},
		{diagnose.PollInterval, `text: "It held {partitions}."`, "It held (unknown).", "no longer collected"},
		{diagnose.PollInterval, `text: Run it., command: "restart {coordinator}"`, "", "no longer collected"},
		{diagnose.PollInterval, `text: Wait., when: leaves == 0`, "", "no longer collected"},
		{diagnose.PollInterval, `text: "{leaves}", compute: [{name: leaves, expr: "3", show: "{leaves}"}]`, "3", ""},
		{diagnose.PollInterval, `text: "{basis}", compute: [{name: basis, expr: "3", show: "{basis}"}]`, "3", "hides"},
	} {
		file := fmt.Sprintf("class: %s\nmeaning: m\nimpact: i\nsteps: [{id: one, title: T, safety: look, verify: {read: r, shows: s, wait: 1m}, %s}]", c.class, c.step)
		set := &Set{byClass: playbooksByClass{}}
		if ps := set.addOverlay(fstest.MapFS{"p.yaml": {Data: []byte(file)}}); len(ps) > 0 {
			t.Fatal(ps)
		}
		var rule []diagnose.Rule
		for _, r := range rules.Rules() {
			if r.Class == c.class {
				rule = append(rule, r)
			}
		}
		problems, warnings := Review(set, rule)
		if got := Problems(warnings).Error(); len(problems) > 0 || !strings.Contains(got, c.warning) || c.warning == "" && got != "" {
			t.Errorf("%s: problems %v, warnings %v", c.step, problems, warnings)
		}
		text := ""
		if st, ok := set.Next(diagnose.Diagnosis{Findings: []diagnose.Finding{{Class: c.class, Facts: facts}}}, nil); ok {
			text = st.Text
		}
		if text != c.text {
			t.Errorf("%s: says %q, want %q", c.step, text, c.text)
		}
		set.byClass.get(c.class).overlay = false
		if problems, _ := Review(set, rule); c.warning != "" && len(problems) == 0 {
			t.Errorf("%s: passes in a built-in playbook", c.step)
		}
	}
}

func TestNoRuleProvidesARetiredFact(t *testing.T) {
	for _, r := range rules.Rules() {
		retired := (&playbook{Playbook: Playbook{Class: r.Class}, overlay: true}).retiredTypes()
		for _, f := range append(CommonFacts(), r.Provides...) {
			if retired[f.Name] != nil {
				t.Errorf("%s provides %s again: take it out of retiredFacts", r.Class, f.Name)
			}
		}
	}
}
