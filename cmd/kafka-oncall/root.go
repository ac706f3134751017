package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Exit codes. The first three answer a diagnosis.
const (
	exitQuiet     = 0
	exitFound     = 10
	exitUndecided = 20
	exitFailed    = 1
	exitUsage     = 2
)

// app is what the commands share: the outside world, replaceable in tests.
type app struct {
	stdin          io.Reader
	stdout, stderr io.Writer
	env            []string
	now            func() time.Time
	newCollector   func(config.Cluster, *app) (collector, error)
}

// exitError ends the program with a code. An empty message prints nothing: the
// output has said it all.
type exitError struct {
	code int
	err  error
}

func (e *exitError) Error() string {
	if e.err == nil {
		return ""
	}
	return e.err.Error()
}

func (e *exitError) Unwrap() error { return e.err }

func usage(format string, args ...any) error {
	return &exitError{exitUsage, fmt.Errorf(format, args...)}
}

func failed(format string, args ...any) error {
	return &exitError{exitFailed, fmt.Errorf(format, args...)}
}

// asFailure gives an error, if there is one, the exit code of a command that could not run.
func asFailure(err error) error {
	if err == nil {
		return nil
	}
	return &exitError{exitFailed, err}
}

func (a *app) writeCard(d diagnose.Diagnosis, m richtext.Message, verbose bool) error {
	return render.Card(a.stdout, a.env, a.now().Location(), d, m, verbose)
}

// getenv reads the environment the program was given.
func (a *app) getenv(key string) string {
	for i := len(a.env) - 1; i >= 0; i-- {
		if v, ok := strings.CutPrefix(a.env[i], key+"="); ok {
			return v
		}
	}
	return ""
}

func (a *app) run(ctx context.Context, args []string) int {
	root := a.root()
	root.SetArgs(args)
	err := root.ExecuteContext(ctx)

	if err == nil {
		return exitQuiet
	}

	var e *exitError
	if !errors.As(err, &e) {
		// What cobra finds by itself is bad usage: an unknown command or flag.
		e = &exitError{exitUsage, err}
	}

	if e.err != nil {
		_, _ = fmt.Fprintf(a.stderr, "kafka-oncall: %s\n", strings.TrimSpace(e.Error()))
	}

	return e.code
}

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "kafka-oncall",
		Short: "Name the cause of a Kafka incident, and the next step",
		Long: `kafka-oncall is a Slack bot for whoever is on call for Apache Kafka.

An alert arrives from Alertmanager, or somebody types /kafka-diagnose. The bot
posts a card that names the cause, with the matching step of its playbook:

  FETCH_SESSION_ID_NOT_FOUND  a harmless restart burst, or sustained thrashing
                              of the fetch session cache
  UNKNOWN_MEMBER_ID           the eviction trigger: session.timeout.ms,
                              max.poll.interval.ms, or a join/sync race

It also knows lag, stuck partitions, offline brokers and more. It only reads
Kafka. The same diagnosis runs in the terminal, without Slack.

Exit codes of diagnose and replay: 0 no problem found, 10 a cause was named,
20 cannot tell yet. lint: 0 fine, 1 something to fix. All others: 1 could not
run, 2 bad usage or configuration.`,
		Example: `  kafka-oncall demo
  kafka-oncall serve --local --bootstrap-server localhost:9092
  kafka-oncall serve -c config.yaml
  kafka-oncall diagnose --bootstrap-server localhost:9092
  kafka-oncall explain UNKNOWN_MEMBER_ID`,
		SilenceUsage: true, SilenceErrors: true,
		Args: cobra.ArbitraryArgs,
		RunE: group,
	}

	root.SetOut(a.stdout)
	root.SetErr(a.stderr)
	root.SetIn(a.stdin)
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		return usage("%w\nSee '%s --help'.", flagError(c, err), c.CommandPath())
	})
	addCommands(root, "Run the Slack bot:", a.demoCommand(), a.serveCommand(), a.checkCommand(), a.testAlertCommand())
	addCommands(root, "Diagnose without Slack:", a.diagnoseCommand(), a.replayCommand(), a.lintCommand(), a.mcpCommand())
	addCommands(root, "Read the playbooks:", a.explainCommand(), a.playbooksCommand())
	addCommands(root, "Look back at incidents:", a.incidentCommand(), a.historyCommand())
	addCommands(root, "Keep the database safe:", a.backupCommand(), a.restoreCommand())
	root.AddCommand(a.versionCommand())
	addVersionFlags(root)

	return root
}

// Help lists commands in the order in which people need them, not by the alphabet.
func init() { cobra.EnableCommandSorting = false }

// addCommands adds commands that help lists under one heading.
func addCommands(root *cobra.Command, heading string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: heading, Title: heading})
	for _, c := range commands {
		c.GroupID = heading
		root.AddCommand(c)
	}
}

// group is a command that only has subcommands.
func group(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		c.SetOut(c.ErrOrStderr())
		_ = c.Help()
		return &exitError{code: exitUsage}
	}

	msg := fmt.Sprintf("unknown command %q for %q", args[0], c.CommandPath())
	var names []string
	for _, sub := range c.Commands() {
		names = append(names, sub.Name())
	}

	return usage("%s%s\nSee '%s --help'.", msg, say.DidYouMean(args[0], names), c.CommandPath())
}

// flagError words what is wrong with a flag for people who do not write Go.
func flagError(c *cobra.Command, err error) error {
	var value *pflag.InvalidValueError
	var unknown *pflag.NotExistError
	switch {
	case errors.As(err, &unknown):
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
		return fmt.Errorf("%w%s", err, say.DidYouMean("--"+unknown.GetSpecifiedName(), names))
	case errors.As(err, &value):
		f := value.GetFlag()
		wants, ok := map[string]string{"int": "a whole number", "int32": "a whole number", "float64": "a number", "duration": "a duration such as 30s or 5m", "bool": "true or false"}[f.Value.Type()]
		if ok {
			return fmt.Errorf("--%s %s: wants %s (%s)", f.Name, value.GetValue(), wants, f.Usage)
		}
	}

	return err
}

// noArgs refuses words that belong to no flag. flag is the one that the first was
// probably meant for, "" for none.
func noArgs(flag string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) == 0 {
			return nil
		}

		hint := fmt.Sprintf("\nSee '%s --help'.", c.CommandPath())
		if flag != "" {
			hint = fmt.Sprintf("; did you mean --%s %s?", flag, args[0])
		}

		return usage("%s takes no argument such as %q%s", c.CommandPath(), args[0], hint)
	}
}

// exitCode is the code of a diagnosis: by its primary finding. Finding nothing isn't
// enough for 0 where the health of what was asked about is open.
func exitCode(d diagnose.Diagnosis) int {
	if f := d.Primary(); f.Basis == diagnose.BasisLogs && f.Confidence == diagnose.Open {
		return exitUndecided // the class is a guess
	}

	switch d.Primary().Class {
	case diagnose.Undecided, diagnose.UnexplainedAlert, "":
		return exitUndecided
	case diagnose.Quiet:
		unproven := d.Survey.Unjudged > 0 || slices.ContainsFunc(d.Health, func(h diagnose.Health) bool { return !h.Healthy() })

		// A log that leaves the urgency open has shown failures, and no health.
		unproven = unproven || (d.Primary().Basis == diagnose.BasisLogs && d.Primary().Urgency == diagnose.UrgencyUnknown)
		if unproven && d.Primary().Urgency != diagnose.NothingToDo {
			return exitUndecided
		}

		return exitQuiet
	case diagnose.KafkaUnreachable:
		if d.Primary().Basis == diagnose.BasisLogs {
			return exitFound // somebody else couldn't reach it
		}
		return exitFailed
	default:
		return exitFound
	}
}
