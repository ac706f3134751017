package rules

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/testkit/evidencetest"
)

// TestModelCorpus keeps the played cases on disk equal to what is described
// here; -write-corpus writes them. Only every eighth is played again otherwise.
func TestModelCorpus(t *testing.T) {
	for i, c := range evidencetest.ModelCases() {
		if i%8 != 0 && !*evidencetest.WriteCorpus {
			continue
		}
		e, words := c.Play()
		ev, err := diagnose.Encode(e)
		if err != nil {
			t.Fatalf("%s: %v", c.Name(), err)
		}
		meta, err := json.MarshalIndent(words, "", "  ")
		if err != nil {
			t.Fatal(err)
		}
		meta = append(meta, '\n')
		dir := evidencetest.Path("corpus", filepath.FromSlash(c.Name()))
		if *evidencetest.WriteCorpus {
			evidencetest.WriteCase(t, dir, ev, meta)
			continue
		}
		if !bytes.Equal(evidencetest.ReadEvidence(t, dir), ev) || !bytes.Equal(evidencetest.ReadFile(t, filepath.Join(dir, "case.json")), meta) {
			t.Errorf("%s differs from its description (go test ./diagnose/rules -write-corpus)", dir)
		}
	}
}

// TestModelCorpusIsComplete: no played case is missing, none is left over, half
// of them are held out.
func TestModelCorpusIsComplete(t *testing.T) {
	onDisk, err := filepath.Glob(evidencetest.Path("corpus", "*", evidencetest.ModelPrefix+"*"))
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	held := 0
	for _, c := range evidencetest.ModelCases() {
		want = append(want, evidencetest.Path("corpus", filepath.FromSlash(c.Name())))
		if c.Set() == "held-out" {
			held++
		}
	}
	slices.Sort(want)
	slices.Sort(onDisk)
	if !slices.Equal(onDisk, want) {
		t.Errorf("%d cases on disk, %d described", len(onDisk), len(want))
	}
	if 2*held != len(want) {
		t.Errorf("%d of %d are held out, want half", held, len(want))
	}
}
