package wording

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestClusterAnswerListsGroupsWorstFirst(t *testing.T) {
	d := diagnose.Diagnosis{
		Target: diagnose.Target{Cluster: "prod"}, Survey: diagnose.Survey{Groups: 214, Unjudged: 1},
		Health:         []diagnose.Health{{Subject: "group backfill", State: diagnose.Recovering}, {Subject: "group ship", Signs: []diagnose.Sign{{Kind: diagnose.SignMembersLost}}}},
		FurthestBehind: []diagnose.GroupLag{{Group: "backfill", Lag: 90000}, {Group: "pay", Lag: 1082}, {Group: "web", Lag: 7}},
		Findings: []diagnose.Finding{
			{Class: diagnose.StuckPartition, Subject: "group pay", Headline: "pay is stuck", Urgency: diagnose.ActNow},
			{Class: diagnose.RollingDeploy, Subject: "group web", Headline: "web was redeployed", Urgency: diagnose.NothingToDo},
			{Class: diagnose.OffsetRewound, Subject: "group mail", Headline: "mail was rewound", Urgency: diagnose.Today},
			{Class: diagnose.Undecided, Subject: "group mail", Headline: "mail has stalled", Urgency: diagnose.ActNow},
			{Class: diagnose.SessionTimeout, Subject: "group ship", Headline: "ship lost a consumer", Urgency: diagnose.Today},
		},
	}
	m := Answer(View{Target: d.Target, Diagnosis: &d})
	got := []string{m.Title.String()}
	for _, line := range m.Details[0].Lines {
		got = append(got, line.String())
	}
	want := []string{
		"🔴 Cluster prod: 3 of 214 groups need attention — Act now", "🔴 pay is stuck — Act now", "🔴 mail has stalled — Act now",
		"🟠 ship lost a consumer — Fix in working hours; it keeps up now", "Catching up: backfill",
		"Furthest behind: backfill (lag 90,000), pay (lag 1,082) and web (lag 7)", "Not checked: 1 group. Ask about one by name.",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

// Another broker's trouble doesn't take the headline from what was asked about.
func TestAnswerBeginsWithItsSubject(t *testing.T) {
	restart := diagnose.Finding{Class: diagnose.RestartBurst, Subject: "broker 1", Headline: "Broker 1 restarted", Urgency: diagnose.NothingToDo}
	down := diagnose.Finding{Class: diagnose.BrokerDown, Subject: "broker 1", Headline: "Broker 1 is offline", Urgency: diagnose.ActNow}
	well := func(subject string) diagnose.Health {
		return diagnose.Health{Subject: subject, State: diagnose.Healthy}
	}
	topic, readers := diagnose.Target{Topic: "payments"}, []diagnose.Health{well("group a"), well("group b")}
	for _, c := range []struct {
		target diagnose.Target
		health []diagnose.Health
		found  diagnose.Finding
		want   string
	}{
		{diagnose.Target{Broker: new(int32(2))}, []diagnose.Health{well("broker 2")}, restart, "🟢 Broker 2 is up — "},
		{diagnose.Target{Broker: new(int32(2))}, []diagnose.Health{well("broker 2")}, down, "🔴 Broker 2 is up; broker 1 is offline — "},
		{diagnose.Target{Broker: new(int32(1))}, []diagnose.Health{well("broker 1")}, restart, "🟢 Broker 1 restarted — "},
		{topic, readers, restart, "🟢 Topic payments: 2 of 2 readers are healthy — "},
		{topic, readers, down, "🔴 Topic payments: 2 of 2 readers are healthy; broker 1 is offline — "},
		{topic, nil, restart, "🟢 Topic payments: I see no group that reads it — "},
	} {
		d := diagnose.Diagnosis{Target: c.target, Health: c.health, Findings: []diagnose.Finding{c.found}}
		if c.target.Topic != "" {
			d.Survey.Groups = len(c.health)
		}
		if m := Answer(View{Target: c.target, Diagnosis: &d}); !strings.HasPrefix(m.Title.String(), c.want) || !strings.Contains(m.Text, "roker 1") {
			t.Errorf("got %q, want %q", m.Text, c.want)
		}
	}
}

func TestClusterAnswerCountsOnlyGroupsThatAreStillInTrouble(t *testing.T) {
	back, loop := diagnose.FactCount("return_seconds", 14), diagnose.FactCount("loop_seconds", 60)
	cardOf := func(subject string) []OpenIncident {
		return []OpenIncident{{Headline: subject + " is in trouble", Urgency: diagnose.Today, card: &openCard{subject: subject}}}
	}

	for name, c := range map[string]struct {
		facts        []diagnose.Fact
		open         []OpenIncident
		count, first string
	}{
		"its consumer is back":   {[]diagnose.Fact{back}, nil, "has recovered from an eviction", "Recovered: group pay"},
		"its consumer is away":   {nil, nil, "needs attention", "🟠 Group pay"},
		"it is evicted on":       {[]diagnose.Fact{back, loop}, nil, "needs attention", "🟠 Group pay"},
		"its card is still open": {[]diagnose.Fact{back}, cardOf("group pay"), "needs attention", "🟠 Group pay"},
		"only a card can tell":   {[]diagnose.Fact{back}, cardOf("group ship"), "needs attention", "🟠 group ship"},
	} {
		diagnosis := diagnose.Diagnosis{
			Target: diagnose.Target{Cluster: "prod"},
			Survey: diagnose.Survey{Groups: 2},
			Health: []diagnose.Health{{Subject: "group pay", State: diagnose.Healthy}, {Subject: "group ship", State: diagnose.HealthUnknown}},
			Findings: []diagnose.Finding{{
				Class: diagnose.SessionTimeout, Family: diagnose.FamilyEvictionTrigger, Urgency: diagnose.Today,
				Subject: "group pay", Headline: "Group pay lost a consumer", Facts: c.facts,
			}},
		}

		answer := Answer(View{Target: diagnosis.Target, Diagnosis: &diagnosis, OpenIncidents: c.open})
		if got := answer.Title.String(); !strings.HasPrefix(got, "🟠 Cluster prod: 1 of 2 groups "+c.count) {
			t.Errorf("%s: the title is %q", name, got)
		}
		if got := answer.Details[0].Lines[0].String(); !strings.HasPrefix(got, c.first) {
			t.Errorf("%s: the list begins with %q", name, got)
		}
	}
}

func TestUnjudgedReadersAreNotCountedAsUnhealthy(t *testing.T) {
	for groups, want := range map[int]string{1: "I can't tell whether the only reader is healthy", 3: "I can't tell whether its 3 readers are healthy"} {
		if got := (survey{}).describeCount(diagnose.Survey{Groups: groups, Unjudged: groups}, "reader"); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAClusterCanWaitNoLongerThanItsGroups(t *testing.T) {
	diagnosis := diagnose.Diagnosis{
		Target: diagnose.Target{Cluster: "prod"},
		Survey: diagnose.Survey{Groups: 2},
		Findings: []diagnose.Finding{
			{Class: diagnose.SessionTimeout, Urgency: diagnose.Today, Subject: "group pay", Headline: "Group pay lost a consumer"},
			{
				Class: diagnose.LagStableGroup, Urgency: diagnose.Today, Subject: "group ship", Headline: "Group ship is falling behind",
				Impact: &diagnose.Impact{UrgentInSeconds: 2400},
			},
		},
	}

	answer := Answer(View{Target: diagnosis.Target, Diagnosis: &diagnosis})
	if got := answer.Title.String(); !strings.HasSuffix(got, "Act within 40 minutes for group ship") {
		t.Errorf("the title is %q", got)
	}
	if got := answer.Details[0].Lines[1].String(); !strings.HasSuffix(got, "Act within 40 minutes") {
		t.Errorf("its line is %q", got)
	}
}
