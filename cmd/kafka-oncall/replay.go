package main

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func (a *app) replayCommand() *cobra.Command {
	var output, config string
	var scored, stored, verbose bool
	var db string
	c := &cobra.Command{
		Use:   "replay FILE... | replay --stored | replay --score [DIR]",
		Short: "Diagnose recorded evidence, offline",
		Long: `Diagnose recorded evidence, offline. FILE is what 'diagnose --record' wrote, the
same gzipped, or a folder with an evidence.json in it. The same file gives the
same diagnosis on every machine.

With -o json each file gives one line of JSON. The exit code is that of the
worst file: 1 could not be read, 20 cannot tell yet, 10 a cause was named,
0 nothing wrong found.

With --stored it replays the evidence of the bot's stored incidents, and lists the
diagnoses that this version would change: run it before an upgrade, with the new
program, on the database of the running bot (--config or --db). It changes nothing.
Exit codes: 0 no diagnosis changes, 10 some change, 1 some could not be read.

With --score it measures the rules instead: every folder below DIR that holds
evidence and a case.json with the true cause is diagnosed, and the result is printed as
tables (confusion, recall and precision by cause, what is left without a source,
simpler methods on the same cases) or, with -o json, as one object with
runs, recorded_runs, macro_f1, wrong_confirmed_share, grounded_accuracy, per_class
and more. runs and recorded_runs count cases, which are single diagnoses;
lab_runs_total counts the runs of the lab behind them. DIR is ` + defaultCorpus + ` unless given. Exit codes: 0 every case was
scored, whatever the score; 1 one could not be read (the others are scored),
or there was none; 2 bad usage.`,
		Example: "  kafka-oncall replay evidence.json\n  kafka-oncall replay -o json night/*.json.gz\n  kafka-oncall replay --stored --config config.yaml\n  kafka-oncall replay --score diagnose/testdata/corpus -o json",
		Args: func(c *cobra.Command, args []string) error {
			if scored {
				if len(args) > 1 {
					return usage("replay --score wants one DIR, not %d\nSee '%s --help'.", len(args), c.CommandPath())
				}
				return nil
			}

			if stored {
				return noArgs("db")(c, args)
			}
			if len(args) == 0 {
				return usage("replay wants at least one FILE\nSee '%s --help'.", c.CommandPath())
			}

			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			if stored {
				return a.replayStored(c.Context(), incidentFlags{config, db}, output, verbose)
			}
			if scored {
				return a.score(append(args, defaultCorpus)[0], output, config)
			}

			return a.replay(args, output, config, verbose)
		},
	}

	c.Flags().BoolVar(&scored, "score", false, "measure the rules on cases whose truth is known")
	c.Flags().BoolVar(&stored, "stored", false, "replay the bot's stored incidents, and list what changes")
	c.Flags().StringVar(&db, "db", "", "with --stored: the database file itself, instead of --config")
	c.MarkFlagsMutuallyExclusive("score", "stored")
	c.Flags().BoolVarP(&verbose, "verbose", "v", false, "print everything: all evidence, what was ruled out, all steps, and what was measured of each lost member")
	c.Flags().StringVarP(&output, "output", "o", "text", "text, json or markdown")
	c.Flags().StringVarP(&config, "config", "c", "", "configuration file to take limits and playbooks from")

	return c
}

func (a *app) replay(files []string, output, configFile string, verbose bool) error {
	limits, set, err := a.judging(configFile)
	if err != nil {
		return err
	}

	write, err := a.writer(output, verbose, set)
	if err != nil {
		return err
	}

	worst := exitQuiet
	for i, name := range files {
		code := a.replayOne(name, limits, verbose && output == outputText, func(d diagnose.Diagnosis) error {
			if output != outputJSON && len(files) > 1 {
				if i > 0 {
					_, _ = fmt.Fprintln(a.stdout)
				}
				_, _ = fmt.Fprintf(a.stdout, "%s\n\n", richtext.Clean(name, 500))
			}

			return write(d)
		})

		worst = worse(worst, code)
	}

	if worst == exitQuiet {
		return nil
	}

	return &exitError{code: worst}
}

// replayOne diagnoses one file and returns its exit code. With explain it shows how lost members were judged.
// A file that cannot be read does not stop the others.
func (a *app) replayOne(name string, l diagnose.Limits, explain bool, write func(diagnose.Diagnosis) error) int {
	e, err := loadEvidence(name)
	if err == nil {
		d := rules.Classify(e, l)
		if err = write(d); err == nil && explain {
			err = a.printLosses(lost.Explain(e, l))
		}

		if err == nil {
			return exitCode(d)
		}
	}

	_, _ = fmt.Fprintf(a.stderr, "kafka-oncall: %s: %v\n", richtext.Clean(name, 500), err)
	return exitFailed
}

// worse picks the worse of two exit codes of diagnoses.
func worse(a, b int) int {
	order := []int{exitQuiet, exitFound, exitUndecided, exitFailed}
	if slices.Index(order, b) > slices.Index(order, a) {
		return b
	}
	return a
}

// judging returns the limits and playbooks of a configuration file, or the
// built-in ones.
func (a *app) judging(file string) (diagnose.Limits, *playbooks.Set, error) {
	cfg := config.Config{Limits: diagnose.DefaultLimits()}
	if file != "" {
		loaded, err := config.Load(file, a.getenv)
		if err != nil {
			return cfg.Limits, nil, configError(err)
		}

		cfg = loaded
	}

	set, err := cfg.LoadPlaybooks()
	if err != nil {
		return cfg.Limits, nil, asUsage(err)
	}

	return cfg.Limits, set, nil
}

// configError gives a faulty file the code of bad configuration and a missing
// one that of a program that could not run.
func configError(err error) error {
	if _, ok := errors.AsType[*exitError](err); ok {
		return err
	}
	if config.IsProblems(err) {
		return &exitError{exitUsage, err}
	}
	return &exitError{exitFailed, err}
}
