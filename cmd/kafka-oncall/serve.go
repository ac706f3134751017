package main

import (
	"context"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/service"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func (a *app) serveCommand() *cobra.Command {
	var file, profiles string
	var kafka kafkaFlags
	var local localFlags
	c := &cobra.Command{
		Use:   "serve",
		Short: "Run the bot: take alerts and /kafka-diagnose, answer in Slack",
		Long: `Take alerts from Alertmanager (POST /webhook/alertmanager) and commands from
Slack, diagnose, and keep one thread per incident. With
alertmanager.post_incidents, incidents also go to Alertmanager as alerts, and
Slack is optional.

Incidents are stored, so they survive a restart. SIGHUP reloads the configuration.
SIGINT and SIGTERM stop within seconds. /-/healthy, /-/ready and /metrics are
served on the same address. So are /api/v1/ for scripts and /mcp for assistants,
once api.bearer_token_files names a token.

With --local, a page on this machine stands in for Slack. It needs no file and no
token, and its threads end with the process. With --config it takes that file's
clusters, alert mappings and playbooks, and never touches its Slack, database,
listen address, pages or silences.`,
		Example: `  kafka-oncall serve --local --bootstrap-server localhost:9092 --prometheus http://localhost:9090
  kafka-oncall serve --config /etc/kafka-oncall/config.yaml`,
		Args: noArgs("config"),
		RunE: func(c *cobra.Command, _ []string) error {
			if local.enabled {
				local.sources.kafkaFlags = kafka
				if c.Flags().Changed("config") || !kafka.given() { // as in diagnose, flags win over the variable
					local.sources.config = file
				}
				return a.serveLocally(c.Context(), local, profiles)
			}

			if err := refuseLocalFlags(c.Flags()); err != nil && file != "" {
				return err
			}

			hangups := make(chan os.Signal, 1)
			signal.Notify(hangups, syscall.SIGHUP)
			defer signal.Stop(hangups)

			load := func() (config.Config, error) { return a.serveConfig(file, kafka) }
			cfg, err := load()
			if err != nil {
				return err
			}

			ctx, stop := stoppable(c.Context())
			defer stop()

			if err := a.prepareRuntime(ctx, profiles); err != nil {
				return err
			}

			return asFailure(service.Serve(ctx, cfg, a.stderr, a.now, service.Options{LoadConfig: load, Hangups: hangups, NewMCP: a.newMCPHandler}))
		},
	}

	c.Flags().StringVarP(&file, "config", "c", a.getenv(config.EnvConfig), "configuration file")
	c.Flags().StringVar(&profiles, "pprof", "", "serve Go's profiles on this loopback address, such as 127.0.0.1:6060")
	kafka.register(c.Flags())
	local.register(c.Flags())

	return c
}

// prepareRuntime sets Go's runtime up for a long run, and serves its profiles if they have an address.
func (a *app) prepareRuntime(ctx context.Context, profiles string) error {
	if a.getenv("GOGC") == "" {
		go tuneCollector(ctx)
	}
	if limit := findMemoryLimit(os.DirFS("/")); limit > 0 && a.getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(int64(heapShare * float64(limit)))
	}

	if profiles != "" {
		if _, err := servePprof(ctx, profiles); err != nil {
			return err
		}
	}

	return nil
}

// serveConfig loads the file and checks what only the server needs.
func (a *app) serveConfig(file string, kafka kafkaFlags) (config.Config, error) {
	if file == "" {
		return config.Config{}, usage("name the configuration with --config FILE. To try the bot on your cluster without a file or Slack, add --local:\n\n    %s", suggestLocal(kafka))
	}

	cfg, err := a.loadConfig(file, "", kafka)
	if err != nil {
		return cfg, configError(err)
	}

	if ps := cfg.CheckServe(a.getenv); len(ps) > 0 {
		return cfg, &exitError{exitUsage, playbooks.Problems(ps)}
	}
	if cfg.Slack, err = cfg.Slack.Resolve(a.getenv); err != nil {
		return cfg, &exitError{exitUsage, err}
	}
	if cfg.Server.WebhookTokens, err = config.ReadTokens(cfg.Webhook.BearerTokenFiles); err != nil {
		return cfg, failed("read the webhook's token: %w", err)
	}

	if cfg.Server.APITokens, err = config.ReadTokens(cfg.API.BearerTokenFiles); err != nil {
		return cfg, failed("read the API's token: %w", err)
	}
	if cfg.Server.StorePassword, err = cfg.StorePassword(); err != nil {
		return cfg, failed("%w", err)
	}

	cfg.Slack.Replicas = store.IsPostgres(cfg.Server.Store)
	return cfg, nil
}
