package rules

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

var diagnosesDir = flag.String("diagnoses", "", "write each case's whole diagnosis into this folder, to compare two versions")

const fullGolden = "diagnosis.golden.json"

// TestCorpusVerdicts keeps one line a case. It holds no words, so a rewording leaves it alone.
func TestCorpusVerdicts(t *testing.T) {
	sample.SkipLong(t)
	var lines bytes.Buffer
	for _, c := range evidencetest.WholeCorpus(t) {
		if c.Primary == "" {
			continue // only scored
		}
		d := Classify(c.Ev, diagnose.DefaultLimits())
		fmt.Fprintf(&lines, "%s\t%s\n", c.Name, formatVerdicts(d))
		if *diagnosesDir != "" {
			writeDiagnosis(t, filepath.Join(*diagnosesDir, c.Name+".json"), evidencetest.EncodeDiagnosis(t, d))
		}
	}
	evidencetest.Golden(t, evidencetest.Path("verdicts.golden.tsv"), lines.Bytes())
}

func formatVerdicts(d diagnose.Diagnosis) string {
	var out []string
	for _, f := range d.Findings {
		out = append(out, fmt.Sprintf("%s of %s (%s, %s)", f.Class, f.Subject, f.Confidence, f.Urgency))
	}
	return strings.Join(out, "; ")
}

func writeDiagnosis(t *testing.T, path string, whole []byte) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, whole, 0o644); err != nil {
		t.Fatal(err)
	}
}

// TestCorpusExamples keeps two whole diagnoses a class for a reviewer to read: a case
// that holds and a near miss.
func TestCorpusExamples(t *testing.T) {
	sample.SkipLong(t)
	type kind struct {
		class diagnose.Class
		near  bool
	}
	candidates := map[kind][]evidencetest.CorpusCase{}
	for _, c := range evidencetest.ListCorpus(t) {
		if k := (kind{c.Class, c.Near}); c.Primary != "" {
			candidates[k] = append(candidates[k], c)
		}
	}
	for _, cases := range candidates {
		example := evidencetest.WithEvidence(t, chooseExample(cases))
		d := Classify(example.Ev, diagnose.DefaultLimits())
		evidencetest.Golden(t, filepath.Join(example.Dir, fullGolden), evidencetest.EncodeDiagnosis(t, d))
		for _, c := range cases {
			if c.Name != example.Name && hasFullGolden(c) {
				t.Errorf("%s and %s both have a %s: delete one", example.Name, c.Name, fullGolden)
			}
		}
	}
}

// chooseExample stays with the case that has the golden, so that a new case moves no
// file. Otherwise it prefers a recording.
func chooseExample(cases []evidencetest.CorpusCase) evidencetest.CorpusCase {
	i := slices.IndexFunc(cases, hasFullGolden)
	if i < 0 {
		i = slices.IndexFunc(cases, func(c evidencetest.CorpusCase) bool { return c.Provenance == "recorded" })
	}
	return cases[max(i, 0)]
}

func hasFullGolden(c evidencetest.CorpusCase) bool {
	_, err := os.Stat(filepath.Join(c.Dir, fullGolden))
	return err == nil
}
