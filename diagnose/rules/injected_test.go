package rules

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// TestInjectedCasesExist: a case that was renamed keeps its truth.
func TestInjectedCasesExist(t *testing.T) {
	for name := range synthetic.InjectedIn {
		if !slices.ContainsFunc(evidencetest.ListCorpus(t), func(c evidencetest.CorpusCase) bool { return c.Name == name }) {
			t.Errorf("injectedIn names %s, which is not in the corpus", name)
		}
	}
}
