package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	simdraw "github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/live"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

var errBarMissed = errors.New("without look-alikes, there is a mention without a fault or an outage without a mention")

type seedFlags struct {
	live.Options
	seed       uint64
	java       int
	groups, by []string
}

func playCommand() *cobra.Command {
	p := seedFlags{Options: live.Options{Lab: lab.Options{Version: "4.4.0", Cache: cmp.Or(os.Getenv("KAFKA_LAB_CACHE"), ".klab"), Progress: progress}}}
	cmd := &cobra.Command{
		Use:   "play",
		Short: "Play a seed of the simulator with real brokers and clients, under the same judge",
		Long: `Play a seed of the simulator in real time: three brokers, a process for each consumer,
and a kafka-oncall server for each of --by. Prints the failures and the scorecard, after
an interrupt too. The exit code is 1 if, look-alikes aside, a server mentioned without
a fault or left an outage without a mention.`,
		Example: "  kafka-lab play --seed 7 --oncall ./kafka-oncall\n  kafka-lab play --seed 7 --groups pricing06,audit07 --lead-in 5m --length 30m --oncall ./kafka-oncall",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			scenario, err := p.drawScenario()
			if err = cmp.Or(err, p.completeOptions()); err != nil {
				return usage(err)
			}
			playErr := live.Play(cmd.Context(), scenario, p.Options)
			run, err := live.Load(p.Folder)
			if err != nil {
				return cmp.Or(playErr, err) // one that didn't start has left nothing to judge
			}
			return errors.Join(playErr, printScore(cmd, run))
		},
	}
	f := cmd.Flags()
	f.Uint64Var(&p.seed, "seed", 1, "the seed, as in 'make simulate'")
	f.StringSliceVar(&p.groups, "groups", nil, "play only these groups (default all 40)")
	f.IntVar(&p.java, "java", 5, "how many of the groups that drew Java get it; the later ones get librdkafka")
	f.DurationVar(&p.LeadIn, "lead-in", simdraw.LeadIn, "how long the groups run before the bot starts")
	f.DurationVar(&p.Length, "length", simdraw.Watched, "how long the bot runs; faults begin 10 to 45 minutes after its start")
	f.StringSliceVar(&p.by, "by", []string{string(live.ByWatcher), string(live.ByAlerts)}, "what opens threads; each gets a server of its own")
	f.StringVar(&p.Oncall, "oncall", "kafka-oncall", "the kafka-oncall binary to score")
	f.StringVar(&p.Deploy, "deploy", "deploy", "the folder with that binary's alert rules and routes")
	f.StringVar(&p.Folder, "record", "", "new folder for the transcripts and all logs (default .klab/plays/SEED)")
	cmd.AddCommand(playScoreCommand())
	return cmd
}

func (p *seedFlags) drawScenario() (simdraw.Scenario, error) {
	s := simdraw.New(p.seed)
	for _, name := range p.groups {
		if err := checkGroup(s, name); err != nil {
			return s, err
		}
	}
	if len(p.groups) > 0 {
		s = s.Keep(p.groups...)
	}
	return live.LimitJava(s, p.java), nil
}

func checkGroup(s simdraw.Scenario, name string) error {
	if len(s.Keep(name).Groups) == 0 {
		return fmt.Errorf("there is no group %q among those of seed %d; give a name such as %s", name, s.Seed, s.Groups[0].Name)
	}
	return nil
}

func (p *seedFlags) completeOptions() error {
	switch {
	case p.LeadIn < time.Minute || p.LeadIn > simdraw.LeadIn || p.LeadIn%time.Second != 0:
		return fmt.Errorf("--lead-in %s: want whole seconds, from 1m to %s", p.LeadIn, simdraw.LeadIn)
	case p.Length < time.Minute || p.Length > simdraw.Watched || p.Length%time.Second != 0:
		return fmt.Errorf("--length %s: want whole seconds, from 1m to %s", p.Length, simdraw.Watched)
	case p.java < 0:
		return fmt.Errorf("--java %d: want 0 or more", p.java)
	case len(p.by) == 0:
		return fmt.Errorf("--by is empty: want %s, %s or both", live.ByWatcher, live.ByAlerts)
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(p.by))) {
		by := live.Opener(name)
		if by != live.ByWatcher && by != live.ByAlerts {
			return fmt.Errorf("--by %q: want %s, %s or both", by, live.ByWatcher, live.ByAlerts)
		}
		if _, err := os.Stat(filepath.Join(p.Deploy, "prometheus", "rules-bot.yaml")); err != nil && by == live.ByAlerts {
			return fmt.Errorf("--deploy: %w; give the repository's deploy folder", err)
		}
		p.Openers = append(p.Openers, by)
	}
	p.Folder = cmp.Or(p.Folder, fmt.Sprintf(".klab/plays/%d", p.seed))
	if entries, _ := os.ReadDir(p.Folder); len(entries) > 0 {
		return fmt.Errorf("%s is not empty: give each run a folder of its own with --record", p.Folder)
	}
	return checkOncall(p.Oncall)
}

func playScoreCommand() *cobra.Command {
	var group string
	var compare, transcript bool
	cmd := &cobra.Command{
		Use:     "score DIR",
		Short:   "Judge a run again, as far as it has come",
		Example: "  kafka-lab play score .klab/plays/7 --group pricing06",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return usage(errors.New("play score wants one DIR, the --record folder of a run"))
			}
			run, err := live.Load(args[0])
			if err != nil {
				return err
			}
			var text string
			if transcript {
				text += run.FormatTranscripts()
			}
			if compare {
				text += run.Compare()
			}
			if group != "" {
				if err := checkGroup(run.Scenario, group); err != nil {
					return usage(err)
				}
				text += run.Tell(group)
			}
			if text == "" {
				return printScore(cmd, run)
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), text)
			return err
		},
	}
	f := cmd.Flags()
	f.StringVar(&group, "group", "", "tell this group's story in place of the score")
	f.BoolVar(&compare, "compare", false, "compare each event's outcome with the model's in place of the score")
	f.BoolVar(&transcript, "transcript", false, "print every message in place of the score")
	return cmd
}

func printScore(cmd *cobra.Command, run *live.Run) error {
	text, isMet := run.Score()
	if _, err := fmt.Fprint(cmd.OutOrStdout(), text); err != nil || isMet {
		return err
	}
	return errBarMissed
}
