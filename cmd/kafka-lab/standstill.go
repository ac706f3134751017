package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/corpus/score"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

func standstillCommand() *cobra.Command {
	var dir, name, record, form string
	var seed uint64
	var groups int
	var consumer bool
	var healthy, after, until time.Duration
	cmd := &cobra.Command{
		Use:   "standstill",
		Short: "Play groups that stand still, side by side, and ask about each",
		Long: `Play groups that stand still, and some that only seem to, side by side on a
running lab. Each is asked about once, between --after and --until. One JSON line a group says
what was true, what the verdict was and how long the answer took; with --record
the evidence is kept as cases that 'kafka-oncall replay --score' judges.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			c, err := lab.Open(dir, name, progress)
			if err != nil {
				return err
			}
			defer c.Close()
			drawn := lab.DrawStandstill(seed, groups, consumer, form, after, max(after, until))
			slices.SortStableFunc(drawn, func(a, b lab.StandGroup) int { return cmp.Compare(a.AskAfter, b.AskAfter) })
			stop, err := c.PlayStandstill(ctx, drawn, healthy)
			if err != nil {
				return err
			}
			defer stop()
			broken := time.Now()
			looker, err := newObserver(ctx, c.Info(), lab.Params{Without: []string{lab.WithoutWatcher}})
			if err != nil {
				return err
			}
			defer func() { _ = looker.Close() }()
			out := json.NewEncoder(cmd.OutOrStdout())
			for _, g := range drawn {
				select {
				case <-ctx.Done():
					return ctx.Err()
				case <-time.After(time.Until(broken.Add(time.Duration(g.AskAfter) * time.Second))):
				}
				folder := filepath.Join(os.TempDir(), "standstill")
				if record != "" {
					folder = filepath.Join(record, g.Class, fmt.Sprintf("%s-%d-%s", g.How, seed, g.Group))
				}
				if err := os.MkdirAll(folder, 0o755); err != nil {
					return fmt.Errorf("a folder for the evidence: %w", err)
				}
				start := time.Now()
				found, err := looker.Look(ctx, lab.Target{Group: g.Group}, filepath.Join(folder, "evidence.json.gz"))
				if err != nil {
					return fmt.Errorf("asking about %s: %w", g.Group, err)
				}
				line := struct {
					lab.StandGroup
					Right    bool          `json:"right"`
					TookMS   int64         `json:"took_ms"`
					Findings []lab.Finding `json:"findings"`
				}{g, len(found) > 0 && found[0].Class == g.Class, time.Since(start).Milliseconds(), found}
				if err := out.Encode(line); err != nil {
					return fmt.Errorf("printing the result: %w", err)
				}
				if err := keepCase(folder, g, seed); err != nil {
					return err
				}
			}
			return nil
		},
	}
	f := cmd.Flags()
	f.StringVar(&name, "name", "klab", "name of the lab")
	f.StringVar(&dir, "dir", ".klab", "folder of run state and logs")
	f.StringVar(&record, "record", "", "folder for the evidence of each group, as cases")
	f.Uint64Var(&seed, "seed", 1, "draws rates, partitions, members, commit intervals and clients")
	f.IntVar(&groups, "groups", lab.StandForms(), "number of groups; the default plays each form once")
	f.StringVar(&form, "form", "", "play this form only, for example poison (all are in lab/standstill.go)")
	f.BoolVar(&consumer, "consumer-protocol", true, "let half of the groups use the consumer protocol (Kafka 4)")
	f.DurationVar(&healthy, "healthy", 90*time.Second, "time before the fault")
	f.DurationVar(&after, "after", 4*time.Minute, "time from the fault to the first question")
	f.DurationVar(&until, "until", 0, "time from the fault to the last question: the others are drawn in between (default --after)")
	return cmd
}

func keepCase(folder string, g lab.StandGroup, seed uint64) error {
	parameters := map[string]any{}
	b, err := json.Marshal(g)
	if err == nil {
		err = json.Unmarshal(b, &parameters)
	}
	if err == nil {
		b, err = json.MarshalIndent(score.Meta{
			Notes: "groups side by side, each asked about once", Provenance: score.Recorded, Truth: g.How,
			Class: diagnose.Class(g.Class), Seed: seed, Parameters: parameters, Set: score.HeldOut,
		}, "", " ")
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(folder, "case.json"), append(b, '\n'), 0o644)
	}
	if err != nil {
		return fmt.Errorf("keeping the case: %w", err)
	}
	return nil
}
