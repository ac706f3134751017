package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/corpus/score"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// The files of a batch, beside its recordings.
const (
	batchFile   = "batch.json"
	batchPlan   = "plan.txt"
	batchResult = "results.jsonl"
)

// batch is a draw that is played.
type batch struct {
	runs int
	seed uint64
}

func (b *batch) add(f *pflag.FlagSet) {
	f.IntVar(&b.runs, "draw", 0, "draw so many runs instead of a plan; needs --look and --record")
	f.Uint64Var(&b.seed, "seed", 1, "of the draw")
}

// about is batch.json.
type about struct {
	Seed  uint64    `json:"seed"`
	Drawn int       `json:"drawn"`
	Began time.Time `json:"began"`
}

// run draws, and then lists or plays.
func (b batch) run(ctx context.Context, out io.Writer, s lab.Soak, p lab.Params, plan string, list bool) error {
	if plan != "" {
		return usage(errors.New("--draw makes a plan of its own: leave out --plan"))
	}
	lines, err := draw(b.runs, b.seed)
	switch {
	case err != nil:
		return err
	case list:
		return listDrawn(out, lines, s.Parallel)
	case s.Record == "" || p.Looker == nil:
		return usage(errors.New("--draw is scored by what the looks kept: say --look --record DIR, too"))
	}
	return b.play(ctx, out, s, lines, p)
}

// play plays the drawn runs and prints their totals, and nothing of a single one.
func (b batch) play(ctx context.Context, out io.Writer, s lab.Soak, lines []string, p lab.Params) error {
	var err error
	if s.Items, err = readPlan(strings.NewReader(strings.Join(lines, "\n")), p); err != nil {
		return err
	}
	for i := range s.Items {
		s.Items[i].Play.Blind = true
	}
	if err := os.MkdirAll(s.Record, 0o755); err != nil {
		return fmt.Errorf("making the batch's folder: %w", err)
	}
	meta, err := json.Marshal(about{b.seed, b.runs, time.Now().Truncate(time.Second)})
	if err == nil {
		err = errors.Join(os.WriteFile(filepath.Join(s.Record, batchFile), append(meta, '\n'), 0o644),
			os.WriteFile(filepath.Join(s.Record, batchPlan), []byte(strings.Join(lines, "\n")+"\n"), 0o644))
	}
	if err != nil {
		return fmt.Errorf("writing down the draw: %w", err)
	}
	f, err := os.OpenFile(filepath.Join(s.Record, batchResult), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if errors.Is(err, os.ErrExist) {
		return usage(fmt.Errorf("%s holds a batch already: give another --record", s.Record))
	} else if err != nil {
		return fmt.Errorf("opening the results: %w", err)
	}
	defer f.Close()
	s.Results, s.Judge = f, nil
	s.Kept = filing{set: score.HeldOut, soak: fmt.Sprintf("draw %d", b.seed)}.inPlace
	played := s.Run(ctx)
	total, err := totalOf(s.Record)
	if err == nil {
		err = writeTotal(out, total)
	}
	return errors.Join(played, err)
}

// listDrawn prints the lines as a plan, each with about how long it takes.
func listDrawn(out io.Writer, lines []string, parallel int) error {
	items, err := readPlan(strings.NewReader(strings.Join(lines, "\n")), lab.Params{})
	if err != nil {
		return err
	}
	var sum time.Duration
	for n, line := range lines {
		sum += expected(items[n])
		if _, err := fmt.Fprintf(out, "%s  # %s\n", line, expected(items[n]).Round(10*time.Second)); err != nil {
			return err
		}
	}
	_, err = fmt.Fprintf(out, "# %d runs: about %s one after the other, %s with --parallel %d\n",
		len(lines), sum.Round(time.Minute), (sum / time.Duration(max(parallel, 1))).Round(time.Minute), max(parallel, 1))
	return err
}

func totalCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "total DIR",
		Short: "Score a drawn batch as a whole, by today's rules",
		Long: `Score a drawn batch as a whole, by today's rules: only sums are shown. DIR is what
soak --draw recorded; it may still be growing. To see single runs, put a file named
opened into DIR and use kafka-oncall replay --score DIR. The batch then counts as
one that rules were tuned on, for good.`,
		Example: "  kafka-lab total draws/7\n  kafka-lab total draws/7 --json > cmd/kafka-oncall/testdata/draws/7.json",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			total, err := totalOf(args[0])
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd, total)
			}
			return writeTotal(cmd.OutOrStdout(), total)
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "the file that cmd/kafka-oncall/testdata/scores.md is written from")
	return cmd
}

func writeTotal(out io.Writer, d score.Draw) error {
	_, err := fmt.Fprintf(out, "%s\n\n%s", strings.ReplaceAll(d.Words(), ". ", ".\n"), d.Table().Plain())
	return err
}

func totalOf(dir string) (score.Draw, error) {
	var a about
	raw, err := os.ReadFile(filepath.Join(dir, batchFile))
	if err == nil {
		err = json.Unmarshal(raw, &a)
	}
	if err != nil {
		return score.Draw{}, fmt.Errorf("%s is no drawn batch: %w", dir, err)
	}
	total, err := score.ScoreDraw(os.DirFS(dir), diagnose.DefaultLimits())
	if err != nil {
		return total, err
	}
	total.Seed, total.Began = a.Seed, a.Began.Format(time.DateOnly)
	total.Failed, err = failures(filepath.Join(dir, batchResult))
	return total, err
}

// failures counts the runs in which the lab did not reach its state.
func failures(path string) (int, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, fmt.Errorf("counting failed runs: %w", err)
	}
	defer f.Close()
	n := 0
	for d := json.NewDecoder(f); ; {
		var r lab.Result
		if err := d.Decode(&r); errors.Is(err, io.EOF) {
			return n, nil
		} else if err != nil {
			return n, fmt.Errorf("counting failed runs: %w", err)
		}
		if r.Error != "" {
			n++
		}
	}
}
