package classpages

import (
	"cmp"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/logcause"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/score"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// An Example is a case of the corpus with its verdict.
type Example struct {
	Name      string
	Recorded  bool
	Diagnosis diagnose.Diagnosis
}

// LoadExamples diagnoses the corpus, and keeps the cases whose verdict is the expected one.
func LoadExamples(corpus fs.FS) ([]Example, error) {
	var examples []Example
	for c, err := range score.Load(corpus) {
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.Name, err)
		}
		if c.Set == score.HeldOut {
			continue
		}
		if d := rules.Classify(c.Evidence, diagnose.DefaultLimits()); d.Primary().Class == c.True() {
			examples = append(examples, Example{Name: c.Name, Recorded: c.Provenance == score.Recorded, Diagnosis: d})
		}
	}
	return examples, nil
}

// rankExamples returns the examples of a class, the most typical first.
func rankExamples(all []Example, class diagnose.Class) []Example {
	own := slices.DeleteFunc(slices.Clone(all), func(e Example) bool { return e.Diagnosis.Primary().Class != class })
	slices.SortStableFunc(own, func(a, b Example) int { return slices.Compare(a.oddities(), b.oddities()) })
	return own
}

// oddities has a 1 for each way in which an example is untypical, the gravest first.
func (e Example) oddities() []int {
	f := e.Diagnosis.Primary()
	_, logged := f.Fact(logcause.FactName)
	var out []int
	for _, odd := range []bool{
		e.Name != string(f.Class)+"/"+preferred[f.Class],
		logged,
		!strings.HasPrefix(e.Name, string(f.Class)+"/") || strings.Contains(e.Name, "/near-"),
		f.Basis == diagnose.BasisLogs,
		f.Urgency == diagnose.UrgencyUnknown,
		!e.Recorded,
		isKIP848(e.Diagnosis) || !speaksJava(e.Diagnosis),
		f.Confidence != diagnose.Confirmed,
		len(e.Diagnosis.Findings) > 1,
	} {
		if odd {
			out = append(out, 1)
		} else {
			out = append(out, 0)
		}
	}
	return out
}

func textFact(d diagnose.Diagnosis, name string) string {
	f, _ := d.Primary().Fact(name)
	return f.Text
}

func isKIP848(d diagnose.Diagnosis) bool { return textFact(d, "protocol") == "consumer" }

// speaksJava says that the steps name settings as Java's client does.
func speaksJava(d diagnose.Diagnosis) bool {
	lib := cmp.Or(diagnose.Library(textFact(d, "library")), diagnose.ClientIDLibrary(textFact(d, "client"), textFact(d, "group")))
	return lib == "" || lib == diagnose.LibraryJava
}

// withFacts returns a diagnosis whose primary finding has these facts in place of its own of their names.
func withFacts(d diagnose.Diagnosis, facts ...diagnose.Fact) diagnose.Diagnosis {
	f := d.Primary()
	f.Facts = slices.DeleteFunc(slices.Clone(f.Facts), func(old diagnose.Fact) bool {
		return old.Name == logcause.FactName || slices.ContainsFunc(facts, func(x diagnose.Fact) bool { return x.Name == old.Name })
	})
	f.Facts = append(f.Facts, facts...)
	d.Findings = []diagnose.Finding{f}
	return d
}

// withSpareFacts adds those of the facts that the primary finding lacks.
func withSpareFacts(d diagnose.Diagnosis, facts []diagnose.Fact) diagnose.Diagnosis {
	var missing []diagnose.Fact
	for _, x := range facts {
		_, known := d.Primary().Fact(x.Name)
		if !known && x.Name != logcause.FactName && !slices.ContainsFunc(missing, func(m diagnose.Fact) bool { return m.Name == x.Name }) {
			missing = append(missing, x)
		}
	}
	return withFacts(d, missing...)
}

var (
	stepCondition = regexp.MustCompile(`(?m)^    when: .*\n`)
	textEquality  = regexp.MustCompile(`^(\w+) == "([^"]*)"$`)
)

// loadUnconditional returns the playbooks without the conditions of their steps, so that the
// product's own code can word a step that no example reaches.
func loadUnconditional(set *playbooks.Set) (*playbooks.Set, error) {
	overlay := fstest.MapFS{}
	for _, book := range set.List() {
		overlay[string(book.Class)+".yaml"] = &fstest.MapFile{Data: stepCondition.ReplaceAll(set.Source(book.Class), nil)}
	}
	return playbooks.Load(overlay)
}

func findStep(set *playbooks.Set, d diagnose.Diagnosis, id string) (playbooks.StepView, bool) {
	for _, s := range set.Steps(d) {
		if s.ID == id && s.Playbook == d.Primary().Class {
			return s.View, true
		}
	}
	return playbooks.StepView{}, false
}

// fillStep words a step with the values of the first example that reaches it. If none does, it
// takes the first with which the step can be worded. It also returns the diagnosis that it used.
func (p *page) fillStep(def playbooks.StepDef) (playbooks.StepView, diagnose.Diagnosis, bool) {
	for _, e := range p.examples {
		if view, ok := findStep(p.set, e.Diagnosis, def.ID); ok {
			return view, e.Diagnosis, true
		}
	}
	var asked []diagnose.Fact
	if m := textEquality.FindStringSubmatch(def.When); m != nil {
		asked = append(asked, diagnose.FactText(m[1], m[2]))
	}
	for _, e := range p.examples {
		d := withFacts(e.Diagnosis, append(asked, madeUp[p.key(def.ID)]...)...)
		if view, ok := p.forceStep(d, def.ID); ok {
			return view, d, true
		}
	}
	return playbooks.StepView{}, diagnose.Diagnosis{}, false
}

// forceStep words a step whatever its condition says. Values that d lacks come from other examples.
func (p *page) forceStep(d diagnose.Diagnosis, id string) (playbooks.StepView, bool) {
	if view, ok := findStep(p.unconditional, d, id); ok {
		return view, true
	}
	var spare []diagnose.Fact
	for _, e := range p.examples {
		spare = append(spare, e.Diagnosis.Primary().Facts...)
	}
	spare = slices.DeleteFunc(spare, func(f diagnose.Fact) bool { return f.Name == "library" || f.Name == "protocol" })
	return findStep(p.unconditional, withSpareFacts(d, spare), id)
}
