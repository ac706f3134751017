package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/internal/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/internal/demo"
)

func (a *app) demoCommand() *cobra.Command {
	var f demo.Options
	var names []string
	for _, p := range demo.Scenarios() {
		names = append(names, p.Name)
	}
	c := &cobra.Command{
		Use:   "demo",
		Short: "See the whole thing work: no Kafka, Prometheus or Slack needed",
		Long: `Run the real bot in this process on incidents that were recorded on real
brokers, with a local page in Slack's place: ask in the thread or with
/kafka-diagnose, press Done, and see the fix being noticed. Nothing leaves this machine.

With --once it plays one incident in the terminal, from the alert to its end, and
exits 0 only if the right cause was named.`,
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
	c.Flags().StringVar(&f.Scenario, "scenario", names[0], "incident to begin with: "+strings.Join(names, ", "))
	c.Flags().BoolVar(&f.Once, "once", false, "play it once in the terminal, and end")
	c.Flags().StringVar(&f.Listen, "listen", demo.AnyPort, "address of the webhook, metrics and health pages of the bot that plays --scenario")
	c.Flags().StringVar(&f.Page, "page", demo.AnyPort, "address of the page")
	c.Flags().BoolVarP(&f.Verbose, "verbose", "v", false, "print the bot's log")
	return c
}
