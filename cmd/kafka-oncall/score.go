package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/charmbracelet/colorprofile"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/score"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// defaultCorpus is where the cases lie in the source tree.
const defaultCorpus = "diagnose/testdata/corpus"

// score judges every case below a folder and prints how well that went.
func (a *app) score(dir, output, configFile string) error {
	if output != outputText && output != outputJSON {
		return usage("--score prints text or json, not %q", output)
	}

	limits, _, err := a.judging(configFile)
	if err != nil {
		return err
	}

	if info, err := os.Stat(dir); err != nil {
		return failed("%s: %s\nGive the folder that holds the cases: kafka-oncall replay --score DIR", richtext.Clean(dir, 500), say.FileError(err))
	} else if !info.IsDir() {
		return usage("%s is a file; --score wants the folder that holds the cases", richtext.Clean(dir, 500))
	}

	report, unread := a.scoreAll(dir, limits)
	if report.Runs == 0 && unread == 0 {
		return failed("%s holds no case: a case is a folder with case.json and evidence.json", richtext.Clean(dir, 500))
	}

	if report.Runs == 0 {
		return failed("%s: no case could be read, so there is nothing to score", richtext.Clean(dir, 500))
	}
	if err := a.writeScore(output, report); err != nil {
		return err
	}
	if unread > 0 {
		return &exitError{code: exitFailed}
	}

	return nil
}

// scoreAll names every case that cannot be read and scores the others.
func (a *app) scoreAll(dir string, l diagnose.Limits) (score.Report, int) {
	s := score.NewScorer(l)
	unread, generated := 0, 0

	for c, err := range score.Load(os.DirFS(dir)) {
		// The corpus stores only the case.json of a synthetic case, and the tests generate its evidence.
		if c.Generated != "" && errors.Is(err, evidencefile.ErrNoEvidence) {
			generated++
			continue
		}

		if err != nil {
			_, _ = fmt.Fprintf(a.stderr, "kafka-oncall: %s: %s\n", richtext.Clean(c.Name, 500), richtext.Clean(err.Error(), 500))
			unread++
			continue
		}

		s.Add(c)
	}

	if generated > 0 {
		_, _ = fmt.Fprintf(a.stderr, "kafka-oncall: left out %s without an evidence file\n", richtext.Count(generated, "synthetic case"))
	}

	return s.Report(), unread
}

func (a *app) writeScore(output string, r score.Report) error {
	if output == outputJSON {
		e := json.NewEncoder(a.stdout)
		e.SetIndent("", "  ")
		return e.Encode(r)
	}

	p := &render.Printer{Out: colorprofile.NewWriter(a.stdout, a.env), Width: render.WidthOf(a.stdout)}
	p.Wrapped("", fmt.Sprintf("%s: %d recorded on real brokers, %d synthetic. Rules were tuned on %d of them; held out: %d. A case is one diagnosis; known runs of the lab behind them: %d.",
		richtext.Count(r.Runs, "case"), r.RecordedRuns, r.SyntheticRuns, r.TunedRuns, r.HeldOutRuns, r.LabRunsTotal))

	for _, part := range []struct {
		title string
		table score.Table
	}{
		{"Figures", r.Sets()},
		{"Classes", r.Classes()},
		{"Classes, recorded and held out", r.Unseen()},
		{"Confusion (full telemetry)", r.ConfusionTable()},
		{"With a source less", r.DegradedTable()},
		{"With something else going on", r.NoiseTable()},
		{"Simpler ways of judging, same cases", r.BaselineTable()},
	} {
		p.Line("\n%s\n\n%s", render.Bold(part.title), part.table.Plain())
	}

	if len(r.Misjudged) > 0 {
		p.Line("%s\n", render.Bold("Misjudged (held-out cases are not named)"))
	}

	for _, m := range r.Misjudged {
		p.Line("%s: %s, found %s (%s)", richtext.Clean(m.Case, 200), m.Truth, m.Found, m.Confidence)
	}

	return p.Err
}
