package synthetic

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

var update = flag.Bool("update", false, "write case.json of the synthetic cases")

func checkCaseFile(t *testing.T, name string, meta map[string]any) {
	t.Helper()
	meta["generated"] = name
	want, err := json.MarshalIndent(meta, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	want = append(want, '\n')
	file := filepath.Join("../../../diagnose/testdata/corpus", name, "case.json")
	if *update {
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, want, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	if got, _ := os.ReadFile(file); !bytes.Equal(got, want) {
		t.Errorf("%s differs from its description (go test -tags long ./test/corpus/synthetic -update)", file)
	}
	if stored, _ := filepath.Glob(filepath.Join(filepath.Dir(file), "evidence.*")); len(stored) > 0 {
		t.Errorf("%s would be read instead of the generated evidence: remove it", stored[0])
	}
}

func TestDescribedCasesAreInTheCorpus(t *testing.T) {
	sample.SkipLong(t)
	for _, c := range SyntheticCases() {
		meta := map[string]any{
			"notes": c.Notes, "provenance": "synthetic", "truth": c.Truth, "primary": c.Primary,
			"confidence": []diagnose.Confidence{c.Confidence}, "not": append([]diagnose.Class{}, c.Not...),
		}
		InjectedIn[c.Class+"/"+c.Name].Describe(meta)
		checkCaseFile(t, c.Class+"/"+c.Name, meta)
	}
}

func TestUnknownCaseIsAnError(t *testing.T) {
	sample.SkipLong(t)
	if _, err := Generate("quiet/nothing"); err == nil || !strings.Contains(err.Error(), "quiet/nothing") {
		t.Errorf("got %v", err)
	}
}
