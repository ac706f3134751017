package main

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
)

func (a *app) testAlertCommand() *cobra.Command {
	var file, cluster string
	wait := 2 * time.Minute
	c := &cobra.Command{
		Use:   "test-alert --config FILE",
		Short: "Send a harmless alert the whole way: Alertmanager, bot, Slack thread",
		Long: `Give Alertmanager a harmless alert and wait until its thread is in Slack. Each leg
is reported with its time, or the place where the alert got stuck and what to do.
Nothing is sent if Alertmanager has no route to the bot. Other receivers that would get
the alert are listed first.

The thread says that it is only a test. The bot mentions nobody for it, and it ends with
this command. The configuration must name Alertmanager (alertmanager.url), and the bot
must run. The bot posts at most five tests in ten minutes.

Exit code 0 when the thread is there, 1 when it is not.`,
		Example: "  kafka-oncall test-alert --config config.yaml",
		Args:    noArgs("config"),
		RunE: func(c *cobra.Command, _ []string) error {
			cfg, err := a.serveConfig(file, kafkaFlags{})
			if err != nil {
				return err
			}

			if cfg.Server.WithoutSlack {
				return usage("test-alert looks for its message in Slack, and this configuration has none; kafka-oncall check shows which receiver gets each team's outages")
			}
			if len(cfg.Alertmanager.ListURLs()) == 0 {
				return usage("set alertmanager.url in %s: the test begins there", file)
			}

			site, err := cfg.Cluster(cluster)
			if err != nil && cluster == "" {
				site = cfg.Clusters[0]
			} else if err != nil {
				return usage("%w", err)
			}

			ctx, stop := stoppable(c.Context())
			defer stop()

			setup, done := a.setup(cfg)
			defer done()

			p := &render.Printer{Out: a.stdout, Width: render.WidthOf(a.stdout)}
			bad := false
			setup.TestAlert(ctx, site.Name, wait, func(r preflight.Result) {
				bad = bad || r.State == preflight.Fault
				printCheck(p, r)
			})

			if p.Err == nil && bad {
				return &exitError{code: exitFailed}
			}

			p.Line("The thread says that this is a test, and ends by itself.")
			return p.Err
		},
	}

	c.Flags().StringVarP(&file, "config", "c", a.getenv(config.EnvConfig), "configuration file")
	c.Flags().StringVar(&cluster, "cluster", "", "cluster that the alert names; the first one if empty")
	c.Flags().Var((*spanFlag)(&wait), "wait", "how long to wait for the thread; Alertmanager's group_wait is a part of it")

	return c
}

// printCheck writes one result, with what to copy as it is.
func printCheck(p *render.Printer, r preflight.Result) {
	mark := map[preflight.State]string{preflight.Fine: "✓ ", preflight.Warning: "! ", preflight.Fault: "✗ "}[r.State]
	p.Wrapped(mark, r.About+": "+r.What)
	if r.Fix != "" {
		p.Wrapped("  ", r.Fix)
	}

	for _, line := range r.Run {
		p.Line("      %s", line)
	}
}
