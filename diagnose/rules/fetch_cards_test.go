package rules

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// judgedRun classifies a case of the corpus by name.
func judgedRun(t *testing.T, name string) diagnose.Diagnosis {
	t.Helper()
	c := evidencetest.WithEvidence(t, evidencetest.LoadMeta(t, evidencetest.Path("corpus", filepath.FromSlash(name))))
	return Classify(c.Ev, diagnose.DefaultLimits())
}

func factOf(f diagnose.Finding, name string) (diagnose.Fact, bool) {
	i := slices.IndexFunc(f.Facts, func(x diagnose.Fact) bool { return x.Name == name })
	if i < 0 {
		return diagnose.Fact{}, false
	}
	return f.Facts[i], true
}

func cites(f diagnose.Finding, words string) bool {
	return slices.ContainsFunc(f.Citations, func(c diagnose.Citation) bool { return strings.Contains(c.Value, words) })
}

// Somebody who was just woken reads it in five seconds: whom it is about, and what it
// means. Numbers and mechanism are cited.
func TestBrokersAreSpokenOfInShort(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		for _, f := range Classify(c.Ev, diagnose.DefaultLimits()).Findings {
			if !strings.HasPrefix(f.Subject, "broker") || !f.Class.Decides() || f.Class == diagnose.CoordinatorTrouble || f.Class == diagnose.StrayCommits || f.Basis != "" {
				continue
			}
			words := strings.Fields
			name := strings.TrimPrefix(f.Subject, "broker ")
			if n := len(words(f.Headline)); n > 14 || !strings.Contains(f.Headline, name) || f.Past == "" {
				t.Errorf("%s: %d words: %s (later: %q)", c.Name, n, f.Headline, f.Past)
			}
			means, _, _ := strings.Cut(f.Summary, " Less likely: ")
			said := strings.Split(strings.TrimSuffix(means, "."), ". ")
			if len(said) > 3 || slices.ContainsFunc(said, func(s string) bool { return len(words(s)) > 20 }) {
				t.Errorf("%s: %s", c.Name, f.Summary)
			}
		}
	}
}

// Leadership that Kafka's metadata shows is back, whatever the last scrape says: the
// fact that picks the step says what the headline does.
func TestLeadershipBackByTopology(t *testing.T) {
	f := judgedRun(t, "restart-burst/back-since-the-scrape").Primary()
	if x, _ := factOf(f, "leadership_back"); x.Text != "yes" || !strings.HasSuffix(f.Headline, "leads partitions again") {
		t.Errorf("leadership_back %q: %s", x.Text, f.Headline)
	}
	if !cites(f, "Kafka names it as the leader") {
		t.Errorf("%+v", f.Citations)
	}
}

// REBOOTSTRAP_REQUIRED counts answers, not clients.
func TestRebootstrapCountsResponses(t *testing.T) {
	f := judgedRun(t, "misrouted-sessions/rebootstrap").Primary()
	if !strings.Contains(f.Citations[0].Value, "responses told clients to bootstrap again") {
		t.Error(f.Citations[0].Value)
	}
}

// Where dead sessions make room and a few in use go with them, the card says so, and
// their errors are no riddle beside it.
func TestTurnoverWithAFewLive(t *testing.T) {
	d := judgedRun(t, "dead-session-turnover/run-dead-session-turnover-4.4.0-java-bhnx-after")
	f := d.Primary()
	if f.Class != diagnose.DeadSessionTurnover || !strings.Contains(f.Summary, "7 clients got one harmless error each") {
		t.Errorf("%s: %s", f.Class, f.Summary)
	}
	if len(d.Findings) != 1 {
		t.Errorf("also found: %+v", d.Findings[1:])
	}
	none := judgedRun(t, "dead-session-turnover/lab-4.4.0").Primary()
	if e, _ := factOf(none, "errors"); e.Number == 0 && !strings.Contains(none.Summary, "notice nothing") {
		t.Error(none.Summary)
	}
}

// A check while the follower is down does not see its restarts. The brokers that
// started together with this one are not it, and what its partitions lacked leads to
// the broker that went.
func TestChurnWhileTheFollowerIsDown(t *testing.T) {
	for _, run := range []string{"3.7.2-java-bfb6", "4.4.0-java-bidj"} {
		f := judgedRun(t, "follower-churn/run-follower-churn-restarts-"+run+"-during").Primary()
		if x, ok := factOf(f, "follower"); ok {
			t.Errorf("%s: blames %s", run, x.Text)
		}
		if x, _ := factOf(f, "losses"); x.Number != 2 || !cites(f, "lost a follower 2 times") {
			t.Errorf("%s: losses %v: %+v", run, x.Number, f.Citations)
		}
		after := judgedRun(t, "follower-churn/run-follower-churn-restarts-"+run+"-after").Primary()
		if x, _ := factOf(after, "follower"); x.Text != "broker 3" {
			t.Errorf("%s, after: %q", run, x.Text)
		}
		if _, ok := factOf(after, "losses"); ok {
			t.Errorf("%s, after: losses beside the restarts themselves", run)
		}
	}
}

// What a broker did not do is said for no longer than its process has been there.
func TestSilenceIsNoLongerThanTheProcess(t *testing.T) {
	d := judgedRun(t, "restart-burst/back-since-the-scrape")
	n := 0
	for _, r := range d.RuledOut {
		if strings.Contains(r.Because, "10 min") {
			t.Errorf("%s: %s", r.Class, r.Because)
		}
		if strings.Contains(r.Because, "0 evictions in the 30 s since 2026-11-30T02:29:30Z") {
			n++
		}
	}
	if n == 0 {
		t.Errorf("%+v", d.RuledOut)
	}
}

// A span is the same number in the citation and in the step.
func TestBusiestSpanIsOneNumber(t *testing.T) {
	f := judgedRun(t, "follower-churn/run-follower-churn-restarts-4.4.0-java-bidj-during").Primary()
	if x, _ := factOf(f, "busiest_seconds"); x.Number != 19 || !cites(f, "within 19 s") {
		t.Errorf("%v: %+v", x.Number, f.Citations)
	}
}

// Evictions come in waves 120 s apart, so half a minute without one says nothing against thrashing.
func TestYoungBrokerIsClearedOfThrashingByItsFreeSlots(t *testing.T) {
	for name, want := range map[string]string{"restart-burst/back-since-the-scrape": "the cache has room", "restart-burst/over": "0 evictions in"} {
		d := judgedRun(t, name)
		i := slices.IndexFunc(d.RuledOut, func(r diagnose.RuledOut) bool { return r.Class == diagnose.CacheThrash })
		if i < 0 || !strings.Contains(d.RuledOut[i].Because, want) {
			t.Errorf("%s: want %q among %+v", name, want, d.RuledOut)
		}
	}
}
