// Package preflight proves before an incident that the bot will see, be told and be heard.
//
// It writes nothing but a message and a reply in Slack that it deletes again. One file a system: kafka.go and acls.go,
// metrics.go, exporter.go and rules.go (Prometheus), alertmanager.go and receivers.go, slack.go, store.go, server.go.
// threads.go sees that trouble can reach somebody; testalert.go sends an alert the whole way.
package preflight

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Cluster reads a Kafka cluster and its Prometheus.
type Cluster interface {
	Access(ctx context.Context) diagnose.Access
	Collect(ctx context.Context, r diagnose.Request) diagnose.Evidence
	AlertRules(ctx context.Context) ([]diagnose.AlertRule, diagnose.Reading)
}

// Site is one configured cluster.
type Site struct {
	Name string
	// Key is its place in the configuration: clusters[0]. Empty for a cluster named by flags.
	Key string
	Cluster
	Prometheus API
	// Loki and Connect have no URL where none is configured.
	Loki, Connect API
	// LogQueries is nil where Loki's queries aren't to be tried.
	LogQueries LogQueries
	// Admin is what kafka-acls.sh needs to reach the cluster.
	Admin string
}

// LogQueries are the configured queries for Loki.
type LogQueries interface {
	// TryQueries runs each query once, and returns how that went. One that needs a label that isn't in labels fails.
	TryQueries(ctx context.Context, now time.Time, labels []string) []diagnose.Reading
}

// Setup is what the configuration says.
type Setup struct {
	Bot   bot.Config
	Sites []Site
	// Alertmanager has no URL where none is configured.
	Alertmanager API
	// MoreAlertmanagers are the URLs of its other instances.
	MoreAlertmanagers []string
	// Slack has its tokens.
	Slack slack.Config
	// ExternalURL is where Slack reaches the server over HTTP.
	ExternalURL string
	Now         func() time.Time
}

// State is how something stands.
type State string

// The states. Fine is only what was seen. A warning is about something that the bot works
// without, or that couldn't be checked.
const (
	Fine    State = "ok"
	Warning State = "warning"
	Fault   State = "fault"
)

// Result is one thing that was proved, or that is wrong.
type Result struct {
	// About is the system: Brokers of prod, Slack.
	About string `json:"about"`
	State State  `json:"state"`
	What  string `json:"what"`
	// Fix says what to do, Run is what to type or to paste.
	Fix string   `json:"fix,omitempty"`
	Run []string `json:"run,omitempty"`
	// Alerts are the site's alerts about Kafka, in the first result about their rules.
	Alerts []Alert `json:"alerts,omitempty"`
	// Owners say where the incidents of one cluster's groups go.
	Owners []Ownership `json:"owners,omitempty"`
}

// findings are the results about one system.
type findings struct {
	about string
	all   []Result
}

func (f *findings) fine(what string) { f.add(Fine, what, "") }

// add takes texts from outside, too: names, labels, what servers say.
func (f *findings) add(s State, what, fix string, run ...string) {
	r := Result{About: f.about, State: s, What: richtext.Clean(what, longest), Fix: richtext.Clean(fix, longest)}

	// A line that was tidied or cut would name something else.
	if isPrintable(strings.Join(run, "")) {
		r.Run = run
	} else {
		r.Fix += " (not shown: a name in it has unprintable characters)"
	}

	f.all = append(f.all, r)
}

func isPrintable(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) || r == unicode.ReplacementChar })
}

// longest bounds a text, in characters.
const longest = 600

// Run proves everything at once. Results are in the order of the systems.
func (s Setup) Run(ctx context.Context) []Result {
	checks := []func(context.Context) []Result{s.checkStore, s.checkServer}
	for _, site := range s.Sites {
		checks = append(checks, func(ctx context.Context) []Result { return s.checkKafka(ctx, site) }, site.checkLogs, site.checkConnect)
	}

	checks = append(checks, func(ctx context.Context) []Result {
		metrics, seen := s.checkMetrics(ctx)
		rules, alerts := s.checkRules(ctx, seen)
		routes, delivered := s.checkAlertmanager(ctx, alerts)
		return slices.Concat(metrics, rules, routes, s.checkPaging(ctx, alerts), s.checkThreads(delivered))
	}, s.checkOwners, s.checkSlack)

	found := make([][]Result, len(checks))
	var wg sync.WaitGroup
	for i, check := range checks {
		wg.Go(func() { found[i] = check(ctx) })
	}

	wg.Wait()
	var out []Result
	for _, f := range found {
		out = append(out, f...)
	}

	return out
}

// CheckClusters checks only Kafka and its metrics, which is all that a one-off diagnosis needs.
func (s Setup) CheckClusters(ctx context.Context) (out []Result) {
	for _, site := range s.Sites {
		out = append(out, s.checkKafka(ctx, site)...)
	}
	metrics, _ := s.checkMetrics(ctx)
	return append(out, metrics...)
}

// nameSetting returns the key below the cluster, or the flag where there is no file.
func (site Site) nameSetting(key, flag string) string {
	if site.Key == "" {
		return flag
	}
	return site.Key + "." + key
}

// quoted makes one shell word. It keeps unprintable characters, so that add withholds the line.
func quoted(s string) string {
	if !isPrintable(s) {
		return s
	}
	return say.ShellQuote(s)
}
