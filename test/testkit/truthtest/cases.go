// Package truthtest lists the recordings of real brokers whose truth is known, and grades an answer by that truth.
// All truths are model-labelled, from what each play did.
package truthtest

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/matrix"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/givenlogtest"
)

// Set is where a case comes from.
type Set string

// The sets. Nobody mends a rule on a case of HeldOut.
const (
	Corpus   Set = "corpus"
	HeldOut  Set = "held-out"
	Labelled Set = "labelled"
	Matrix   Set = "matrix"
	Rules    Set = "rules"
)

// Case is one check of a recorded incident.
type Case struct {
	Set   Set
	Name  string
	Truth Truth

	file string
	// log is pasted into the incident's thread. It may be empty.
	log string
}

// Read returns the case's evidence.
func (c Case) Read(t *testing.T) diagnose.Evidence {
	t.Helper()

	var evidence diagnose.Evidence
	if c.Set == Corpus || c.Set == HeldOut {
		evidence = evidencetest.WithEvidence(t, evidencetest.CorpusCase{Name: c.Name, Dir: filepath.Dir(c.file)}).Ev
	} else {
		evidence = evidencetest.ReadPacked(t, c.file)
	}

	if c.log == "" {
		return evidence
	}

	return givenlogtest.Attach(t, evidence, c.log)
}

// List returns all cases.
func List(t *testing.T) []Case {
	t.Helper()

	return append(append(listTable(t), listCorpus(t)...), listMatrix(t)...)
}

// listTable reads truths.tsv. A recording with a log beside it is two cases.
func listTable(t *testing.T) (cases []Case) {
	folder := evidencetest.RepoPath("diagnose/rules/testdata")
	_, rows, _ := strings.Cut(string(evidencetest.ReadFile(t, folder+"/truths.tsv")), "\n")

	for row := range strings.Lines(rows) {
		file, truth, _ := strings.Cut(strings.TrimSpace(row), "\t")
		name := strings.TrimSuffix(file, ".json.gz")

		c := Case{Set: Rules, Name: name, Truth: Truth(truth), file: folder + "/" + file}
		if rest, isLabelled := strings.CutPrefix(name, "labelled/"); isLabelled {
			c.Set, c.Name = Labelled, rest
		}
		cases = append(cases, c)

		if _, err := os.Stat(folder + "/" + name + ".log"); err == nil {
			c.Name += "+log"
			c.log = folder + "/" + name + ".log"
			cases = append(cases, c)
		}
	}

	return cases
}

// listCorpus returns the corpus' recordings of lost members and of healthy groups.
func listCorpus(t *testing.T) (cases []Case) {
	files, err := filepath.Glob(evidencetest.Path("corpus", "*", "*", "evidence.json*"))
	if err != nil {
		t.Fatal(err)
	}

	for _, file := range files {
		meta := evidencetest.LoadMeta(t, filepath.Dir(file))
		class := cmp.Or(meta.Injected, meta.Primary)

		c := Case{Set: Corpus, Name: meta.Name, Truth: truthOfClass[class], file: file}
		if isCalm(class) {
			c.Truth = Healthy
		}
		if meta.Set == "held-out" {
			c.Set = HeldOut
		}

		if meta.Provenance == "recorded" && c.Truth != "" && class != diagnose.CrashLoop {
			cases = append(cases, c)
		}
	}

	return cases
}

var truthOfTrigger = map[matrix.Trigger]Truth{
	matrix.SessionTimeout:   Session,
	matrix.PollInterval:     Poll,
	matrix.RebalanceTimeout: Rebalance,
	matrix.JoinSync:         Join,
}

// listMatrix returns each eviction of the matrix with all rights and with Describe alone, and each of those without a
// log, with the client's and with the coordinator's.
func listMatrix(t *testing.T) (cases []Case) {
	for _, seed := range []string{"seed-1", "seed-2"} {
		play := evidencetest.RepoPath("test/matrix/testdata/" + seed)
		run, err := matrix.Load(play)
		if err != nil {
			t.Fatal(err)
		}

		for _, pair := range run.Pairs {
			folder := play + "/" + pair.Name()
			truth := truthOfTrigger[pair.Trigger]
			if pair.Reason == "coordinator" {
				truth = Coordinator
			}
			if _, err := os.Stat(folder); err != nil || truth == "" {
				continue
			}

			for _, access := range []string{"full", "restricted"} {
				name, file := seed+"/"+pair.Name()+"/"+access, folder+"/"+access+".json.gz"

				cases = append(cases,
					Case{Matrix, name, truth, file, ""},
					Case{Matrix, name + "+client", truth, file, folder + "/client.log.gz"},
					Case{Matrix, name + "+coordinator", truth, file, folder + "/coordinator.log.gz"},
				)
			}
		}
	}

	return cases
}
