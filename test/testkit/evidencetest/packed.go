package evidencetest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
)

// ReadPacked reads a gzipped evidence file that is no case of the corpus.
func ReadPacked(t *testing.T, path string) diagnose.Evidence {
	t.Helper()
	packed, err := os.ReadFile(filepath.Clean(path))
	if err != nil {
		t.Fatal(err)
	}
	data, err := evidencefile.Unzip(packed)
	if err != nil {
		t.Fatal(err)
	}
	e, err := evidencefile.Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	return e
}
