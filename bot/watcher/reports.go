// Package watcher reads what the collector's watcher reports: which trouble is news, who owns it, which silence holds for
// it, and whether each outage has a page. It remembers nothing about any subject.
package watcher

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Reporter is an optional interface of a Collector. It watches clusters, and tells what is in trouble now.
type Reporter interface {
	Reports() []Report
}

// Report is the trouble in one cluster.
type Report struct {
	Cluster string
	// Began is when the watch began. Complete says that all that was in trouble then has been found.
	Began    time.Time
	Complete bool
	// Completed is when the report became complete.
	Completed time.Time
	Troubles  []Trouble
	// Guesses are the groups whose waits are no trouble only because of a guess.
	Guesses []ledger.Guess
	// Coverage says what the troubles rest on, and what is unseen.
	Coverage diagnose.Coverage
}

// Reader reads a Reporter for the worker, for `list` and for the metric of unpaged outages.
type Reader struct {
	env.Env
	Pages     *paging.Service
	Overrides *memory.Overrides
	// Reporter is nil if the collector watches nothing, and Lister without an Alertmanager that lists silences.
	Reporter Reporter
	Lister   check.SilenceLister

	// watchedSince has, for each cluster, since when this database has had its trouble reported.
	watchedSince atomic.Pointer[map[string]time.Time]
	unpaged      atomic.Int64
}

// ListReports returns what is in trouble now, for each cluster.
func (r *Reader) ListReports() []Report {
	if r.Reporter == nil {
		return nil
	}
	return r.Reporter.Reports()
}

// OpensThreads reports whether trouble in a cluster opens a thread without an alert.
func (r *Reader) OpensThreads(cluster string) bool {
	return slices.ContainsFunc(r.Config().Clusters, func(c routing.Cluster) bool { return c.Name == cluster && c.OpenThreads })
}

// RecordWatched stores which clusters open threads from now on, and learns since when they have.
func (r *Reader) RecordWatched(ctx context.Context) {
	var clusters []string
	for _, cluster := range r.Config().Clusters {
		if cluster.OpenThreads && r.Reporter != nil {
			clusters = append(clusters, cluster.Name)
		}
	}

	since, err := r.Store.RecordWatched(ctx, clusters, r.Now())
	if err != nil {
		r.Metrics.CountStoreError(err)
		r.Log.Warn("it was not recorded since when the clusters are watched", "error", err)
	}
	r.watchedSince.Store(&since)
}

// IsOldNews reports whether trouble gets no thread, and is only listed as older than the watch.
func (r *Reader) IsOldNews(report Report, trouble Trouble) bool {
	var watchedSince time.Time
	if all := r.watchedSince.Load(); all != nil {
		watchedSince = (*all)[report.Cluster]
	}
	return trouble.isOldNews(report, r.Config().Incident.FirstStart, watchedSince)
}

// DescribeCoverage returns a line for each cluster whose report fits.
func (r *Reader) DescribeCoverage(fits func(Report) bool) (lines []string) {
	for _, report := range r.ListReports() {
		if fits(report) {
			lines = append(lines, "cluster "+report.Cluster+": "+report.Coverage.Describe())
		}
	}
	return lines
}
