package collect

import (
	"context"
	"log/slog"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/loki"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
)

type (
	// BrokerIDConfig reads broker ids off a label.
	BrokerIDConfig prom.BrokerIDConfig
	// PrometheusResult is what Prometheus says about the brokers of one cluster.
	PrometheusResult prom.Result
	// PrometheusStats counts what was asked of Prometheus.
	PrometheusStats prom.Stats
	// BrokerInfo is one broker as the Kafka admin API shows it.
	BrokerInfo prom.BrokerInfo
)

// DefaultMaxBodyBytes bounds one answer of Prometheus.
const DefaultMaxBodyBytes = prom.DefaultMaxBodyBytes

// Loki reads log lines for a [Runner]. It is safe for concurrent use.
type Loki struct{ client *loki.Client }

// NewLoki checks the configuration, and does not connect. Its error names each wrong key.
func NewLoki(cfg LokiConfig) (*Loki, error) {
	client, err := loki.New(loki.Config{URL: cfg.URL, HTTP: cfg.HTTP.HTTPClientConfig, Queries: cfg.Queries, MaxLines: cfg.MaxLines, MaxBodyBytes: cfg.MaxBodyBytes})
	if err != nil {
		return nil, err
	}
	return &Loki{client}, nil
}

// TryQueries runs each query once, with a made-up name for each placeholder. It returns their readings in the order of
// [LokiConfig.Queries].
func (l *Loki) TryQueries(ctx context.Context, now time.Time) []diagnose.Reading {
	return l.client.Try(ctx, now)
}

// Prometheus reads one cluster's series. What could not be read says so in its Reading.
// It is safe for concurrent use.
type Prometheus struct{ client *prom.Client }

// NewPrometheus checks the configuration, and does not connect. Its error names each wrong key.
func NewPrometheus(cfg PrometheusConfig, log *slog.Logger) (*Prometheus, error) {
	client, err := prom.New(prom.Config{
		URL: cfg.URL, ExternalURL: cfg.ExternalURL, HTTP: cfg.HTTP.HTTPClientConfig, SigV4: cfg.SigV4, MaxBodyBytes: cfg.MaxBodyBytes,
		BrokerID: prom.BrokerIDConfig(cfg.BrokerID), Dialect: cfg.Dialect, Overrides: cfg.Overrides,
		Selector: cfg.Selector, ClientSelector: cfg.ClientSelector, GroupSelector: cfg.GroupSelector, PodSelector: cfg.PodSelector,
	}, log)

	if err != nil {
		return nil, err
	}

	return &Prometheus{client}, nil
}

// Stats returns the counters since the start.
func (p *Prometheus) Stats() PrometheusStats { return PrometheusStats(p.client.Stats()) }

// Brokers reads all broker signals from at-rng to at, and matches the series to the known brokers.
func (p *Prometheus) Brokers(ctx context.Context, at time.Time, rng time.Duration, known []BrokerInfo) PrometheusResult {
	brokers := make([]prom.BrokerInfo, len(known))
	for i, b := range known {
		brokers[i] = prom.BrokerInfo(b)
	}
	return PrometheusResult(p.client.Brokers(ctx, at, rng, brokers))
}

// Clients reads the consumers' own metrics.
func (p *Prometheus) Clients(ctx context.Context, at time.Time, rng time.Duration, clientIDs []string) (diagnose.Reading, []diagnose.Client) {
	return p.client.Clients(ctx, at, rng, clientIDs)
}

// Groups reads what group exporters say about the groups.
func (p *Prometheus) Groups(ctx context.Context, at time.Time, rng time.Duration, ids []string) diagnose.ExportedGroups {
	return p.client.Groups(ctx, at, rng, ids)
}

// ShareLocks reads a share group's acquisition lock metrics.
func (p *Prometheus) ShareLocks(ctx context.Context, at time.Time, rng time.Duration, group string) diagnose.ShareLocks {
	return p.client.ShareLocks(ctx, at, rng, group)
}

// Pods reads what Kubernetes says about the pods with these addresses or names.
func (p *Prometheus) Pods(ctx context.Context, at time.Time, rng time.Duration, hosts, names []string) (diagnose.Reading, []diagnose.Pod) {
	return p.client.Pods(ctx, at, rng, hosts, names)
}

// Alert reads the rule behind an alert, and what it measures.
func (p *Prometheus) Alert(ctx context.Context, at time.Time, rng time.Duration, t diagnose.Trigger) diagnose.Alert {
	return p.client.Alert(ctx, at, rng, t)
}
