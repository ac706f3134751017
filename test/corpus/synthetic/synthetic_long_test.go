//go:build long

package synthetic

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestModelCasesAreInTheCorpus(t *testing.T) {
	sample.NeedsAll(t)
	held := 0
	for _, c := range ModelCases() {
		_, meta := c.Play()
		checkCaseFile(t, c.Name(), meta)
		if c.Set() == "held-out" {
			held++
		}
	}
	if all := len(ModelCases()); 2*held != all {
		t.Errorf("%d of %d are held out, want half", held, all)
	}
}
