package rules

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/testkit/evidencetest"
)

// TestSyntheticCorpus keeps the synthetic cases on disk equal to what is
// described here; -write-corpus writes them.
func TestSyntheticCorpus(t *testing.T) {
	for _, c := range evidencetest.SyntheticCases() {
		dir := evidencetest.Path("corpus", c.Class, c.Name)
		ev, err := diagnose.Encode(c.Ev)
		if err != nil {
			t.Fatalf("%s/%s: %v", c.Class, c.Name, err)
		}
		words := map[string]any{
			"notes": c.Notes, "provenance": "synthetic", "truth": c.Truth, "primary": c.Primary,
			"confidence": []diagnose.Confidence{c.Confidence}, "not": append([]diagnose.Class{}, c.Not...),
		}
		evidencetest.InjectedIn[c.Class+"/"+c.Name].Describe(words)
		meta, err := json.MarshalIndent(words, "", "  ")
		if err != nil {
			t.Fatal(err)
		}
		meta = append(meta, '\n')
		if *evidencetest.WriteCorpus {
			evidencetest.WriteCase(t, dir, ev, meta)
			continue
		}
		if !bytes.Equal(evidencetest.ReadEvidence(t, dir), ev) || !bytes.Equal(evidencetest.ReadFile(t, filepath.Join(dir, "case.json")), meta) {
			t.Errorf("%s differs from its description (go test ./diagnose/rules -write-corpus)", dir)
		}
	}
}
