package rules

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// leaking is evidence of a leak at broker 3, which a case may add to.
func leaking(change func(b *diagnose.Broker)) diagnose.Evidence {
	b := synthetic.Stable(3)
	b.Sessions, b.Made = synthetic.Climbing(100, 700), 0.02
	e := synthetic.World(synthetic.Stable(1), synthetic.Stable(2), b).Evidence()
	change(&e.Brokers[2])
	return e
}

// TestLikelyClientOfALeak: of those that are not known to reuse a session those with
// fewest connections; the library of the groups' consumers has many.
func TestLikelyClientOfALeak(t *testing.T) {
	java := diagnose.Software{Name: "apache-kafka-java", Version: "3.9.2", Connections: 40}
	long := strings.Repeat("ü", 5000)
	for name, c := range map[string]struct {
		software []diagnose.Software
		want     string
	}{
		"not read":     {nil, ""},
		"known for it": {[]diagnose.Software{java, {Name: "exporter", Version: "0.9", Connections: 1}, {Name: "sarama", Version: "1.26.1", Connections: 3}}, ""},
		"a tool beside the groups' own library": {[]diagnose.Software{{Name: "house-consumer", Version: "1", Connections: 40}, {Name: "exporter", Version: "0.9", Connections: 1}, {Name: "kafka-oncall", Version: "1", Connections: 1}},
			"exporter 0.9 (1 connection)"},
		"Sarama before 1.30 gives no name": {[]diagnose.Software{java, {Name: "unknown", Version: "unknown", Connections: 6}}, "clients that give no name (4 connections)"},
		"known to reuse":                   {[]diagnose.Software{java, {Name: "kgo", Version: "v1.22.3", Connections: 2}, {Name: "exporter", Version: "0.9", Connections: 9}}, "exporter 0.9 (9 connections)"},
		"replica fetchers give no name":    {[]diagnose.Software{java, {Name: "unknown", Version: "unknown", Connections: 2}}, ""},
		"a long name":                      {[]diagnose.Software{{Name: long, Connections: 3}}, long[:2*39] + "… (3 connections)"},
	} {
		f := Classify(leaking(func(b *diagnose.Broker) {
			if c.software != nil {
				synthetic.Connected(c.software...)(b)
			}
		}), diagnose.DefaultLimits()).Primary()
		if f.Class != diagnose.LeakingClient {
			t.Fatalf("%s: %s", name, f.Class)
		}
		if got := textOf(f, "likely_clients"); got != c.want {
			t.Errorf("%s: %q", name, got)
		}
		if _, certain := f.Fact("suspect"); certain != (name == "known for it") || certain != (f.Confidence == diagnose.Confirmed) {
			t.Errorf("%s: a suspect by name and %s", name, f.Confidence)
		}
	}
}

// TestLikelyClientOfRecordedRuns: the lab's leaking client gives the name exporter 0.9
// and is in no group. The consumers that suffer are never named.
func TestLikelyClientOfRecordedRuns(t *testing.T) {
	leaks := 0
	dirs, err := filepath.Glob(evidencetest.Path("corpus", string(diagnose.LeakingClient), "run-*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, dir := range dirs {
		c := evidencetest.LoadMeta(t, dir)
		if c.Set == "held-out" {
			continue
		}
		f := Classify(evidencetest.WithEvidence(t, c).Ev, diagnose.DefaultLimits()).Primary()
		if f.Class != diagnose.LeakingClient {
			continue
		}
		leaks++
		if who := textOf(f, "likely_clients"); strings.Contains(c.Name, "-during") != (strings.HasPrefix(who, "exporter 0.9 (1 connection)")) || strings.Contains(who, "kafka-lab-consumer") {
			t.Errorf("%s: %s", c.Name, who)
		}
	}
	if leaks < 4 {
		t.Errorf("%d leaks were looked at", leaks)
	}
}

func textOf(f diagnose.Finding, name string) string {
	x, _ := f.Fact(name)
	return x.Text
}

// The recording has three true causes at once, which a corpus case can't say: a thrashing
// cache, a rolling restart, and groups without members. Its alert is about the cache.
func TestThrashLeadsAfterARollingRestart(t *testing.T) {
	if p := classifyRecording(t, "thrash-after-restart", func(*diagnose.Evidence) {}).Primary(); p.Class != diagnose.CacheThrash {
		t.Errorf("%s: %s", p.Class, p.Headline)
	}
}
