//go:build long

package main

import (
	"path/filepath"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/tools/classpages"
)

// The pages say what the rules and the playbooks say.
func TestClassPages(t *testing.T) {
	sample.NeedsAll(t)
	examples, err := classpages.LoadExamples(synthetic.DirFS(corpus))
	if err != nil {
		t.Fatal(err)
	}
	pages, err := classpages.Generate(examples)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range pages {
		samePage(t, name, want)
	}
	files, err := filepath.Glob(filepath.Join(classDocs, "*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if _, ok := pages[filepath.Base(f)]; !ok && filepath.Base(f) != classpages.BotPage && filepath.Base(f) != "log-lines.md" {
			t.Errorf("docs/classes/%s belongs to no judged class", filepath.Base(f))
		}
	}
}
