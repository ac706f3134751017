// Package prom reads Kafka's metrics from Prometheus. A dialect maps signals to one exporter
// configuration's series, a plan batches them into queries, and identity.go assigns series to brokers.
package prom

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/api"
	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// BrokerInfo is one broker as the Kafka admin API shows it: what metric series
// have to be matched to.
type BrokerInfo struct {
	ID int32
	// Host and Port are those of the advertised listener that metadata returned.
	Host string
	Port int32
	Rack string
	// Leading is the number of partitions the broker leads by metadata, nil when
	// unknown.
	Leading *int
	// Awaited is the number of partitions whose preferred leader the broker is and
	// which another one leads, nil when unknown.
	Awaited *int
	// Replicas is the number of partitions the broker holds a replica of by
	// metadata (ReplicaManager's PartitionCount), nil when unknown.
	Replicas *int
}

// Stats counts what was asked of Prometheus since the start.
type Stats struct {
	// Requests counts HTTP requests, retries included.
	Requests uint64
	// Retries counts second attempts after 429, 502 or 503.
	Retries uint64
	// Bytes counts received body bytes.
	Bytes uint64
}

// Result is what Prometheus says about the brokers of one cluster.
type Result struct {
	// Source says which dialect was read, and how well.
	Source diagnose.MetricsSource
	// Brokers holds one entry for each known broker, sorted by id, with ID,
	// Identity, Signals and Software filled. With no broker known (the admin API
	// did not answer), it holds the brokers that the series name.
	Brokers []diagnose.Broker
	// Connections is the number of client connections by broker id: all
	// listeners but those of controllers and replication. Where followers use the
	// clients' listener they are in it, so it is an upper bound. A broker that
	// does not export it is not in the map.
	Connections map[int32]int
	// UncleanElections has a series for each controller.
	UncleanElections diagnose.Metric

	naming         naming
	hasFailedQuery bool
}

// HasFailure reports whether some query failed, so that another try may read more.
func (r Result) HasFailure() bool { return r.hasFailedQuery || !r.Source.Usable() }

// Client reads broker and client series of one cluster through the
// Prometheus HTTP API: at most eight queries for the brokers (seven once the
// dialect is known; two more, once, where the exporter's configuration is not) and one for the clients. It is safe for concurrent use.
type Client struct {
	set       settings
	api       v1.API
	transport *source.Transport
	log       *slog.Logger
	dialects  []dialect
	exact     exactNames

	mu sync.Mutex
	// dialect is the one that was found last, nil before.
	dialect *dialect
}

// New checks the configuration and prepares the client. It does not
// connect. Its error names each wrong key.
func New(cfg Config, log *slog.Logger) (*Client, error) {
	set, err := cfg.check()
	if err != nil {
		return nil, fmt.Errorf("prometheus configuration: %w", err)
	}

	hc, t, err := source.NewHTTPClient(set.http, set.maxBody)
	if err != nil {
		return nil, fmt.Errorf("prometheus configuration: %w", err)
	}

	if hc.Transport, err = calls.SignAWSRequests(hc.Transport, cfg.URL, cfg.SigV4); err != nil {
		return nil, fmt.Errorf("prometheus configuration: sigv4: %w", err)
	}

	client, err := api.NewClient(api.Config{Address: set.base.String(), Client: hc})
	if err != nil {
		return nil, fmt.Errorf("prometheus configuration: url: %w", err)
	}

	if err := checkDialects(); err != nil {
		return nil, fmt.Errorf("prometheus dialects: %w", err)
	}

	return &Client{set: set, api: v1.NewAPI(client), transport: t, log: log, dialects: dialects()}, nil
}

// Stats returns the counters since the start.
func (p *Client) Stats() Stats {
	return Stats{
		Requests: p.transport.Requests.Load(), Retries: p.transport.Retries.Load(), Bytes: p.transport.Bytes.Load(),
	}
}

// Brokers reads all broker signals as raw samples ending at `at`, reaching back
// rng, and matches the series to the brokers the admin API knows. It never
// fails as a whole: what could not be read says so in its Reading.
func (p *Client) Brokers(ctx context.Context, at time.Time, rng time.Duration, known []BrokerInfo) Result {
	began := time.Now()
	rng = max(rng.Round(time.Second), time.Minute)
	scope := queryScope{at: at, rng: rng, known: known}
	res := p.brokers(ctx, scope)
	res.Source.Selector = p.set.cluster.String()
	res.Source.RangeSeconds = int(rng.Seconds())
	res.Source.DurationMS = time.Since(began).Milliseconds()

	return res
}

// queryScope is one question: which moment, how far back, about whom.
type queryScope struct {
	at    time.Time
	rng   time.Duration
	known []BrokerInfo
}

func (p *Client) brokers(ctx context.Context, l queryScope) Result {
	d, cached, failed := p.resolveDialect(ctx, l)
	if failed != nil {
		return nothing(*failed, l.known)
	}

	r := p.read(ctx, d, l)
	if cached && r.silent() {
		// The exporter may have been reconfigured since.
		p.forget()
		if d, _, failed = p.resolveDialect(ctx, l); failed != nil {
			return nothing(*failed, l.known)
		}
		r = p.read(ctx, d, l)
	}

	result := p.assemble(r, l)
	result.hasFailedQuery = r.hasFailedQuery()

	return result
}

// resolveDialect returns the cluster's dialect, from memory if it was found
// before. A reading is returned instead where none can be used.
func (p *Client) resolveDialect(ctx context.Context, l queryScope) (d dialect, cached bool, failed *diagnose.Reading) {
	if p.set.dialect != nil {
		return *p.set.dialect, false, nil
	}

	p.mu.Lock()
	known := p.dialect
	p.mu.Unlock()

	if known != nil {
		return *known, true, nil
	}

	sel := probe(p.dialects).and(p.set.cluster)
	by := strings.Join(append([]string{model.MetricNameLabel}, clusterSpellings()...), ", ")
	a := p.ask(ctx, "count by ("+by+") (last_over_time("+sel.overRange(l.rng)+"))", l.at)

	if !a.reading.Usable() {
		return dialect{}, false, &a.reading
	}

	d, failed = p.choose(ctx, a, l.at)
	if failed != nil {
		return d, false, failed
	}

	p.mu.Lock()
	p.dialect = &d
	p.mu.Unlock()
	p.log.Info("metric dialect found", "dialect", d.name)

	return d, false, nil
}

// choose reads the probe's answer. Without a selector it must come from one
// cluster: two clusters with different exporters would otherwise read as the
// bigger one.
func (p *Client) choose(ctx context.Context, a answer, at time.Time) (dialect, *diagnose.Reading) {
	counts := map[string]float64{}
	var ts []*target
	for _, s := range a.vector {
		counts[string(s.Metric[model.MetricNameLabel])] += float64(s.Value)
		ts = append(ts, &target{labels: targetLabels(s.Metric)})
	}

	r := a.reading
	if len(p.set.cluster.match) == 0 {
		if text, hint := mixed(ts, families(p.dialects, counts)); text != "" {
			r.Status = diagnose.StatusFailed
			r.Error = text
			r.Hint = hint
			return dialect{}, &r
		}
	}

	d, ok := pick(p.dialects, counts)
	if !ok {
		return p.chooseUnknown(ctx, a.reading, counts, at)
	}

	if f := families(p.dialects, counts); len(f) > 1 {
		d.note = "The brokers use more than one exporter configuration; only the one of most series is read"
	}

	return d, nil
}

// chooseUnknown is for a cluster without the error counters of a known exporter configuration.
// The HELP texts may find them under other names. If not, a known configuration may have dropped them.
func (p *Client) chooseUnknown(ctx context.Context, r diagnose.Reading, counts map[string]float64, at time.Time) (dialect, *diagnose.Reading) {
	d, ok, meta := p.helped(ctx, at)
	if known, found := pickWithoutRequests(p.dialects, counts); found && !d.hasErrorCounters {
		return known, nil
	}

	switch {
	case ok:
		return d, nil
	case len(p.set.overrides) > 0:
		return custom(), nil
	}

	r.Status = diagnose.StatusEmpty
	r.Hint = "No metrics of a Kafka broker match prometheus.selector. Check the selector and the scrape job. " +
		"If the brokers have no JMX exporter yet, start one with deploy/jmx-exporter/kafka-broker.yaml."

	if others := p.others(ctx, at); others != "" {
		r.Error = "Prometheus has only other brokers' metrics"
		r.Hint = "No broker series match prometheus.selector. " + others
		return d, &r
	}

	if !meta.Usable() {
		r.Hint += " The HELP texts, which could tell an unknown exporter configuration, were not read: " + meta.Known().Words() + "."
	}

	return d, &r
}

// others says which labels the broker series have that the selector leaves out: it may
// only be misspelt.
func (p *Client) others(ctx context.Context, at time.Time) string {
	names := p.set.cluster.labelNames()
	if len(names) == 0 {
		return ""
	}

	var found []string
	for _, s := range p.ask(ctx, "count by ("+strings.Join(names, ", ")+") ("+probe(p.dialects).String()+")", at).vector {
		var labels []string
		for _, n := range names {
			if v := s.Metric[model.LabelName(n)]; v != "" {
				labels = append(labels, fmt.Sprintf("%s=%q", n, source.Clip(string(v))))
			}
		}

		if len(labels) > 0 {
			found = append(found, "{"+strings.Join(labels, ", ")+"}")
		} else {
			found = append(found, "no label "+strings.Join(names, " or "))
		}
	}

	if len(found) == 0 {
		return ""
	}

	slices.Sort(found)
	found = slices.Compact(found)

	return "Those that are there have " + strings.Join(found[:min(len(found), 5)], ", ") + "."
}

func (p *Client) forget() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.dialect = nil
}

// raw is what one check got.
type raw struct {
	dialect dialect
	batches []batch
	answers []answer
	census  census
	targets []*target
	// controllers are the targets that count elections, brokers or not.
	controllers []*target
	// scrapeSeconds is set once each broker's targets are known.
	scrapeSeconds float64
}

// silent reports that Prometheus answered everything and had no broker.
func (r raw) silent() bool {
	return len(r.targets) == 0 && !slices.ContainsFunc(r.answers, func(a answer) bool { return !a.reading.Usable() })
}

func (r raw) hasFailedQuery() bool {
	readings := []diagnose.Reading{r.census.reading, r.census.past}
	for _, a := range r.answers {
		readings = append(readings, a.reading)
	}

	return slices.ContainsFunc(readings, func(reading diagnose.Reading) bool {
		return !reading.Usable() && reading.Status != diagnose.StatusNotExported
	})
}

// parallel bounds the queries that run side by side: Prometheus runs 20 for all
// its users.
const parallel = 3

// read sends the plan's queries and the census.
func (p *Client) read(ctx context.Context, d dialect, l queryScope) raw {
	r := raw{dialect: d}
	r.batches, _ = plan(d, p.set.overrides) // checked by New
	r.answers = make([]answer, len(r.batches))
	slots := make(chan struct{}, parallel)
	var wg source.Group
	run := func(f func()) {
		wg.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			f()
		})
	}

	for i, b := range r.batches {
		run(func() { r.answers[i] = p.ask(ctx, b.sel.and(p.set.cluster).overRange(l.rng), l.at) })
	}

	run(func() { r.census = p.countConnections(ctx, d, l) })
	wg.Wait()
	for _, t := range sortIn(r.batches, r.answers) {
		if len(t.found[auxUnclean]) > 0 {
			r.controllers = append(r.controllers, t)
		}
		if t.isBroker() {
			r.targets = append(r.targets, t)
		}
	}

	return r
}
