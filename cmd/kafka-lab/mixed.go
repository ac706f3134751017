package main

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/matrix"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/mixed"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

const pasteLogUsage = "with --cure: give the bot the client's log first"

func mixedCommand() *cobra.Command {
	var spec mixed.Spec
	var list bool
	var channel channelFlags
	o := mixed.Options{Lab: lab.Options{Progress: progress}}
	cmd := &cobra.Command{
		Use:   "mixed",
		Short: "Play healthy and sick groups on one cluster, and score kafka-oncall's answers",
		Long: `Start a cluster with 30 s scrapes and groups with default client settings. Most are
healthy and odd; some get a fault at a drawn moment. Every group and the cluster are
asked about several times, with 'diagnose' and through the API of 'serve'. Prints a
line for each miss, then the figures. The exit code is 0 whatever the score.`,
		Example: "  kafka-lab mixed --seed 7 --groups 230 --sick 70 --oncall ./kafka-oncall\n  kafka-lab mixed --scenario triggers --seed 7 --oncall ./kafka-oncall",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := fillDefaults(&spec, cmd.Flags().Changed); err != nil {
				return usage(err)
			}
			plan, err := mixed.NewPlan(spec)
			if err != nil {
				return usage(err)
			}
			if list {
				return printJSON(cmd, plan)
			}
			o.Record = cmp.Or(o.Record, fmt.Sprintf("%s/draws/%d", o.Lab.Dir, spec.Seed))
			if spec.Scenario.ReadsChannel() {
				return channel.play(cmd, plan, o)
			}
			if spec.Cure {
				return playCures(cmd, plan.ToMatrix(), matrix.Options{Lab: o.Lab, Record: o.Record})
			}
			if spec.Scenario == mixed.Matrix {
				return playMatrix(cmd, plan.ToMatrix(), matrix.Options{Lab: o.Lab, Record: o.Record})
			}
			if err := checkOncall(o.Oncall); err != nil {
				return err
			}
			draw, err := mixed.Play(cmd.Context(), plan, o)
			if err != nil {
				return err
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), mixed.Report(draw))
			return err
		},
	}
	f := cmd.Flags()
	f.StringVar((*string)(&spec.Scenario), "scenario", string(mixed.Health), "what to measure: health, triggers, matrix, reports, restart, thrash, channel, channel-brokers or channel-loops; sets the defaults of the numbers")
	f.IntVar(&spec.CommitRate, "commit-rate", 0, "commit records a second of neighbour groups, whose members also keep leaving (default 1000, for health none)")
	f.Uint64Var(&spec.Seed, "seed", 1, "draws forms, clients, rates and moments")
	f.IntVar(&spec.Groups, "groups", 75, "number of groups, the sick ones included")
	f.IntVar(&spec.Sick, "sick", 0, "groups that get a fault (default 30 % of --groups)")
	f.DurationVar(&spec.WarmUp, "warm-up", 4*time.Minute, "time before the first fault and the first question")
	f.DurationVar(&spec.Length, "length", 13*time.Minute, "time until the last question; forms that need longer are left out")
	f.StringSliceVar(&spec.Forms, "forms", nil, "play only these pairs of the matrix, or these of: "+strings.Join(mixed.FormNames(), ", "))
	f.BoolVar(&spec.Responder, "responder", false, "channel: somebody answers five of the outages (default true there)")
	f.BoolVar(&spec.Cure, "cure", false, "matrix: follow each card, apply its first changing step, and play the fault again")
	f.BoolVar(&spec.PasteLog, "paste-log", false, pasteLogUsage)
	f.StringSliceVar(&o.Rules, "rules", []string{"deploy/prometheus/rules-brokers.yaml", "deploy/prometheus/rules-groups.yaml", "deploy/prometheus/rules-bot.yaml"}, "alert rules for restart and thrash")
	f.BoolVar(&list, "list", false, "print the plan as JSON, and start nothing")
	f.StringVar(&o.Oncall, "oncall", "kafka-oncall", "the kafka-oncall binary to ask")
	f.StringVar(&o.Record, "record", "", "new folder for truth, answers, evidence and logs (default DIR/draws/SEED)")
	f.StringVar(&o.Lab.Version, "version", "4.4.0", "Kafka version: "+strings.Join(lab.Versions, ", "))
	f.StringVar(&o.Lab.Name, "name", "mixed", "name of the lab")
	f.StringVar(&o.Lab.Dir, "dir", ".klab", "folder of run state and logs")
	channel.register(cmd)
	cmd.AddCommand(mixedScoreCommand())
	return cmd
}

// fillDefaults takes from the scenario what no flag has set.
func fillDefaults(spec *mixed.Spec, changed func(flag string) bool) error {
	usual, err := mixed.DefaultSpec(spec.Scenario)
	if err != nil {
		return err
	}
	if !changed("groups") {
		spec.Groups = usual.Groups
	}
	if !changed("sick") {
		spec.Sick = spec.Groups * usual.Sick / usual.Groups
		if spec.Scenario == mixed.Health {
			spec.Sick = spec.Groups * 3 / 10
		}
	}
	if !changed("warm-up") {
		spec.WarmUp = usual.WarmUp
	}
	if !changed("length") {
		spec.Length = usual.Length
	}
	if !changed("responder") {
		spec.Responder = usual.Responder
	}
	if !changed("commit-rate") {
		spec.CommitRate = usual.CommitRate
	}
	return nil
}

func mixedScoreCommand() *cobra.Command {
	var binary string
	var cure, pasteLog bool
	cmd := &cobra.Command{
		Use:     "score DIR",
		Short:   "Score a recorded draw again, offline",
		Example: "  kafka-lab mixed score .klab/draws/7 --oncall ./kafka-oncall",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return usage(errors.New("mixed score wants one DIR, the --record folder of a draw"))
			}
			if pasteLog && !cure {
				return usage(errors.New("--paste-log needs --cure"))
			}
			if cure {
				return followCards(cmd, args[0], pasteLog)
			}
			if mixed.HoldsChannel(args[0]) {
				return scoreChannel(cmd, args[0], binary)
			}
			if matrix.IsRecordedIn(args[0]) {
				return scoreMatrix(cmd, args[0], binary)
			}
			draw, err := mixed.Load(args[0])
			if err != nil {
				return err
			}
			if binary != "" {
				if err := checkOncall(binary); err != nil {
					return err
				}
				if draw, err = mixed.Replay(cmd.Context(), draw, binary); err != nil {
					return err
				}
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), mixed.Report(draw))
			return err
		},
	}
	cmd.Flags().StringVar(&binary, "oncall", "", "replay the recordings of 'diagnose' with this binary (default: score the answers given live)")
	cmd.Flags().BoolVar(&cure, "cure", false, "matrix: follow each card, and print what would be pressed and applied")
	cmd.Flags().BoolVar(&pasteLog, "paste-log", false, pasteLogUsage)
	cmd.MarkFlagsMutuallyExclusive("oncall", "cure")
	return cmd
}

func checkOncall(binary string) error {
	if _, err := exec.LookPath(binary); err != nil {
		return usage(fmt.Errorf("--oncall: %w; build one with 'go build ./cmd/kafka-oncall' and give its path", err))
	}
	return nil
}
