package rules

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// newerOnly are removals that take away all that was seen of a newer event, or of
// where else it was: what is left is certain of itself. As patterns of path.Match.
var newerOnly = []string{
	// The description alone saw the next member of the deploy leave.
	"rolling-deploy/*-during without group * described",
	// The description alone saw a second member go with it, as at a removal by an admin.
	"poll-interval/loop-[67]-* without group * described",
	// Its records alone show that the group ran only once.
	"coordinator-trouble/near-console-consumer without group debug-1 history",
	// One broker of two: nothing is left that says there is another.
	"misrouted-sessions/* without broker 1 ",
	// Only the leader counts its shrinks.
	"isr-flapping/leader* without broker 2 ",
	// Only the one broker counts fenced writes; the topic itself still gets records.
	"writes-rejected/two-producers-fence without broker*",
}

func isNewerOnly(name string) bool {
	return slices.ContainsFunc(newerOnly, func(p string) bool { ok, err := path.Match(p, name); return err == nil && ok })
}

// TestAblation takes away one piece after the other. A class may become open,
// a symptom that a cause had explained may surface; nothing becomes confirmed
// that was not. The ranking keeps its promises.
func TestAblation(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			whole := Classify(c.Ev, diagnose.DefaultLimits())
			was := evidencetest.Confirmed(whole)
			hasRivals := !text.LogsOnly(&c.Ev) && (len(whole.Findings) > 1 || len(c.Not) > 0)
			for _, r := range evidencetest.Removals(c.Ev) {
				if !sample.Has(c.Name+r.What, 8) {
					continue
				}
				e := evidencetest.LightClone(c.Ev)
				r.From(&e)
				d := Classify(e, diagnose.DefaultLimits())
				for f := range evidencetest.Confirmed(d) {
					if !was[f] && !isNewerOnly(c.Name+" without "+r.What) {
						t.Errorf("without %s: confirmed %s, but with everything it is %s (%s)", r.What, f, whole.Primary().Class, whole.Primary().Confidence)
					}
				}
				if len(d.Findings) == 0 {
					t.Errorf("without %s: no finding", r.What)
				}
				if hasRivals {
					checkRanking(t, r.What, e, d.Findings)
				}
			}
		})
	}
}

// TestShuffle permutes every list: the answer does not change.
func TestShuffle(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			want := evidencetest.EncodeDiagnosis(t, Classify(c.Ev, diagnose.DefaultLimits()))
			for seed := range sample.Size[uint64](3, 1) {
				e := evidencetest.Clone(c.Ev)
				shuffle(rand.New(rand.NewPCG(seed, 7)), reflect.ValueOf(&e).Elem())
				if got := evidencetest.EncodeDiagnosis(t, Classify(e, diagnose.DefaultLimits())); !bytes.Equal(want, got) {
					t.Fatalf("seed %d: %s", seed, evidencetest.FirstDifference(want, got))
				}
			}
		})
	}
}

// shuffle permutes every slice below v.
func shuffle(r *rand.Rand, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			shuffle(r, v.Elem())
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			return
		}
		for i := range v.NumField() {
			shuffle(r, v.Field(i))
		}
	case reflect.Map:
		for _, k := range v.MapKeys() {
			item := reflect.New(v.Type().Elem()).Elem()
			item.Set(v.MapIndex(k))
			shuffle(r, item)
			v.SetMapIndex(k, item)
		}
	case reflect.Slice:
		for i := range v.Len() {
			shuffle(r, v.Index(i))
		}
		swap := reflect.Swapper(v.Interface())
		r.Shuffle(v.Len(), func(i, j int) { swap(i, j) })
	default:
	}
}

var dateOf = regexp.MustCompile(`\d{4}-\d\d-\d\dT`)

// TestTimeShift moves every time by whole days: the answer is the same but for
// the dates. By an odd amount: the same classes and confidences.
func TestTimeShift(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			want := Classify(c.Ev, diagnose.DefaultLimits())
			days := Classify(shifted(c.Ev, -37*24*time.Hour), diagnose.DefaultLimits())
			a := dateOf.ReplaceAll(evidencetest.EncodeDiagnosis(t, want), []byte("T"))
			b := dateOf.ReplaceAll(evidencetest.EncodeDiagnosis(t, days), []byte("T"))
			if !bytes.Equal(a, b) {
				t.Errorf("by days: %s", evidencetest.FirstDifference(a, b))
			}
			odd := Classify(shifted(c.Ev, 5*time.Hour+17*time.Minute+31*time.Second), diagnose.DefaultLimits())
			if got, want := evidencetest.Verdicts(odd), evidencetest.Verdicts(want); !slices.Equal(got, want) {
				t.Errorf("by an odd amount: %v, want %v", got, want)
			}
		})
	}
}

func shifted(e diagnose.Evidence, by time.Duration) diagnose.Evidence {
	e = evidencetest.Clone(e)
	evidencefile.Shift(&e, by)
	return e
}

// TestRoundTrip: a decoded file encodes to the same bytes and classifies the
// same.
func TestRoundTrip(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		if !sample.Has("round trip of "+c.Name, 3) {
			continue
		}
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			first, err := diagnose.Encode(c.Ev)
			if err != nil {
				t.Fatal(err)
			}
			e, err := diagnose.Decode(first)
			if err != nil {
				t.Fatal(err)
			}
			second, err := diagnose.Encode(e)
			if err != nil {
				t.Fatal(err)
			}
			if !bytes.Equal(first, second) {
				t.Errorf("encoding is not stable: %s", evidencetest.FirstDifference(first, second))
			}
			want := evidencetest.EncodeDiagnosis(t, Classify(c.Ev, diagnose.DefaultLimits()))
			if got := evidencetest.EncodeDiagnosis(t, Classify(e, diagnose.DefaultLimits())); !bytes.Equal(want, got) {
				t.Errorf("classifies otherwise: %s", evidencetest.FirstDifference(want, got))
			}
			var d diagnose.Diagnosis
			if err := json.Unmarshal(want, &d); err != nil {
				t.Fatal(err)
			}
			if got := evidencetest.EncodeDiagnosis(t, d); !bytes.Equal(want, got) {
				t.Errorf("the diagnosis does not survive JSON: %s", evidencetest.FirstDifference(want, got))
			}
		})
	}
}

// TestContract checks what every diagnosis promises: citations that resolve,
// known classes, lists that are never null, and the facts that the rule
// declares.
func TestContract(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			d := Classify(c.Ev, diagnose.DefaultLimits())
			if raw := evidencetest.EncodeDiagnosis(t, d); bytes.Contains(raw, []byte(`": null`)) {
				for _, key := range []string{"findings", "citations", "alternatives", "ruled_out", "blind_spots", "leaves_open", "not_judged"} {
					if bytes.Contains(raw, []byte(`"`+key+`": null`)) {
						t.Errorf("%s is null", key)
					}
				}
			}
			for _, f := range d.Findings {
				checkFinding(t, c.Ev, f)
			}
			seen := map[diagnose.Class]bool{}
			for _, r := range d.RuledOut {
				if seen[r.Class] || r.Because == "" {
					t.Errorf("ruled out twice, or without an observation: %+v", r)
				}
				seen[r.Class] = true
				if slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == r.Class }) {
					t.Errorf("%s is found and ruled out", r.Class)
				}
			}
			for _, b := range d.BlindSpots {
				if len(b.LeavesOpen) == 0 || b.Status == "" {
					t.Errorf("blind spot %+v leaves nothing open, or has no status", b)
				}
			}
		})
	}
}

func checkFinding(t *testing.T, e diagnose.Evidence, f diagnose.Finding) {
	t.Helper()
	entry, known := diagnose.Lookup(f.Class)
	if !known || entry.Family != f.Family || f.Headline == "" || f.Urgency == "" {
		t.Errorf("%s does not stand in the catalogue like this", f.Class)
	}
	if f.Summary == "" || f.Subject == "" || f.Confidence == "" {
		t.Errorf("%s lacks a summary, subject or confidence: %+v", f.Class, f)
	}
	for _, c := range f.Citations {
		if !evidencetest.HasPath(e, c.Path) {
			t.Errorf("%s cites %s, which is not in the evidence", f.Class, c.Path)
		}
		if c.Value == "" {
			t.Errorf("%s cites %s without words", f.Class, c.Path)
		}
	}
	for _, a := range f.Alternatives {
		if _, ok := diagnose.Lookup(a.Class); !ok || a.Because == "" || a.Class == f.Class {
			t.Errorf("%s has a wrong alternative: %+v", f.Class, a)
		}
	}
	if len(f.Alternatives) > 0 && f.Decides == "" {
		t.Errorf("%s has alternatives and does not say what decides", f.Class)
	}
	if f.Confidence == diagnose.Confirmed && len(f.Missing)+len(f.Alternatives) > 0 {
		t.Errorf("%s is confirmed with something missing: %+v", f.Class, f)
	}
	checkFacts(t, f)
}

// checkFacts holds a finding against the facts its rule declares: playbooks
// are linted against the declaration.
func checkFacts(t *testing.T, f diagnose.Finding) {
	t.Helper()
	rules := Rules()
	r := rules[slices.IndexFunc(rules, func(r diagnose.Rule) bool { return r.Class == f.Class })]
	for _, x := range f.Facts {
		if x.Name == logs.CauseFact {
			continue // any class may have it; it selects the step, and no playbook reads it
		}
		if !slices.ContainsFunc(r.Provides, func(s diagnose.FactSpec) bool { return s.Name == x.Name && s.Unit == x.Unit }) {
			t.Errorf("%s does not declare the fact %s (%s)", f.Class, x.Name, x.Unit)
		}
	}
	for _, s := range r.Provides {
		if _, ok := f.Fact(s.Name); !ok && !s.Optional {
			t.Errorf("%s lacks the fact %s, which is not optional", f.Class, s.Name)
		}
	}
}

// TestCompleteness: each class with a rule has a case in which it holds and a
// near miss, and each case is filed under a class.
func TestCompleteness(t *testing.T) {
	holds, near := map[diagnose.Class]int{}, map[diagnose.Class]int{}
	for _, c := range evidencetest.ListCorpus(t) {
		if _, ok := diagnose.Lookup(c.Class); !ok {
			t.Errorf("%s: no such class", c.Name)
		}
		if c.Provenance != "recorded" && c.Provenance != "synthetic" || c.Truth == "" || c.Notes == "" {
			t.Errorf("%s: provenance, truth and notes are needed", c.Name)
		}
		switch {
		case c.Near:
			near[c.Class]++
		case c.Primary == c.Class:
			holds[c.Class]++
		case c.Primary == "" && c.Injected == c.Class:
			// Played by the cache model: only scored.
		default:
			t.Errorf("%s: primary is %s, so it belongs there or is a near miss", c.Name, c.Primary)
		}
	}
	for _, class := range JudgedClasses() {
		if holds[class] == 0 || near[class] == 0 {
			t.Errorf("%s has %d cases and %d near misses, needs one of each", class, holds[class], near[class])
		}
	}
}

// TestPure: the core reaches no network, no Kafka, no Prometheus, no Slack,
// also not through a dependency.
func TestPure(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", ".").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, p := range strings.Fields(string(out)) {
		root, _, _ := strings.Cut(p, "/")
		switch {
		case p == "net/netip": // addresses as values; it opens nothing
		case strings.Contains(p, "/go-edlib"), strings.HasSuffix(p, "/crlf"), strings.HasPrefix(p, "golang.org/x/text/"): // functions of text
		case strings.HasSuffix(p, "/pkg/kerr"): // the table of Kafka's error codes
		case p == "net", root == "net", p == "os/exec", p == "database/sql":
			t.Errorf("diagnose depends on %s", p)
		case strings.Contains(root, ".") && !strings.HasPrefix(p, "github.com/kafka-oncall/kafka-oncall/"):
			t.Errorf("diagnose depends on %s", p)
		}
	}
}

// TestRulesTable prints the rules; the docs show the table.
func TestRulesTable(t *testing.T) {
	var b bytes.Buffer
	b.WriteString("# Rules\n\nWhat each class needs, what must hold, and what makes it certain. Written by a test from the rules themselves.\n")
	for _, r := range Rules() {
		entry, _ := diagnose.Lookup(r.Class)
		fmt.Fprintf(&b, "\n## %s\n\n%s — %s. Family: %s.\n", r.Class, entry.Headline, entry.Meaning, entry.Family)
		list(&b, "Needs", words(r.Needs))
		list(&b, "Conditions", r.Conditions)
		list(&b, "One of these", lost.ListConditions(r.Class))
		list(&b, "Corroboration", r.Corroboration)
		list(&b, "Explains", words(r.Explains))
		fmt.Fprintf(&b, "\nRests on: %s.\n", r.Source)
		if len(r.Provides) > 0 {
			b.WriteString("\n| fact | unit | meaning |\n|---|---|---|\n")
		}
		for _, p := range r.Provides {
			optional := ""
			if p.Optional {
				optional = " (may be missing)"
			}
			fmt.Fprintf(&b, "| `%s` | %s | %s%s |\n", p.Name, p.Unit, p.Meaning, optional)
		}
	}
	evidencetest.Golden(t, evidencetest.Path("rules.golden.md"), b.Bytes())
}

func words[T ~string](in []T) []string {
	var out []string
	for _, v := range in {
		out = append(out, "`"+string(v)+"`")
	}
	return out
}

func list(b *bytes.Buffer, title string, items []string) {
	if len(items) == 0 {
		return
	}
	fmt.Fprintf(b, "\n%s:\n\n", title)
	for _, i := range items {
		fmt.Fprintf(b, "- %s\n", i)
	}
}

// TestRulesDeclare: a rule says what it needs, what must hold and where that
// comes from, and every fact has a name, a unit and a meaning.
func TestRulesDeclare(t *testing.T) {
	seen := map[diagnose.Class]bool{}
	for _, r := range allRules(nil) {
		if seen[r.Class] {
			t.Errorf("%s has two rules", r.Class)
		}
		seen[r.Class] = true
		if len(r.Conditions)+len(lost.ListConditions(r.Class)) == 0 || r.Source == "" || len(r.Needs) == 0 && r.Class != diagnose.Undecided && r.Class != diagnose.UnexplainedAlert {
			t.Errorf("%s: needs, conditions and source must be declared", r.Class)
		}
		if logsOnly := slices.Equal(r.Needs, []diagnose.Need{diagnose.NeedLogs}); r.Judge == nil && r.Class.Decides() && r.Class != diagnose.Anomaly && !logsOnly {
			t.Errorf("%s has no predicate", r.Class)
		}
		names := map[string]bool{}
		for _, p := range r.Provides {
			if names[p.Name] || p.Unit == diagnose.UnitNone || p.Meaning == "" {
				t.Errorf("%s: fact %q is declared twice, or without unit or meaning", r.Class, p.Name)
			}
			names[p.Name] = true
		}
	}
}

func BenchmarkClassify(b *testing.B) {
	var largest evidencetest.CorpusCase
	for _, c := range evidencetest.WholeCorpus(b) {
		if c.Size > largest.Size {
			largest = c
		}
	}
	b.Logf("%s: %d bytes", largest.Name, largest.Size)
	b.ReportAllocs()
	for b.Loop() {
		Classify(largest.Ev, diagnose.DefaultLimits())
	}
}
