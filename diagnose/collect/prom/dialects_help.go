package prom

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
)

// helpName is the dialect's name in a verdict where no known exporter
// configuration was recognised.
const helpName = "by MBean names in HELP"

// maxMetadata bounds the metrics whose HELP text is read. A cluster with the
// JMX exporter has about a thousand.
const maxMetadata = 20000

// maxHelped bounds the series names that may serve one signal.
const maxHelped = 4

// mbean is an attribute of a bean. name is "null" where the bean has none.
type mbean struct{ domain, name, kind, attribute string }

func (b mbean) String() string {
	if b.name == "null" {
		return b.domain + ":type=" + b.kind + " " + b.attribute
	}
	return b.domain + ":type=" + b.kind + ",name=" + b.name + " " + b.attribute
}

// helpBean finds the bean at the end of a HELP text of the JMX exporter
// (recorded from 0.20.0, 1.0.1 and 1.6.0; a rule may set its own text). Where
// one series serves several beans, the text names the first of them.
var helpBean = regexp.MustCompile(`(?:^|\s)([A-Za-z0-9._-]+):name=([^,\s]+),type=([^,\s]+),attribute=(\S+)$`)

func parseHelp(text string) (mbean, bool) {
	m := helpBean.FindStringSubmatch(strings.TrimSpace(text))
	if m == nil {
		return mbean{}, false
	}
	return mbean{domain: m[1], name: m[2], kind: m[3], attribute: m[4]}, true
}

// inHelp is an MBean as a HELP text names it.
func inHelp(b diagnose.MBean) mbean {
	return mbean{b.Domain, cmp.Or(b.Name, "null"), b.Type, b.Attribute}
}

// helped builds a dialect for an unknown exporter configuration: which series
// holds which MBean is in the HELP texts that Prometheus keeps of its targets.
// They are not told apart by cluster; the series read later are. ok is false
// where no series of a broker is named.
func (p *Client) helped(ctx context.Context, at time.Time) (dialect, bool, diagnose.Reading) {
	meta, reading := p.metadata(ctx, at)
	if !reading.Usable() {
		return dialect{}, false, reading
	}

	h := readHelp(meta)
	if !h.broker() {
		return dialect{}, false, reading
	}

	d := h.dialect(p.requestLabels(ctx, h.of(inHelp(diagnose.SignalErrorsAny.MBean())), at))
	if len(meta) >= maxMetadata {
		d.note = fmt.Sprintf("Only %d HELP texts were read; a series may be among the others", maxMetadata)
	}

	return d, true, reading
}

// broker reports whether one of the series that every broker has is named.
func (h helpIndex) broker() bool {
	beans := signalBeans()
	return slices.ContainsFunc(brokerGauges(), func(s diagnose.Signal) bool { return len(h.of(inHelp(beans[s]))) > 0 })
}

// metadata reads the HELP texts of all metrics.
func (p *Client) metadata(ctx context.Context, at time.Time) (map[string][]v1.Metadata, diagnose.Reading) {
	ctx, c := source.WithCall(ctx)
	began := time.Now()
	meta, err := p.api.Metadata(ctx, "", strconv.Itoa(maxMetadata))
	r := diagnose.Reading{
		Status: diagnose.StatusOK, AsOf: at.UTC(), DurationMS: time.Since(began).Milliseconds(),
		Source: "prometheus: metadata (HELP texts)",
	}

	if err != nil {
		r.Status, r.Error, r.Hint = explain(err, c.Status)
		p.log.Warn("prometheus metadata was not read", "http_status", c.Status, "status", string(r.Status), "error", err)
	}

	return meta, r
}

// helpIndex holds the metric names by the bean that their HELP text names.
type helpIndex map[mbean][]string

func readHelp(meta map[string][]v1.Metadata) helpIndex {
	h := helpIndex{}
	for _, name := range slices.Sorted(maps.Keys(meta)) {
		if !model.LegacyValidation.IsValidMetricName(name) {
			continue
		}

		seen := map[mbean]bool{}
		for _, m := range meta[name] {
			if b, ok := parseHelp(m.Help); ok && !seen[b] && len(h[b]) < maxHelped {
				seen[b] = true
				h[b] = append(h[b], name)
			}
		}
	}

	return h
}

// of returns the series that hold an attribute: those whose text names it, and,
// with the bean's name as a label, those whose text names a sister bean.
func (h helpIndex) of(b mbean) []string {
	if b.name == "null" {
		return h[b]
	}

	if names := h[b]; len(names) > 0 {
		// The series may hold sister beans besides, told apart by this label.
		return each(names, fmt.Sprintf("name=~%q", b.name+"|"))
	}

	var out []string
	for other, names := range h {
		if other.domain == b.domain && other.kind == b.kind && other.attribute == b.attribute && other.name != "null" {
			out = append(out, each(names, fmt.Sprintf("name=%q", b.name))...)
		}
	}

	slices.Sort(out)
	out = slices.Compact(out)

	return out[:min(len(out), maxHelped)]
}

// labelled says how request and error stand in the series of RequestMetrics.
type labelled struct {
	request, err string
	// fused says that both are in one label, as Bitnami's rules have it.
	fused bool
	// agent says that the exporter runs inside the broker, so that its process is
	// the broker's.
	agent bool
	// seen says that the cluster has error counters. HELP texts may be those of another cluster.
	seen bool
}

// requestLabels looks at a few error counters: the label whose value is NONE is
// the error, the one whose value is an API's name is the request.
func (p *Client) requestLabels(ctx context.Context, errors []string, at time.Time) labelled {
	out := plainLabels
	var parts []string
	for _, text := range errors {
		if sel, err := parseSelector(text); err == nil {
			parts = append(parts, "topk(50, "+sel.and(p.set.cluster).String()+")")
		}
	}

	if sel, err := parseSelector(`jmx_exporter_build_info{name="jmx_prometheus_javaagent"}`); err == nil {
		parts = append(parts, "topk(1, "+sel.and(p.set.cluster).String()+")")
	}

	for _, s := range p.ask(ctx, strings.Join(parts, " or "), at).vector {
		if s.Metric[model.MetricNameLabel] == "jmx_exporter_build_info" {
			out.agent = true
			continue
		}

		out.seen = true
		out.read(s.Metric)
	}

	return out
}

func (l *labelled) read(m model.Metric) {
	for _, n := range sortedLabels(m) {
		v := string(m[model.LabelName(n)])
		head, _, fused := strings.Cut(v, fusedError)
		switch {
		case fused && apiName(head):
			l.request = n
			l.fused = true
		case apiName(v):
			l.request = n
		case v == "NONE":
			l.err = n
		}
	}
}

// apiName recognises the requests that every broker has answered soon after its
// start.
func apiName(s string) bool {
	switch s {
	case "ApiVersions", "Fetch", "Metadata", "Produce", "FindCoordinator", "BrokerHeartbeat", "BrokerRegistration", "ControllerRegistration":
		return true
	}
	return false
}

// dialect maps the signals whose beans are named.
func (h helpIndex) dialect(l labelled) dialect {
	d := dialect{
		name: helpName, title: "series found by the MBean names in their HELP texts (no known exporter configuration)",
		hints: map[string]string{}, scale: map[string]float64{},
		beanLabels: []string{l.request, l.err}, hasErrorCounters: l.seen,
	}

	d.mapSignals(func(b diagnose.MBean) []string { return l.matchKeys(b, h.findSeries(b)...) })
	for s, b := range signalBeans() {
		advice := "Give its selector under prometheus.overrides."
		if kafkaconfig.CanRestoreMBean(helpName, b) {
			advice = runCheck + " If it is exported, give its selector under prometheus.overrides."
		}
		d.hints[string(s)] = "I found no series for " + inHelp(b).String() + ". " + advice
	}

	h.start(&d, l)
	sockets := mbean{"kafka.server", "null", socketMetrics, "connections"}
	if names := h.of(sockets); len(names) > 0 {
		d.census = with(names[0], `listener=~".+"`)
	}

	d.censusHint = "No HELP text names " + sockets.String() + ": add a rule for it that keeps clientSoftwareName, clientSoftwareVersion and listener."
	d.otherwise = "No HELP text names the MBean of this signal: give the selector under prometheus.overrides."

	return d
}

// start prefers the Runtime bean, which is the broker's everywhere. The
// exporter's own process is the broker only where it runs as an agent.
func (h helpIndex) start(d *dialect, l labelled) {
	for _, n := range d.signals[diagnose.SignalProcessStart] {
		d.scale[n] = 0.001
	}

	if l.agent {
		d.signals[diagnose.SignalProcessStart] = append(slices.Clone(d.signals[diagnose.SignalProcessStart]), "process_start_time_seconds")
	} else {
		delete(d.signals, diagnose.SignalBrokerGC)
	}
}

// findSeries finds an MBean's series. A percentile has one of its own, or stands under a label
// quantile beside the others, where the text names any attribute of the bean.
func (h helpIndex) findSeries(b diagnose.MBean) []string {
	own := inHelp(b)
	if b.Type == socketMetrics {
		return each(h.of(own), `listener=~".+"`)
	}

	if !strings.HasSuffix(b.Attribute, "Percentile") {
		return h.of(own)
	}

	out := each(h.of(own), `quantile=""`)
	var shared []string
	for other, names := range h {
		if other.domain == own.domain && other.kind == own.kind && other.name == own.name {
			shared = append(shared, names...)
		}
	}

	slices.Sort(shared)
	for _, name := range slices.Compact(shared) {
		out = append(out, matchQuantile(b, name)...)
	}

	return out[:min(len(out), 2*maxHelped)]
}
