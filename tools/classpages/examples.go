package classpages

import (
	"cmp"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/score"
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

// preferred names the case that gives a class its card, where the ranking picks an untypical one.
var preferred = map[diagnose.Class]string{
	"unowned-partition":     "second-service",
	"group-without-members": "mixed-3101-017-stopped",
	"lag-stable-group":      "live-writes-rose",
	"near-eviction":         "lab-4.4.0-short-limit",
	"offset-out-of-range":   "live-below-start",
	"open-transaction":      "live-forgotten",
	"poll-interval":         "loop-2-rejoining",
	"process-gone":          "killed-twice",
	"restart-burst":         "live-4.4.0",
	"rolling-deploy":        "live-4.4.0",
	"session-timeout":       "live-4.4.0",
	"slow-batch":            "live-hangs",
	"undecided":             "mixed-3102-005-old-topic",
}

// pickExample returns the most typical example of a class.
func pickExample(all []Example, class diagnose.Class) (Example, bool) {
	own := slices.DeleteFunc(slices.Clone(all), func(e Example) bool { return e.Diagnosis.Primary().Class != class })
	if len(own) == 0 {
		return Example{}, false
	}
	return slices.MinFunc(own, func(a, b Example) int { return slices.Compare(a.oddities(), b.oddities()) }), true
}

// oddities has a 1 for each way in which an example is untypical, the gravest first.
func (e Example) oddities() []int {
	f := e.Diagnosis.Primary()
	_, logged := f.Fact(logs.CauseFact)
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
