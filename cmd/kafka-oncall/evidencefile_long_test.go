//go:build long

package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func TestLargeRecordingCanBeReplayed(t *testing.T) {
	recorded := synthetic.Stalled().Evidence()
	recorded.Near = []string{strings.Repeat("a", diagnose.MaxEvidenceBytes)}

	for _, name := range []string{"evidence.json", "evidence.json.gz"} {
		file := filepath.Join(t.TempDir(), name)
		if err := saveEvidence(file, recorded); err != nil {
			t.Fatal(err)
		}

		if read, err := loadEvidence(file); err != nil || !slices.Equal(read.Near, recorded.Near) {
			t.Errorf("%s isn't read whole: %v", name, err)
		}
	}
}
