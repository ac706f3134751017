package playbooks

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// corpusDir is the classifier's corpus: real and synthetic evidence by class.
const corpusDir = "../diagnose/testdata/corpus"

// corpus classifies a sample of the corpus, once for all tests; with the build tag long, every case.
func corpus(t *testing.T) map[string]diagnose.Diagnosis {
	t.Helper()
	all, err := classified()
	if err != nil || len(all.diagnoses) == 0 {
		t.Fatalf("no corpus: %v", err)
	}
	return all.diagnoses
}

// diagnosisOf classifies one case, in the sample or not.
func diagnosisOf(t *testing.T, name string) diagnose.Diagnosis {
	t.Helper()
	if d, ok := corpus(t)[name]; ok {
		return d
	}
	e, err := readEvidence(filepath.Join(corpusDir, name, "case.json"))
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return classifyWithChart(e)
}

func classifyWithChart(e diagnose.Evidence) diagnose.Diagnosis {
	d := rules.Classify(e, diagnose.DefaultLimits())
	d.Chart = rules.Chart(e, d, diagnose.DefaultLimits())
	return d
}

// listCases names the cases whose folders match a pattern, in order.
func listCases(pattern string) ([]string, error) {
	files, err := fs.Glob(os.DirFS(corpusDir), pattern+"/case.json")
	for i := range files {
		files[i] = path.Dir(files[i])
	}
	return files, err
}

// judgedCases are all cases of the corpus by name: what was found, and which of its
// groups are of KIP-848.
type judgedCases struct {
	diagnoses map[string]diagnose.Diagnosis
	kip848    map[string][]string
	// progress is the partition table of the group that the first finding is about.
	progress map[string]diagnose.Group
}

var classified = sync.OnceValues(func() (judgedCases, error) {
	names, err := listCases("*/*")
	out := judgedCases{map[string]diagnose.Diagnosis{}, map[string][]string{}, map[string]diagnose.Group{}}
	for _, name := range names {
		if !sample.Has(name, 8) {
			continue
		}
		e, err := readEvidence(filepath.Join(corpusDir, name, "case.json"))
		if err != nil {
			return out, fmt.Errorf("%s: %w", name, err)
		}
		d := classifyWithChart(e)
		out.diagnoses[name] = d
		for _, g := range e.Groups {
			if d.Primary().Subject == "group "+g.ID {
				out.progress[name] = diagnose.Group{ID: g.ID, Progress: g.Progress}
			}
			if g.Protocol == "consumer" {
				out.kip848[name] = append(out.kip848[name], g.ID)
			}
		}
	}
	return out, err
})

// readEvidence reads the evidence of the case that a file belongs to.
func readEvidence(file string) (diagnose.Evidence, error) {
	data, err := evidencefile.ReadCaseEvidence(synthetic.DirFS(filepath.Dir(file)), ".")
	if err != nil {
		return diagnose.Evidence{}, err
	}
	return evidencefile.Decode(data)
}

// unfilled is a value that was not filled in; PromQL's braces hold matchers.
var unfilled = regexp.MustCompile(`\{[a-z_]+\}`)

// Every verdict the classifier gives has its words: a one-line text, a step
// whose values are all there, and no placeholder left over.
func TestEveryCorpusCaseHasItsWords(t *testing.T) {
	set := defaultSet(t)
	for name, d := range corpus(t) {
		v := set.Fill(wording.View{IncidentID: "i", Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, LastCheck: d.At}, nil)
		if v.Step == nil {
			t.Errorf("%s (%s): no next step", name, d.Primary().Class)
		}
		m := wording.Card(v)
		if m.Text == "" || len(m.Title) == 0 || len(m.Summary) == 0 {
			t.Errorf("%s: the root lacks text, title or summary: %+v", name, m)
		}
		if unfilled.MatchString(show(m) + show(wording.Thread(v))) {
			t.Errorf("%s: a placeholder is left:\n%s", name, show(m))
		}
	}
}

// One case of each class is kept word for word, to be read when a text changes. What is ruled
// out reads alike within a family, so only its first class keeps that list.
func TestCorpusCards(t *testing.T) {
	t.Parallel()

	set := defaultSet(t)
	names, err := listCases("*/*")
	if err != nil || len(names) == 0 {
		t.Fatalf("no corpus: %v", err)
	}
	chosen := map[string]string{}
	for _, name := range names {
		class, rest, _ := strings.Cut(name, "/")
		if now, ok := chosen[class]; !strings.HasPrefix(rest, "near-") && !strings.HasPrefix(rest, "model-") && (!ok || name < now) {
			chosen[class] = name
		}
	}
	for class, name := range chosen {
		d := diagnosisOf(t, name)
		v := set.Fill(wording.View{Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, LastCheck: d.At}, nil)
		more := wording.Full(v).Details
		if entry, _ := diagnose.Lookup(diagnose.Class(class)); findFirstOfFamily(entry.Family) != entry.Class {
			more = slices.DeleteFunc(more, func(d richtext.Detail) bool { return d.Title == wording.TitleWhyNot })
		}
		golden(t, "corpus/"+class+".txt", name+"\n\n"+show(wording.Answer(v))+"\n===== more\n\n"+show(richtext.Message{Text: "-", Details: more}))
	}
}

func findFirstOfFamily(f diagnose.Family) diagnose.Class {
	all := diagnose.Catalogue()
	return all[slices.IndexFunc(all, func(e diagnose.Entry) bool { return e.Family == f })].Class
}
