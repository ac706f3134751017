package main

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func (a *app) checkCommand() *cobra.Command {
	var f diagnoseFlags
	check := &cobra.Command{
		Use:   "check --config FILE",
		Short: "Check the whole set-up before an incident does",
		Long: `Connect to everything that the configuration names, and say what is wrong and how
to fix it: Kafka's listeners and ACLs, each cluster's metrics, alert rules,
Alertmanager's route, Slack, clocks and storage. It also shows which group goes
to which team, and which receiver each team's outages page. It takes seconds.

It only reads, except for a sample card in each Slack channel that alerts go to. It
edits and deletes that at once, and mentions nobody. Run it where the bot will run,
as the same user.

With --bootstrap-server and no --config, only Kafka and its metrics are checked.

Exit code 0 when nothing has to be fixed (there may be warnings), 1 when
something has, 2 when the configuration can't be used.`,
		Example: `  kafka-oncall check --config config.yaml
  kafka-oncall check --bootstrap-server kafka:9093 --command-config client.properties
  kafka-oncall check --config config.yaml -o json | jq '.results[] | select(.state == "fault")'`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if f.given() && !c.Flags().Changed("config") {
				f.config = "" // as in diagnose, flags win over the variable
			}
			if len(args) > 0 || (f.config == "" && !f.direct()) {
				return group(c, args)
			}
			if f.output != "text" && f.output != outputJSON {
				return usage("-o %s: wants text or json", f.output)
			}

			if f.direct() {
				return a.checkCluster(c.Context(), f)
			}

			return a.checkAll(c.Context(), f)
		},
	}

	check.Flags().StringVarP(&f.config, "config", "c", a.getenv(config.EnvConfig), "configuration file")
	check.Flags().StringVarP(&f.output, "output", "o", "text", "text or json")
	f.register(check.Flags())
	check.Flags().StringVar(&f.prometheus, "prometheus", "", "address of Prometheus, with --bootstrap-server; optional")
	check.Flags().StringVar(&f.selector, "selector", "", `matchers of this cluster's series, for example '{cluster="x"}'`)
	check.AddCommand(a.checkConfigCommand())

	return check
}

func (a *app) checkConfigCommand() *cobra.Command {
	var file string
	c := &cobra.Command{
		Use:   "config FILE",
		Short: "Check a configuration file without connecting to anything",
		Long: `Check a configuration file without connecting to anything: unknown keys, wrong
types, missing and contradicting values, files that cannot be read, and the
playbooks of playbooks_dir. Every problem is printed with file:line:column.

Exit code 0 when the file is fine, 2 when it is not, 1 when it cannot be read.`,
		Example: "  kafka-oncall check config /etc/kafka-oncall/config.yaml",
		Args:    cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if file != "" {
				args = append(args, file)
			}
			if err := oneArg("FILE")(c, args); err != nil {
				return err
			}

			return a.checkConfigFile(args[0])
		},
	}

	c.Flags().StringVarP(&file, "config", "c", "", "configuration file, in place of FILE")
	return c
}

func (a *app) checkConfigFile(file string) error {
	c, err := config.Load(file, a.getenv)
	if err != nil && !config.IsProblems(err) {
		return failed("%w", err)
	}

	var ps playbooks.Problems
	errors.As(err, &ps)
	if c.Doc != nil {
		ps = slices.Concat(ps, c.ListSlips(), c.CheckLoginFiles(), c.CheckServe(a.getenv))
	}

	if len(ps) > 0 {
		printProblems(a.stdout, ps)
		return &exitError{code: exitUsage, err: fmt.Errorf("%s in %s", richtext.Count(len(ps), "problem"), file)}
	}

	ws := c.Warnings()
	printProblems(a.stdout, ws)
	more := ""

	if len(ws) > 0 {
		more = ", " + richtext.Count(len(ws), "warning")
	}

	_, err = fmt.Fprintf(a.stdout, "%s: fine, %s%s\n", file, richtext.Count(len(c.Clusters), "cluster"), more)
	return err
}

func printProblems(w io.Writer, ps []strictyaml.Problem) {
	for _, p := range ps {
		_, _ = fmt.Fprintln(w, richtext.Clean(p.String(), 1000))
	}
}

// oneArg wants exactly one argument and says which.
func oneArg(name string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) != 1 {
			return usage("%s wants one %s\nSee '%s --help'.", c.CommandPath(), name, c.CommandPath())
		}
		return nil
	}
}
