//go:build long

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions"
	"github.com/kafka-oncall/kafka-oncall/diagnose/score"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// misled are verdicts of the degradation matrix that send somebody the wrong way,
// filled as the corpus is scored.
var misled []string

// tableCount counts questions about a group, and those whose evidence has that group's partition table.
type tableCount struct{ questions, withTable int }

// heldOutTables is filled as the corpus is scored.
var heldOutTables tableCount

func (n *tableCount) count(e diagnose.Evidence) {
	if e.Target.Group == "" {
		return
	}
	n.questions++
	if slices.ContainsFunc(e.Groups, func(g diagnose.Group) bool { return g.ID == e.Target.Group && len(g.Progress.Partitions) > 0 }) {
		n.withTable++
	}
}

// scored judges the whole corpus, once for all tests.
var scored = sync.OnceValues(func() (score.Report, error) {
	set, err := playbooks.Default()
	if err != nil {
		return score.Report{}, err
	}
	s := score.NewScorer(diagnose.DefaultLimits())
	degraded := map[string]diagnose.Diagnosis{} // of the case that is being scored
	s.Less = func(row string, c score.Case, d diagnose.Diagnosis, j score.Judgement) {
		degraded[row] = d
		if why := wrongWay(set, d, j); why != "" && !(j.Recorded && j.HeldOut) && !j.AlsoTrue {
			misled = append(misled, fmt.Sprintf("%s of %s: %s (%s) for %s, %s", row, c.Name, j.Found, j.Confidence, j.Truth, why))
		}
	}
	if told, err = newAnswers(set); err != nil {
		return score.Report{}, err
	}
	for c, err := range score.Load(synthetic.DirFS(corpus)) {
		if err != nil {
			return score.Report{}, fmt.Errorf("%s: %w", c.Name, err)
		}
		clear(degraded)
		j := s.Add(c)
		if j.HeldOut {
			heldOutTables.count(c.Evidence)
		}
		if j.Right {
			falselyQuiet = append(falselyQuiet, findQuietGaps(c, degraded)...)
		}
		if err := told.check(c.Evidence); err != nil { // it may change the evidence
			unlike = append(unlike, fmt.Sprintf("%s: %v", c.Name, err))
		}
	}
	return s.Report(), nil
})

func wholeScore(t *testing.T) score.Report {
	t.Helper()
	sample.NeedsAll(t)
	r, err := scored()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// The score of the corpus is kept in the repository: every change of a rule
// shows in it.
func TestScoreGolden(t *testing.T) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetIndent("", " ")
	if err := e.Encode(wholeScore(t)); err != nil {
		t.Fatal(err)
	}
	golden(t, "score.json", b.String())
}

// What must never get worse, whatever the golden says.
func TestScoreBars(t *testing.T) {
	r := wholeScore(t)
	if r.Runs < 300 || r.HeldOutRuns == 0 {
		t.Errorf("%d cases, %d held out", r.Runs, r.HeldOutRuns)
	}
	for name, f := range map[string]score.Figures{"all": r.Figures, "recorded and held out": r.Subsets["recorded_held_out"]} {
		// Until a soak that nobody has looked at is filed there is none to judge by;
		// the page says so.
		if f.Scored > 0 && f.MacroF1 < 0.95 {
			t.Errorf("%s: macro-F1 %.3f, want 0.95 with full telemetry", name, f.MacroF1)
		}
	}
	for name, classes := range map[string]map[diagnose.Class]score.ClassFigures{"all": r.PerClass, "recorded and held out": r.PerClassUnseen} {
		for c, f := range classes {
			if f.Runs > 0 && f.Recall < 0.9 {
				t.Errorf("%s: recall of %s is %.3f, want 0.9", name, c, f.Recall)
			}
		}
	}
	if r.WrongConfirmedShare > 0.01 {
		t.Errorf("%.1f %% wrong and confirmed, want at most 1", 100*r.WrongConfirmedShare)
	}
	if r.Accuracy-r.GroundedAccuracy > 0.03 {
		t.Errorf("right %.3f, grounded %.3f: more than 3 points apart", r.Accuracy, r.GroundedAccuracy)
	}
	for _, n := range r.Noise {
		if n.MacroF1 < r.MacroF1-0.03 {
			t.Errorf("%s: macro-F1 %.3f, want at most 3 points below %.3f", n.Name, n.MacroF1, r.MacroF1)
		}
	}
	for _, b := range r.Baselines {
		if b.MacroF1 >= r.MacroF1 {
			t.Errorf("%s is as good as the rules: %.3f", b.Name, b.MacroF1)
		}
	}
}

// wrongWay says how a wrong verdict misleads: it is confirmed, names the truth
// nowhere, or its first step changes something. Nothing for the others.
func wrongWay(set *playbooks.Set, d diagnose.Diagnosis, j score.Judgement) string {
	if j.Right || j.Found == diagnose.Undecided || j.Found == diagnose.UnexplainedAlert {
		return ""
	}
	step, ok := set.Next(d, nil)
	switch {
	case j.WrongConfirmed():
		return "without a doubt"
	case j.Found == diagnose.GroupWithoutMembers && ok && step.Safety == richtext.Look:
		return "" // true, whatever emptied the group
	case !j.Named:
		return "which is not named"
	case sessions.IsTooSmall(d.Primary()):
		return "" // the count of clients is the evidence for more slots, whoever evicted the sessions
	case ok && step.Playbook == diagnose.CacheThrash && step.ID == "raise-slots":
		return "" // more slots at a planned restart do no harm
	case ok && step.ID == "cap-the-batch":
		return "" // nor do smaller batches
	case ok && step.Safety != richtext.Look:
		return fmt.Sprintf("and step %q changes something", step.ID)
	}
	return ""
}

// A source less makes no verdict that somebody acts on in vain: where the first
// finding is wrong, the true cause stands beside it and the first step is harmless.
func TestDegradationNeverEndsInAWrongStep(t *testing.T) {
	wholeScore(t)
	for _, m := range misled {
		t.Error(m)
	}
}

func TestWrongWay(t *testing.T) {
	set, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}
	finding := func(c diagnose.Class, conf diagnose.Confidence) diagnose.Diagnosis {
		return diagnose.Diagnosis{Findings: []diagnose.Finding{{Class: c, Confidence: conf, Subject: "broker 3", Facts: []diagnose.Fact{
			{Name: "slots", Unit: diagnose.UnitCount, Number: 64}, {Name: "capacity", Unit: diagnose.UnitCount, Number: 64}, {Name: "sessions", Unit: diagnose.UnitCount, Number: 64},
			{Name: "demand_consumers", Unit: diagnose.UnitCount, Number: 81}, {Name: "demand_followers", Unit: diagnose.UnitCount, Number: 2},
		}}}}
	}
	for _, x := range []struct {
		name string
		d    diagnose.Diagnosis
		j    score.Judgement
		want string
	}{
		{"right", finding(diagnose.CacheThrash, diagnose.Likely), score.Judgement{Found: diagnose.CacheThrash, Right: true}, ""},
		{"a doubt", finding(diagnose.Undecided, diagnose.Open), score.Judgement{Found: diagnose.Undecided}, ""},
		{"confirmed", finding(diagnose.CacheThrash, diagnose.Confirmed), score.Judgement{Found: diagnose.CacheThrash, Confidence: diagnose.Confirmed, Named: true}, "without a doubt"},
		{"not named", finding(diagnose.CacheThrash, diagnose.Likely), score.Judgement{Found: diagnose.CacheThrash}, "not named"},
		{"slots against likely thrashing", finding(diagnose.CacheThrash, diagnose.Likely), score.Judgement{Found: diagnose.CacheThrash, Named: true}, ""},
		{"a roll for nothing", finding(diagnose.CacheSaturated, diagnose.Likely), score.Judgement{Found: diagnose.CacheSaturated, Named: true}, "raise-slots"},
		{"a look first", finding(diagnose.CacheThrash, diagnose.Provisional), score.Judgement{Found: diagnose.CacheThrash, Named: true}, ""},
	} {
		if got := wrongWay(set, x.d, x.j); (got == "") != (x.want == "") || !strings.Contains(got, x.want) {
			t.Errorf("%s: %q, want %q", x.name, got, x.want)
		}
	}
}

// With less evidence a verdict becomes an alternative or a doubt. It is never
// another one without a doubt: that would send somebody the wrong way.
func TestDegradationNeverConfirmsAWrongCause(t *testing.T) {
	rows := wholeScore(t).Degradations
	if len(rows) != len(score.Degradations()) {
		t.Fatalf("%d rows", len(rows))
	}
	for _, d := range rows {
		if d.WrongConfirmed > 0 {
			t.Errorf("%s: %d wrong and confirmed", d.Name, d.WrongConfirmed)
		}
		if d.Right+d.ByAlternative+d.ByMoment+d.Undecided+d.WrongNamed+d.WrongOther != d.Runs {
			t.Errorf("%s does not add up: %+v", d.Name, d)
		}
	}
}

// testdata/scores.md is written from the score (-update).
func TestAccuracyPage(t *testing.T) {
	golden(t, "scores.md", accuracyPage(wholeScore(t)))
}

func accuracyPage(r score.Report) string {
	var degradations, noises, baselines strings.Builder
	for _, d := range score.Degradations() {
		fmt.Fprintf(&degradations, "- `%s`: %s.\n", d.Name, d.Meaning)
	}
	for _, n := range score.Noises() {
		fmt.Fprintf(&noises, "- `%s`: %s.\n", n.Name, n.Meaning)
	}
	for _, b := range score.Baselines(nil)[:2] {
		fmt.Fprintf(&baselines, "- `%s`: %s.\n", b.Name, b.Meaning)
	}
	return fmt.Sprintf(accuracyText,
		r.Runs, r.RecordedRuns, r.SyntheticRuns, r.LabRunsTotal, r.TunedRuns, r.HeldOutRuns, recordedHeldOut(r), heldOutTables.questions, heldOutTables.withTable,
		r.Sets().Markdown(), listClassScores(r), countNeverHeldOut(r), len(diagnose.Catalogue()),
		degradations.String(), r.DegradedTable().Markdown(), r.LogRuns, noises.String(), r.NoiseTable().Markdown(),
		baselines.String(), r.BaselineTable().Markdown(), score.PairsTable().Markdown())
}

// listClassScores has a table of the classes with a miss, and only counts for the others.
func listClassScores(r score.Report) string {
	var perfect []string
	missed := r.Classes()
	missed.Rows = slices.DeleteFunc(missed.Rows, func(row []string) bool {
		f := r.PerClass[diagnose.Class(row[0])]
		if f.F1 < 1 {
			return false
		}
		perfect = append(perfect, fmt.Sprintf("`%s` %d/%d/%d", row[0], f.Runs, f.Recorded, f.HeldOut))
		return true
	})
	return missed.Markdown() + "\nRecall and precision are 1 for the others (cases/recorded/held out): " + strings.Join(perfect, ", ") + ".\n"
}

func countNeverHeldOut(r score.Report) int {
	n := len(diagnose.Catalogue())
	for _, c := range r.PerClass {
		if c.HeldOut > 0 {
			n--
		}
	}
	return n
}

func recordedHeldOut(r score.Report) string {
	if n := r.Subsets["recorded_held_out"].Scored; n > 0 {
		return fmt.Sprintf("%d of the held-out cases were recorded.", n)
	}
	return "None of the held-out cases was recorded yet, so\n**no figure here says how well the rules do on real incidents that they have not seen**."
}

const accuracyText = `# Scores of the test sets

Generated by ` + "`go test -tags long ./cmd/kafka-oncall -run Accuracy -update`" + `; the scores don't depend on the machine.
For what to expect on a live cluster, and from logs alone, read [Accuracy](../../../docs/accuracy.md) first.

## The corpus

%d cases: %d recorded on real brokers, %d synthetic. A case is one diagnosis: %d runs of
the lab, most of them diagnosed twice, are behind the recorded ones whose run is written down (in JSON
` + "`runs` and `recorded_runs` count cases, `lab_runs_total`" + ` runs). %d cases were open to whoever wrote the
rules and count as tuned on; %d were held out. %s
Of the %d held-out questions about a group, %d have the partition table that the collector reads.

## Figures

%s
- **Right**: the first finding is what was injected; or it is not confirmed, names it as an
  alternative, and the two [cannot be told apart](#what-cannot-be-told-apart) with the sources of
  that case. An undecided verdict is right only if every candidate that it names is of that kind.
- **For that moment** counts as right: the finding is provisional, of the class that the case allows so early,
  and names what was injected as an alternative. These are brokers that have just started, without an error so far.
- **Macro-F1**: the mean over the classes that are true in the set, so that rare ones count as much.
- **Grounded**: right, and the finding cites something that the fault itself moved. In the group runs of
  the lab that is a record, commit or sample from the fault on, a counter that the lab saw rise, or the client
  that was hit; in other cases what the case lists, else the signs of its class on its subject.
- **Wrong and confirmed**: a class that is not true of the case, and is *confirmed*.
- **Deciding source missing**: cases that were made to lack what would decide. Undecided is the right
  answer there and counts as wrong unless the pair is listed below; they are in no other figure.
- **Undecided** counts only verdicts that are wrong.

## By class

%s
Near misses count by their true class. %d of the %d classes have no held-out case.

## With a source missing

Each case with full telemetry again, with sources taken away:

%s
%s
Log text is in %d cases only, made and chosen so that it decides: other cases without RequestMetrics, and lines
written in the formats of real brokers and clients. In the others ` + "`no-logs`" + ` takes nothing away.

"Another, truth named": a different cause comes first and the true one stands among its
alternatives, though the sources might have told. Cases whose truth is undecided are left out: they
lie at a threshold, and less evidence only moves them across it. A test fails if one is wrong and
confirmed, and for all but recorded held-out cases if a wrong one does not name the truth or its first step
changes something.

## With noise

Real clusters are never quiet. Each case with full telemetry again, with something put into its evidence that has
nothing to do with the fault:

%s
%s
## Baselines

On the same cases with full telemetry:

%s- ` + "`majority`" + `: always the commonest class of the set.

%s
A baseline is never undecided: each wrong answer is a wrong step. The articles can name 9
classes, lag alone 3; the third last column shows how they do on those.

## What cannot be told apart

Measured in 117 runs of groups (3.9.2, 4.4.0) and in runs of the cache (3.7.2, 3.9.2, 4.4.0). Each source
includes those before it: broker metrics, admin API, the group's records, broker log, client. With
more than the third column says, a wrong first finding is wrong.

%s
## The cases

- *Recorded*: evidence taken from real brokers while the lab broke something on purpose. Groups have
  scaled timeouts (session 6 to 16 s, poll 12 to 24 s), caches mostly few slots (48 to 128). Parameters
  of the ` + "`run-`" + ` cases are in case.json; those of the held-out soaks were drawn at random and differ from the tuned ones.
- *Synthetic, model-written*: one step above and below each threshold. They show that the rules
  do what they say; they say little about how well that fits the world.
- *Synthetic, played* (names begin with ` + "`model-`" + `): a model of the broker's fetch session cache, whose
  evictions, errors, refusals and shares are held against the counts of real runs
  (` + "`go test ./test/corpus/cachemodel`" + `), plays clients with random parameters. Seed and parameters
  are in case.json. Every second one is held out: no test names it, the score shows only sums, and no
  rule may be changed because of one.

## Limits

- A perfect figure on cases that rules were tuned on is no forecast; the held-out, recorded ones are the
  nearest there is to one, on clusters of the lab.
- A held-out run that was opened to fix a rule counts as tuned on from then on, so the held-out figures are too good.
- Played cases cover fetch sessions only, with steady clients; real ones also rebalance, pause and
  fall behind.
- Some recorded runs are judged at several moments, or with a source missing; these cases are not
  independent of each other.
- One host, no TLS, no ACLs, quiet clusters: one fault at a time, but for a few model-written cases.
- A class with few cases moves by many points with one of them.

## Score it again

    kafka-oncall replay --score [DIR] [-o json]

The program scores only the cases with an evidence file, so it leaves out those that the tests generate.
It also prints the confusion matrix and the held-out recordings by class; the JSON adds lab runs by Kafka version and soak.
Every folder below DIR with evidence and a case.json is a case; the keys of case.json are in
[the corpus](../../../diagnose/testdata/corpus/README.md). The exit code is 0 when every case was scored.
`
