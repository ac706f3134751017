package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/demo"
)

func (a *app) demoCommand() *cobra.Command {
	var f demo.Options
	c := &cobra.Command{
		Use:   "demo",
		Short: "See the bot at work: no Kafka, Prometheus or Slack needed",
		Long: `See an alert arrive, the bot name its cause, and the playbook's step fix it. The
real bot runs in this process on incidents that were recorded on real brokers,
with a local page in Slack's place. Nothing leaves this machine.

With --once it plays one incident in the terminal, from the alert to its end, and
exits 0 only if the right cause was named.

Scenarios:
` + listScenarios(),
		Example: "  kafka-oncall demo\n  kafka-oncall demo --scenario cache-thrash --once",
		Args:    noArgs("scenario"),
		RunE: func(c *cobra.Command, _ []string) error {
			if !config.IsLoopback(f.Page) {
				return usage("the demo is for this machine only: give --page an address such as 127.0.0.1:8080")
			}
			if !config.IsLoopback(f.Listen) {
				return usage("the demo is for this machine only: give --listen an address such as 127.0.0.1:8081")
			}

			p, err := demo.FindScenario(f.Scenario)
			if err != nil {
				return asUsage(err)
			}

			ctx, stop := stoppable(c.Context())
			defer stop()

			return asFailure(demo.Run(ctx, p, f, a.stdout, a.stderr))
		},
	}

	c.Flags().StringVar(&f.Scenario, "scenario", demo.Scenarios()[0].Name, "incident to begin with, from the list above")
	c.Flags().BoolVar(&f.Once, "once", false, "play it once in the terminal, and end")
	c.Flags().StringVar(&f.Listen, "listen", demo.AnyPort, "address of the webhook, metrics and health pages of the bot that plays --scenario")
	c.Flags().StringVar(&f.Page, "page", demo.AnyPort, "address of the page")
	c.Flags().BoolVarP(&f.Verbose, "verbose", "v", false, "print the bot's log")

	return c
}

func listScenarios() string {
	var lines []string
	for _, p := range demo.Scenarios() {
		lines = append(lines, fmt.Sprintf("  %-16s %s", p.Name, p.Title))
	}
	return strings.Join(lines, "\n")
}
