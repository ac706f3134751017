//go:build same

package same

import (
	"io/fs"
	"path"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

var corpus = synthetic.DirFS("../../diagnose/testdata/corpus")

// TestCorpus writes the diagnosis and the messages of each case.
func TestCorpus(t *testing.T) {
	words, err := playbooks.Default()
	check(t, err)

	files, err := fs.Glob(corpus, "*/*/case.json")
	check(t, err)
	if len(files) == 0 {
		t.Fatal("the corpus has no cases")
	}

	for _, file := range files {
		name := path.Dir(file)

		t.Run(name, func(t *testing.T) {
			t.Parallel()
			writeDump(t, name+".json", describeCase(readCase(t, name), words))
		})
	}
}

func readCase(t *testing.T, name string) diagnose.Evidence {
	raw, err := evidencefile.ReadCaseEvidence(corpus, name)
	check(t, err)

	evidence, err := evidencefile.Decode(raw)
	check(t, err)
	return evidence
}

func describeCase(evidence diagnose.Evidence, words *playbooks.Set) string {
	limits := diagnose.DefaultLimits()
	diagnosis := rules.Classify(evidence, limits)
	diagnosis.Chart = rules.Chart(evidence, diagnosis, limits)

	view := words.Fill(wording.View{
		IncidentID: "incident",
		Target:     diagnosis.Target,
		Phase:      wording.PhaseFiring,
		Diagnosis:  &diagnosis,
		LastCheck:  diagnosis.At,
	}, nil)

	return formatJSON(map[string]any{
		"diagnosis":  diagnosis,
		"card":       wording.Card(view),
		"thread":     wording.Thread(view),
		"answer":     wording.Answer(view),
		"more":       wording.More(view),
		"everything": wording.Full(view),
	})
}
