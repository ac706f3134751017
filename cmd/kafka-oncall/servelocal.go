package main

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/pflag"

	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/local"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/service"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// The webhook's port is fixed, so that a receiver outlasts a restart. It isn't 8080, where a real bot may listen.
const (
	localWebhookPort    = "8094"
	localWebhookAddress = "127.0.0.1:" + localWebhookPort
)

// localFlags are the flags of `serve --local`.
type localFlags struct {
	enabled bool
	// sources name the clusters as they do for diagnose.
	sources                 diagnoseFlags
	listen, page, tokenFile string
}

func (f *localFlags) register(flags *pflag.FlagSet) {
	flags.BoolVar(&f.enabled, "local", false, "show the threads on a page on this machine, in place of Slack")
	flags.StringVar(&f.sources.prometheus, "prometheus", "", "with --local: `URL` of Prometheus; optional")
	flags.StringVar(&f.sources.selector, "selector", "", "with --local: `matchers` of this cluster's series, for example '{cluster=\"x\"}'")
	flags.StringVar(&f.sources.cluster, "cluster", "", "with --local: the cluster's `name` in your alerts (default \"kafka\")")
	flags.StringVar(&f.listen, "listen", "", "with --local: `address` of the webhook and /metrics (default \""+localWebhookAddress+"\")")
	flags.StringVar(&f.page, "page", "127.0.0.1:0", "with --local: loopback `address` of the page; port 0 is any free one")
	flags.StringVar(&f.tokenFile, "webhook-token-file", "", "with --local: `file` with the webhook's bearer token, needed off loopback")
}

// refuseLocalFlags reports a flag that would have no effect without --local.
func refuseLocalFlags(flags *pflag.FlagSet) error {
	for _, name := range []string{"prometheus", "selector", "cluster", "listen", "page", "webhook-token-file"} {
		if flags.Changed(name) {
			return usage("--%s is only for --local: otherwise the configuration file decides", name)
		}
	}
	return nil
}

// suggestLocal returns the command to try, with the brokers that were named.
func suggestLocal(kafka kafkaFlags) string {
	servers := cmp.Or(strings.Join(kafka.bootstrap, ","), "localhost:9092")
	return "kafka-oncall serve --local --bootstrap-server " + say.ShellQuote(servers)
}

func (f localFlags) validate() error {
	hasFile := f.sources.config != ""
	name := f.sources.cluster
	listen := cmp.Or(f.listen, localWebhookAddress)
	_, port, _ := net.SplitHostPort(listen)

	switch {
	case !hasFile && !f.sources.given():
		return usage("say where Kafka is, with --bootstrap-server or --config:\n\n    %s", suggestLocal(kafkaFlags{}))
	case hasFile && name != "":
		return usage("--config and --cluster exclude each other: the file names its clusters")
	case name != "" && !config.IsClusterName(name):
		return usage("--cluster %q: wants 1 to 100 letters, digits and . _ : / -", name)
	case f.sources.selector != "" && f.sources.prometheus == "":
		return usage("--selector wants --prometheus URL beside it")
	case !config.IsLoopback(f.page):
		return usage("the page is for this machine only: give --page an address such as 127.0.0.1:8095, and reach it from elsewhere with ssh -L")
	case port == "":
		return usage("--listen %s: wants an address such as %s", listen, localWebhookAddress)
	case !config.IsLoopback(listen) && f.tokenFile == "":
		return usage("everybody who reaches %s could send alerts: add --webhook-token-file FILE, or listen on 127.0.0.1", listen)
	}

	return nil
}

// serveLocally runs the bot with a page in Slack's place.
func (a *app) serveLocally(ctx context.Context, flags localFlags, profiles string) error {
	if err := flags.validate(); err != nil {
		return err
	}

	load := func() (config.Config, error) { return a.loadLocalConfig(flags) }
	cfg, err := load()
	if err != nil {
		return err
	}

	ctx, stop := stoppable(ctx)
	defer stop()

	hangups := make(chan os.Signal, 1)
	if cfg.File != "" {
		signal.Notify(hangups, syscall.SIGHUP)
		defer signal.Stop(hangups)
	} else if !signal.Ignored(syscall.SIGHUP) {
		// There is nothing to reload, so the terminal has closed, and with it went the page's address.
		ctx, stop = signal.NotifyContext(ctx, syscall.SIGHUP)
		defer stop()
	}

	if err := a.prepareRuntime(ctx, profiles); err != nil {
		return err
	}

	sources := preflight.Setup{Now: a.now}
	for i, cluster := range cfg.Clusters {
		key := "" // advice then names flags
		if cfg.File != "" {
			key = fmt.Sprintf("clusters[%d]", i)
		}

		site, kafka, err := a.newSite(cluster, key)
		if err != nil {
			return asUsage(err)
		}
		defer kafka.Close()

		sources.Sites = append(sources.Sites, site)
	}

	if render.IsTerminal(a.stderr) {
		_, _ = fmt.Fprintln(a.stderr, "connecting to Kafka …")
	}

	return asFailure(local.Serve(ctx, cfg, local.Options{
		Service:        service.Options{LoadConfig: load, Hangups: hangups, NewMCP: a.newMCPHandler},
		Sources:        sources,
		WebhookAddress: cmp.Or(flags.listen, localWebhookAddress),
		PageAddress:    flags.page,
		UserName:       cmp.Or(a.getenv("USER"), a.getenv("USERNAME"), "on-call"),
		Stdout:         a.stdout,
		Stderr:         a.stderr,
	}))
}

// loadLocalConfig gives the configuration at the start, and at each reload.
func (a *app) loadLocalConfig(flags localFlags) (config.Config, error) {
	cfg, err := a.loadLocalClusters(flags)
	if err != nil {
		return cfg, configError(err)
	}

	if flags.tokenFile != "" {
		cfg.Webhook.BearerTokenFiles = []string{flags.tokenFile}
	}

	cfg.Server.WebhookTokens, err = config.ReadTokens(cfg.Webhook.BearerTokenFiles)
	if err != nil {
		return cfg, usage("--webhook-token-file: %w", err)
	}

	return cfg, nil
}

func (a *app) loadLocalClusters(flags localFlags) (config.Config, error) {
	if flags.sources.direct() {
		cluster, err := direct(flags.sources)
		return config.NewLocal(cluster, a.getenv), err
	}

	return config.LoadEdited(flags.sources.config, a.getenv, func(cfg *config.Config) error {
		_, port, _ := net.SplitHostPort(cfg.Server.Listen)
		if port == localWebhookPort && flags.listen == "" {
			return usage("the bot of %s listens on port %s too, and this one would take its alerts: choose another port with --listen", cfg.File, port)
		}

		*cfg = cfg.ForLocal(a.getenv)
		return flags.sources.applyToCluster(cfg, "")
	})
}
