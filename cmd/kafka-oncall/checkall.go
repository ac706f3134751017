package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/service"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// checkReport is the JSON contract of check. Names stay; new ones may come.
type checkReport struct {
	Schema   int                `json:"schema"`
	Faults   int                `json:"faults"`
	Warnings int                `json:"warnings"`
	Results  []preflight.Result `json:"results"`
}

// checkAll proves everything that the configuration names, as far as it can be read.
func (a *app) checkAll(ctx context.Context, f diagnoseFlags) error {
	cfg, err := a.loadConfig(f.config, "", f.kafkaFlags)
	if err != nil && !config.IsProblems(err) {
		return configError(err)
	}

	if cfg.Doc == nil {
		return &exitError{exitUsage, err}
	}

	var ps playbooks.Problems
	errors.As(err, &ps)
	r := checkReport{Schema: 1}

	for _, p := range append(ps, cfg.CheckServe(a.getenv)...) {
		r.Results = append(r.Results, preflight.Result{About: "Configuration", State: preflight.Fault, What: richtext.Clean(p.String(), 1000)})
	}

	for _, p := range cfg.Warnings() {
		r.Results = append(r.Results, preflight.Result{About: "Configuration", State: preflight.Warning, What: richtext.Clean(p.String(), 1000)})
	}

	if len(r.Results) == 0 {
		r.Results = append(r.Results, preflight.Result{About: "Configuration", State: preflight.Fine, What: f.config + " is right"})
	}
	if render.IsTerminal(a.stderr) {
		_, _ = fmt.Fprintln(a.stderr, "connecting to everything …")
	}

	setup, done := a.setup(cfg)
	defer done()

	r.Results = append(r.Results, setup.Run(ctx)...)
	r.Results = append(r.Results, listUnchecked(cfg, setup)...)

	return a.reportChecks(r, f, setup.Alertmanager.URL != "" && !cfg.Server.WithoutSlack)
}

// checkCluster checks the cluster that flags name.
func (a *app) checkCluster(ctx context.Context, f diagnoseFlags) error {
	cfg, err := a.asked(f)
	if err != nil {
		return err
	}

	c := cfg.Clusters[0]
	site, kafka, err := a.newSite(c, "")
	if err != nil {
		return asUsage(err)
	}
	defer kafka.Close()

	r := checkReport{Schema: 1, Results: preflight.Setup{Sites: []preflight.Site{site}, Now: a.now}.CheckClusters(ctx)}
	for _, warning := range c.Kafka.Warnings() {
		r.Results = append(r.Results, preflight.Result{About: "Configuration", State: preflight.Warning, What: richtext.Clean(warning, 1000)})
	}

	return a.reportChecks(r, f, false)
}

func (a *app) reportChecks(r checkReport, f diagnoseFlags, hasAlertmanager bool) (err error) {
	for _, x := range r.Results {
		switch x.State {
		case preflight.Fault:
			r.Faults++
		case preflight.Warning:
			r.Warnings++
		case preflight.Fine:
		}
	}

	if f.output == outputJSON {
		enc := json.NewEncoder(a.stdout)
		enc.SetIndent("", "  ")
		enc.SetEscapeHTML(false)
		err = enc.Encode(r)
	} else {
		err = a.printChecks(r, hasAlertmanager)
	}

	if err == nil && r.Faults > 0 {
		return &exitError{code: exitFailed}
	}

	return err
}

// listUnchecked names what is configured and was left out.
func listUnchecked(cfg config.Config, s preflight.Setup) []preflight.Result {
	var out []preflight.Result
	warn := func(about string) {
		out = append(out, preflight.Result{About: about, State: preflight.Warning, What: "Not checked: its configuration can't be used", Fix: "Correct it, and run this again."})
	}

	for _, c := range cfg.Clusters {
		if !slices.ContainsFunc(s.Sites, func(site preflight.Site) bool { return site.Name == c.Name }) {
			warn("Brokers of " + c.Name)
		}
	}

	if s.Slack.BotToken == "" && !cfg.Server.WithoutSlack {
		warn("Slack")
	}

	return out
}

// setup builds the clients of what is configured. What is configured wrongly is left out:
// the configuration's own check has named it.
func (a *app) setup(cfg config.Config) (preflight.Setup, func()) {
	s := preflight.Setup{Bot: cfg.Server, ExternalURL: cfg.ExternalURL, Now: a.now}
	s.Bot.WebhookTokens, _ = config.ReadTokens(cfg.Webhook.BearerTokenFiles) // checkServe names what is wrong
	s.Bot.StorePassword, _ = cfg.StorePassword()

	if resolved, err := cfg.Slack.Resolve(a.getenv); err == nil && resolved.Validate() == nil {
		s.Slack = resolved
	} else if cfg.Slack.BotToken != "" {
		s.Slack = cfg.Slack // resolved before
	}

	urls := cfg.Alertmanager.ListURLs()
	first := cmp.Or(urls...)
	s.Alertmanager = preflight.API{Name: "Alertmanager", Key: "alertmanager"}

	if client, err := cfg.Alertmanager.NewClient(first); err == nil {
		s.Alertmanager.URL = first
		s.Alertmanager.HTTP = client
	}

	s.MoreAlertmanagers = urls[min(1, len(urls)):]
	var kafkas []*collect.Kafka
	for i, c := range cfg.Clusters {
		if site, kafka, err := a.newSite(c, fmt.Sprintf("clusters[%d]", i)); err == nil {
			s.Sites = append(s.Sites, site)
			kafkas = append(kafkas, kafka)
		}
	}

	return s, func() {
		for _, k := range kafkas {
			k.Close()
		}
	}
}

// newSite builds one cluster's clients. key is its place in the configuration, "" for flags.
func (a *app) newSite(c config.Cluster, key string) (preflight.Site, *collect.Kafka, error) {
	log := slog.New(slog.DiscardHandler)
	r, err := service.RunnerConfig(c, log, a.now)
	if err != nil {
		return preflight.Site{}, nil, err
	}

	site := preflight.Site{
		Name: c.Name, Key: key, Cluster: collect.NewRunner(r, log),
		Admin:      "--bootstrap-server " + say.ShellQuote(strings.Join(c.Kafka.BootstrapServers, ",")),
		Prometheus: api("Prometheus", strings.TrimPrefix(key+".prometheus", "."), c.Prometheus.URL, c.Prometheus.HTTP),
		Loki:       api("Loki", key+".loki", c.Loki.URL, c.Loki.HTTP),
		Connect:    api("Kafka Connect", key+".connect", c.Connect.URL, c.Connect.HTTP),
	}

	if r.Loki != nil {
		site.LogQueries = r.Loki
	}

	if c.Kafka.TLS.Enabled || c.Kafka.SASL.Mechanism != "" {
		site.Admin += " --command-config admin.properties" // not the user's file: that login lacks the ACLs
	}

	if p := site.Prometheus; p.URL != "" {
		if p.HTTP.Transport, err = calls.SignAWSRequests(p.HTTP.Transport, p.URL, c.Prometheus.SigV4); err != nil {
			r.Kafka.Close()
		}
	}

	return site, r.Kafka, err
}

func api(name, key, url string, h source.HTTPClient) preflight.API {
	client, err := config.NewHTTPClient(h)
	if err != nil {
		url = "" // the configuration's own check says why
	}
	return preflight.API{Name: name, Key: key, URL: url, HTTP: client}
}

// printChecks writes what is fine first, in a line for each system, and the faults last: that
// is what is seen on a terminal.
func (a *app) printChecks(r checkReport, hasAlertmanager bool) error {
	p := &render.Printer{Out: a.stdout, Width: render.WidthOf(a.stdout)}
	var about []string
	fine := map[string][]string{}

	for _, x := range r.Results {
		if x.State == preflight.Fine {
			if fine[x.About] == nil {
				about = append(about, x.About)
			}
			fine[x.About] = append(fine[x.About], x.What)
		}
	}

	for _, name := range about {
		p.Wrapped("✓ ", name+": "+strings.Join(fine[name], "; "))
	}

	printAlerts(p, r.Results)
	printOwners(p, r.Results)
	for _, state := range []preflight.State{preflight.Warning, preflight.Fault} {
		for _, x := range r.Results {
			if x.State == state {
				p.Line("")
				printCheck(p, x)
			}
		}
	}

	p.Line("")
	switch {
	case r.Faults > 0:
		p.Line("%s to fix, %s.", say.Plural(r.Faults, "thing", "things"), say.Plural(r.Warnings, "warning", "warnings"))
	case r.Warnings > 0:
		p.Line("Nothing to fix, %s.", say.Plural(r.Warnings, "warning", "warnings"))
	case !hasAlertmanager:
		p.Line("Everything is fine.")
	default:
		p.Line("Everything is fine. Send a test through all of it: kafka-oncall test-alert")
	}

	return p.Err
}
