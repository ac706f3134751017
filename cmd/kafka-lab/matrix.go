package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
	"github.com/kafka-oncall/kafka-oncall/test/matrix"
)

// matrixFlags are the flags of kafka-lab matrix.
type matrixFlags struct {
	plan           matrix.Plan
	options        matrix.Options
	pairs          []string
	warmUp, length time.Duration
	list           bool
}

const pasteLogUsage = "with --cure: give the bot the client's log first"

var errPasteLogNeedsCure = errors.New("--paste-log needs --cure")

func matrixCommand() *cobra.Command {
	flags := matrixFlags{options: matrix.Options{Lab: lab.Options{Progress: progress}}}
	cmd := &cobra.Command{
		Use:   "matrix",
		Short: "Evict the consumers of each client library, and record the evidence",
		Long: `Start a cluster with one group for each pair of a client library and a behaviour, such
as spring-slow-batch. Evict the groups' consumers, and record the evidence and the logs for
'kafka-lab matrix score'. With --cure, also apply each card's advice and repeat the fault.

The cluster ends with the command. The exit code is 0 whatever the result.`,
		Example: `  kafka-lab matrix --seed 3 --record /tmp/matrix
  kafka-lab matrix --cure --pairs spring-slow-batch,java-out-of-memory`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return flags.run(cmd) },
	}

	f := cmd.Flags()
	f.Uint64Var(&flags.plan.Seed, "seed", 1, "decides the groups' sizes, their timeouts and the times of their faults")
	f.StringSliceVar(&flags.pairs, "pairs", nil, "play only these pairs")
	f.DurationVar(&flags.warmUp, "warm-up", matrix.DefaultWarmUp.Duration(), "time before the first fault")
	f.DurationVar(&flags.length, "length", matrix.DefaultLength.Duration(), "time within which all faults are recorded")
	f.BoolVar(&flags.plan.Cure, "cure", false, "follow each card, apply its first changing step, and play the fault again")
	f.BoolVar(&flags.plan.PasteLog, "paste-log", false, pasteLogUsage)
	f.BoolVar(&flags.list, "list", false, "print the planned pairs as JSON, and start nothing")
	f.StringVar(&flags.options.Record, "record", "", "new folder for the evidence and the logs (default DIR/matrix/SEED)")
	f.StringVar(&flags.options.Lab.Version, "version", "4.4.0", "Kafka version: "+strings.Join(lab.Versions, ", "))
	f.StringVar(&flags.options.Lab.Name, "name", "matrix", "name of the lab")
	f.StringVar(&flags.options.Lab.Dir, "dir", ".klab", "folder of run state and logs")

	cmd.AddCommand(matrixScoreCommand())
	return cmd
}

func (f matrixFlags) run(cmd *cobra.Command) error {
	plan, err := f.makePlan()
	if err != nil {
		return usage(err)
	}
	if f.list {
		return printJSON(cmd, plan.Pairs)
	}

	options := f.options
	options.Record = cmp.Or(options.Record, fmt.Sprintf("%s/matrix/%d", options.Lab.Dir, plan.Seed))

	if plan.Cure {
		return playCures(cmd, plan, options)
	}
	return playMatrix(cmd, plan, options)
}

func (f matrixFlags) makePlan() (matrix.Plan, error) {
	plan := f.plan
	if plan.PasteLog && !plan.Cure {
		return plan, errPasteLogNeedsCure
	}
	if f.warmUp < time.Minute {
		return plan, fmt.Errorf("--warm-up %s: want 1m or more, which is two scrapes", f.warmUp)
	}

	plan.WarmUp = matrix.ToSeconds(f.warmUp)
	plan.Length = matrix.ToSeconds(f.length)

	err := plan.Draw(f.pairs)
	return plan, err
}

// playMatrix prints no diagnosis, so that a play can stay held out.
func playMatrix(cmd *cobra.Command, plan matrix.Plan, o matrix.Options) error {
	run, err := matrix.Play(cmd.Context(), plan, o)
	if err != nil {
		return err
	}

	_, err = fmt.Fprint(cmd.OutOrStdout(), run.ReportTruth())
	return err
}

func playCures(cmd *cobra.Command, plan matrix.Plan, o matrix.Options) error {
	cures, err := matrix.PlayCures(cmd.Context(), plan, o)
	if err != nil {
		return err
	}

	if err := printCures(cmd.OutOrStdout(), cures); err != nil {
		return err
	}

	_, err = fmt.Fprint(cmd.OutOrStdout(), "\n", matrix.ReportCures(cures))
	return err
}

func printCures(out io.Writer, cures []matrix.Cure) error {
	for _, cure := range cures {
		if _, err := fmt.Fprint(out, cure); err != nil {
			return err
		}
	}
	return nil
}

func matrixScoreCommand() *cobra.Command {
	var cure, pasteLog bool
	cmd := &cobra.Command{
		Use:     "score DIR",
		Short:   "Score a recorded matrix with this checkout's rules, without a broker",
		Example: "  kafka-lab matrix score .klab/matrix/3",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return usage(errors.New("matrix score wants one DIR, the --record folder of a play"))
			}
			if pasteLog && !cure {
				return usage(errPasteLogNeedsCure)
			}

			run, err := matrix.Load(args[0])
			if err != nil {
				return err
			}

			if cure {
				return followCards(cmd.OutOrStdout(), run, pasteLog)
			}
			return printScore(cmd.OutOrStdout(), run)
		},
	}

	cmd.Flags().BoolVar(&cure, "cure", false, "follow each card, and print what would be pressed and applied")
	cmd.Flags().BoolVar(&pasteLog, "paste-log", false, pasteLogUsage)
	return cmd
}

func followCards(out io.Writer, run matrix.Run, pasteLog bool) error {
	cures, err := run.FollowCards(pasteLog)
	if err != nil {
		return err
	}
	return printCures(out, cures)
}

func printScore(out io.Writer, run matrix.Run) error {
	score, err := run.Score()
	if err != nil {
		return err
	}

	_, err = fmt.Fprint(out, score.Report())
	return err
}
