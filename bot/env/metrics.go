package env

import (
	"context"
	"errors"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// This file counts what the bot does. docs/metrics.md is written from it.

// Metrics are the server's own. Every label has a closed set of values.
type Metrics struct {
	Alerts         *prometheus.CounterVec
	Webhooks       *prometheus.CounterVec
	WebhookSeconds prometheus.Histogram
	cuts           *prometheus.CounterVec
	storeErrors    *prometheus.CounterVec
	Batches        prometheus.Histogram
	Open           *prometheus.GaugeVec
	Verdicts       *prometheus.CounterVec
	Checks         *prometheus.CounterVec
	CheckSeconds   prometheus.Histogram
	Posts          *prometheus.CounterVec
	PostDelay      *prometheus.HistogramVec
	CardSeconds    prometheus.Histogram
	VerdictSeconds prometheus.Histogram
	Duplicates     prometheus.Counter
	Fallbacks      prometheus.Counter
	Recreated      prometheus.Counter
	Commands       *prometheus.CounterVec
	PagePosts      *prometheus.CounterVec
	Clicks         *prometheus.CounterVec
}

// MetricsNamespace begins each metric's name.
const MetricsNamespace = "kafka_oncall"

func newCounterVec(name, help string, labels ...string) *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: MetricsNamespace, Name: name, Help: help}, labels)
}

func newCounter(name, help string) prometheus.Counter {
	return prometheus.NewCounter(prometheus.CounterOpts{Namespace: MetricsNamespace, Name: name, Help: help})
}

func newHistogram(name, help string, buckets ...float64) prometheus.Histogram {
	return prometheus.NewHistogram(newHistogramOpts(name, help, buckets...))
}

func newHistogramOpts(name, help string, buckets ...float64) prometheus.HistogramOpts {
	return prometheus.HistogramOpts{Namespace: MetricsNamespace, Name: name, Help: help, Buckets: buckets}
}

// NewMetrics registers the metrics, with those of the process.
func NewMetrics(reg *prometheus.Registry, hasPagers bool) *Metrics {
	m := &Metrics{
		Alerts:   newCounterVec("alerts_total", "Alerts received, by result and reason.", "decision", "reason"),
		Webhooks: newCounterVec("webhook_requests_total", "Webhook requests by HTTP code.", "code"),
		cuts:     newCounterVec("webhook_cut_total", "Parts of webhooks that exceeded a size limit.", "what"),
		WebhookSeconds: newHistogram("webhook_seconds", "Time to answer a webhook: until it is on disk.",
			.001, .002, .005, .01, .025, .05, .1, .5, 1, 5),

		storeErrors: newCounterVec("store_errors_total", "Failed reads and writes of the database.", "reason"),
		Batches: newHistogram("batch_seconds", "Time to process and commit a batch of events.",
			.001, .002, .005, .01, .025, .05, .1, .5, 1, 5),
		Open: prometheus.NewGaugeVec(
			prometheus.GaugeOpts{Namespace: MetricsNamespace, Name: "incidents", Help: "Incidents that are not closed, by phase."},
			[]string{"phase"},
		),

		Verdicts: newCounterVec("verdicts_total", "Verdicts by class and confidence.", "class", "confidence"),
		Checks:   newCounterVec("looks_total", "Diagnoses by purpose and result.", "purpose", "result"),
		CheckSeconds: newHistogram("look_seconds", "Time a diagnosis took.",
			.1, .25, .5, 1, 2, 3, 5, 10, 15, 30),
		VerdictSeconds: newHistogram("verdict_seconds", "From the webhook to the first verdict.",
			.25, .5, 1, 2, 3, 5, 10, 20, 30, 60),

		Posts: newCounterVec("posts_total", "Attempts to send a message, by kind and result.", "kind", "result"),
		PostDelay: prometheus.NewHistogramVec(
			newHistogramOpts("post_delay_seconds", "How long a message waited after it was due.",
				.1, .5, 1, 2, 5, 10, 30, 60, 300, 900),
			[]string{"kind"},
		),
		CardSeconds: newHistogram("root_seconds", "From the webhook to the posted root.",
			.5, 1, 2, 3, 4, 5, 6, 8, 10, 30, 60, 300),
		Duplicates: newCounter("possible_duplicates_total",
			"Messages sent again because their delivery could not be confirmed."),
		Fallbacks: newCounter("fallback_total", "Threads that went to the fallback channel."),
		Recreated: newCounter("roots_recreated_total", "Root messages reposted after they were deleted."),

		Commands: newCounterVec("commands_total", "Slash commands and mentions by verb and result.", "verb", "result"),
		Clicks:   newCounterVec("clicks_total", "Pressed buttons by action and result.", "action", "result"),
		PagePosts: newCounterVec("alertmanager_posts_total",
			"Posts of incidents to instances of Alertmanager, by result.", "result"),
	}

	if hasPagers { // the series start at 0, so that a rule sees the first error
		m.PagePosts.WithLabelValues("ok")
		m.PagePosts.WithLabelValues("error")
	}

	reg.MustRegister(m.All()...)
	reg.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))

	return m
}

// All lists the metrics that are counted here.
func (m *Metrics) All() []prometheus.Collector {
	return []prometheus.Collector{
		m.Alerts, m.Webhooks, m.WebhookSeconds, m.cuts,
		m.storeErrors, m.Batches, m.Open,
		m.Verdicts, m.Checks, m.CheckSeconds,
		m.Posts, m.PostDelay, m.CardSeconds, m.VerdictSeconds, m.Duplicates, m.Fallbacks, m.Recreated,
		m.Commands, m.Clicks, m.PagePosts,
	}
}

// CountCut counts what was cut off a webhook.
func (m *Metrics) CountCut(cut alertmanager.Cut) {
	counts := map[string]int{
		"members":     cut.Members(),
		"labels":      cut.Labels,
		"annotations": cut.Annotations,
		"texts":       cut.Texts,
	}

	for what, count := range counts {
		if count > 0 {
			m.cuts.WithLabelValues(what).Add(float64(count))
		}
	}
}

// SetIncidents sets the gauge of open incidents.
func (m *Metrics) SetIncidents(index *incident.Index) {
	// A phase without incidents has to be set too, or it would keep its last value.
	counts := map[incident.Phase]int{incident.Firing: 0, incident.Partly: 0, incident.Resolved: 0, incident.Unknown: 0}
	for _, state := range index.All() {
		counts[state.Phase]++
	}

	for phase, count := range counts {
		m.Open.WithLabelValues(string(phase)).Set(float64(count))
	}
}

// CountStoreError counts a failed read or write by its reason.
func (m *Metrics) CountStoreError(err error) { m.storeErrors.WithLabelValues(StoreReason(err)).Inc() }

// StoreReason returns a word for what is wrong with the store. Unlike the error, it is safe to show and to use as a label.
func StoreReason(err error) string {
	switch {
	case errors.Is(err, store.ErrFull):
		return "full"
	case errors.Is(err, store.ErrIO):
		return "io_error"
	case errors.Is(err, store.ErrCorrupt):
		return "damaged"
	case errors.Is(err, store.ErrReadOnly):
		return "read_only"
	case errors.Is(err, store.ErrAway):
		return "away"
	case errors.Is(err, store.ErrStandby):
		return "overtaken"
	case errors.Is(err, store.ErrQueueFull):
		return "queue_full"
	case errors.Is(err, store.ErrClosed):
		return "closed"
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return "timeout"
	}

	return "other"
}
