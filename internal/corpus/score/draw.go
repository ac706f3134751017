package score

import (
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Opened is the mark of a batch that somebody has looked into: a file of that name
// beside the runs. From then on its cases count as tuned.
const Opened = "opened"

// Draw is the score of a batch of runs with drawn parameters. It is small enough to
// be kept in the repository; the recordings are not.
type Draw struct {
	Seed  uint64 `json:"seed"`
	Began string `json:"began"` // the day
	// Opened: somebody looked into it, so it says nothing about unseen runs any more.
	Opened bool `json:"opened"`
	// Runs are those that the figures are about. In Partial more a deciding source was
	// missing: what counts there is that the truth was named, first or not. Failed are
	// those in which the lab did not reach the state that it wanted.
	Runs         int `json:"runs"`
	Partial      int `json:"partial"`
	PartialNamed int `json:"partial_named"`
	Failed       int `json:"failed"`
	// Figures and PerClass are over the last look of each run.
	Figures
	WrongConfirmed int                             `json:"wrong_confirmed"`
	PerClass       map[diagnose.Class]ClassFigures `json:"per_class"`
	// EveryLook has those during the fault, too.
	EveryLook Figures `json:"every_look"`
}

// ScoreDraw judges every run below root. The caller adds what it knows of the batch.
func ScoreDraw(root fs.FS, l diagnose.Limits) (Draw, error) {
	last, all := map[string]Case{}, []Judgement{}
	for c, err := range Load(root) {
		if err != nil {
			return Draw{}, fmt.Errorf("%s: %w", c.Name, err)
		}
		all = append(all, Judge(c, l))
		run := path.Dir(c.Name)
		if before, ok := last[run]; !ok || c.Evidence.At.After(before.Evidence.At) {
			last[run] = c
		}
	}
	var judged []Judgement
	for _, c := range last {
		judged = append(judged, Judge(c, l))
	}
	partial, _ := split(judged, func(j Judgement) bool { return j.Partial })
	r := Tally(judged)
	return Draw{Opened: opened(root, "."), Runs: r.Scored, Partial: len(partial), PartialNamed: count(partial, func(j Judgement) bool { return j.Right || j.Named }), Figures: r.Figures, WrongConfirmed: r.WrongConfirmedRuns, PerClass: r.PerClass, EveryLook: Tally(all).Figures}, nil
}

// opened says whether a folder, or one above it, bears the mark.
func opened(root fs.FS, dir string) bool {
	for {
		if _, err := fs.Stat(root, path.Join(dir, Opened)); err == nil {
			return true
		}
		if dir == "." {
			return false
		}
		dir = path.Dir(dir)
	}
}

// Table has the classes of a draw, the worst first.
func (d Draw) Table() Table {
	t := Table{Head: []string{"class", "runs", "recall", "precision"}}
	classes := slices.DeleteFunc(classesOf(d.PerClass), func(c diagnose.Class) bool { return d.PerClass[c].Runs == 0 })
	slices.SortStableFunc(classes, func(a, b diagnose.Class) int {
		return int(1e4*d.PerClass[a].Recall) - int(1e4*d.PerClass[b].Recall)
	})
	for _, c := range classes {
		f := d.PerClass[c]
		t.Rows = append(t.Rows, []string{string(c), fmt.Sprint(f.Runs), fmt.Sprintf("%.2f", f.Recall), fmt.Sprintf("%.2f", f.Precision)})
	}
	return t
}

// Words say the sums in one sentence each.
func (d Draw) Words() string {
	out := fmt.Sprintf("%d runs, judged by the last look at each: macro-F1 %.3f, %.1f %% right, %d wrong and confirmed. ", d.Runs, d.MacroF1, 100*d.Accuracy, d.WrongConfirmed)
	out += fmt.Sprintf("All %d looks: macro-F1 %.3f, %.1f %% right. ", d.EveryLook.Scored, d.EveryLook.MacroF1, 100*d.EveryLook.Accuracy)
	out += fmt.Sprintf("In %d more runs a deciding source was missing; %d of them have the true cause among those named. ", d.Partial, d.PartialNamed)
	return out + fmt.Sprintf("In %d more the lab did not reach its state; they don't count.", d.Failed)
}
