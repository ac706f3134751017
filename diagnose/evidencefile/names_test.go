package evidencefile_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// verdict is what has to stay.
func verdict(e diagnose.Evidence) string {
	var out []string
	for _, f := range rules.Classify(e, diagnose.DefaultLimits()).Findings {
		kind, _, _ := strings.Cut(f.Subject, " ")
		out = append(out, string(f.Class)+" "+string(f.Confidence)+" "+kind)
	}
	return strings.Join(out, ", ")
}

// Some cases of each class, those whose verdict rests on a client's name among them.
func TestOtherNamesGiveTheSameVerdict(t *testing.T) {
	sample.SkipLong(t)
	cases, err := filepath.Glob("../testdata/corpus/*/*/case.json")
	if err != nil || len(cases) < 1000 {
		t.Fatal(len(cases), err)
	}
	n := map[string]int{}
	for _, path := range cases {
		class := filepath.Dir(filepath.Dir(path))
		if n[class]++; n[class] > 2 && !strings.Contains(path, "kgo") || !sample.Has(path, 16) {
			continue
		}
		e := evidencetest.WithEvidence(t, evidencetest.LoadMeta(t, filepath.Dir(path))).Ev
		hidden, err := evidencefile.NewNames().Hide(e)
		if err != nil {
			t.Fatal(path, err)
		}
		if was, now := verdict(e), verdict(hidden); was != now {
			t.Errorf("%s: the verdict was\n%s\nand with other names is\n%s", path, was, now)
		}
	}
}

func TestNoNameIsLeft(t *testing.T) {
	shop := func(s string) string { return strings.ReplaceAll(s, "GROUP", "Webshop") }
	e := diagnose.Evidence{
		Schema: diagnose.SchemaVersion, At: time.Unix(1_790_000_000, 0).UTC(), WindowSeconds: 600, Target: diagnose.Target{Cluster: "acme-prod", Group: shop("GROUP")},
		Trigger: &diagnose.Trigger{AlertName: "KafkaLag", RunbookURL: "https://wiki.acme.example/x", Labels: map[string]string{"alertname": "KafkaLag", "team": "tigers"}},
		Groups: []diagnose.Group{{ID: shop("GROUP"), Reading: diagnose.Reading{Status: diagnose.StatusOK, Source: shop(`lag{group="GROUP"} of 10.7.1.9`)}, Snapshots: []diagnose.GroupSnapshot{{
			State: "Stable", Members: []diagnose.Member{{ID: shop("consumer-GROUP-1-5b0bd7de-3d56-4f0c-8d1f-0f6f6f2ed2c8"), ClientID: shop("consumer-GROUP-1"), Host: "/10.7.1.9"}},
		}}}},
	}
	names := evidencefile.NewNames()
	hidden, err := names.Hide(e)
	if err != nil {
		t.Fatal(err)
	}
	data, err := diagnose.Encode(hidden)
	if err != nil {
		t.Fatal(err)
	}
	for _, secret := range []string{"webshop", "acme", "tigers", "10.7.1.9"} {
		if strings.Contains(strings.ToLower(string(data)), secret) {
			t.Errorf("%s is still there:\n%s", secret, data)
		}
	}
	g := hidden.Groups[0]
	m := g.Snapshots[0].Members[0]
	if m.ClientID != "consumer-"+g.ID+"-1" || m.ID != m.ClientID+"-5b0bd7de-3d56-4f0c-8d1f-0f6f6f2ed2c8" || hidden.Target.Group != g.ID {
		t.Errorf("what belongs together has to be seen: group %s, client %s, member %s", g.ID, m.ClientID, m.ID)
	}
	if !strings.Contains(g.Source, g.ID) || hidden.Trigger.AlertName != "KafkaLag" || e.Groups[0].ID != "Webshop" {
		t.Errorf("source %s, alert %s, and the evidence itself has %s", g.Source, hidden.Trigger.AlertName, e.Groups[0].ID)
	}
}

func TestPrincipalsAndHostsLeaveNoTraceInASentence(t *testing.T) {
	for _, name := range []string{"2a05:d018::17", "User:Иванов", "User:0b0e3d1c-8f55-4c1e-9a57-3f1d2c4b5a69"} {
		n, secret := evidencefile.NewNames(), strings.TrimPrefix(name, "User:")
		as := n.Name(name)
		if got := n.Text("at 06:05:30 `" + name + "` came"); strings.Contains(as, secret) || got != "at 06:05:30 `"+as+"` came" {
			t.Errorf("%s is %s, and in a sentence: %s", name, as, got)
		}
	}
}
