package prom

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// gcSeries are the counters of time spent in garbage collection:
//
//	jvm_gc_collection_seconds_sum        JMX exporter agent, client_java
//	jvm_gc_pause_seconds_sum             Micrometer (pauses only)
//	jvm_gc_duration_seconds_sum          OpenTelemetry
//	java_lang_…_CollectionTime           JMX exporter without rules, in ms; the
//	                                     collector is in the name (JDK 17) or in a label
const gcSeries = "jvm_gc_collection_seconds_sum|jvm_gc_pause_seconds_sum|jvm_gc_duration_seconds_sum|java_lang_.+_CollectionTime"

const gcHint = "The JMX exporter as an agent in the consumer's JVM serves jvm_gc_collection_seconds, Micrometer jvm_gc_pause_seconds; look for a rule or relabelling that drops it."

var gcInName = regexp.MustCompile(`^java_lang_(.+)_CollectionTime$`)

// processStartSeries is served by the JMX exporter, Micrometer and Prometheus's own clients.
const processStartSeries = "process_start_time_seconds"

// addGC reads the collection times and starts of the clients' processes: one query, joined
// by the scrape target.
func (p *Client) addGC(ctx context.Context, at time.Time, rng time.Duration, cs []oneClient, out []diagnose.Client) {
	var instances []string
	for _, c := range cs {
		if v := labelValue(c.target.labels, "instance"); v != "" {
			instances = append(instances, v)
		}
	}

	slices.Sort(instances)
	instances = slices.Compact(instances)
	if len(instances) == 0 {
		return
	}

	sel := oneOfValues(gcSeries+"|"+processStartSeries, "instance", instances).and(p.set.client)
	a := p.ask(ctx, sel.overRange(rng), at)
	a.reading.Link = p.link(sel, at, rng)

	for i, c := range cs {
		m := diagnose.Metric{Reading: a.reading}
		starts := diagnose.Metric{Reading: a.reading}

		for _, stream := range a.matrix {
			series, isOwn := gcOf(c.target.labels, stream)

			switch {
			case !isOwn:
			case stream.Metric[model.MetricNameLabel] == processStartSeries:
				starts.Series = append(starts.Series, diagnose.Series{Samples: series.Samples})
			default:
				m.Series = append(m.Series, series)
			}
		}

		if len(starts.Series) == 0 && starts.Status == diagnose.StatusOK {
			starts.Status = diagnose.StatusNotExported
		}

		if len(m.Series) == 0 && m.Status == diagnose.StatusOK {
			m.Status = diagnose.StatusNotExported
			m.Hint = gcHint
		}

		out[i].Signals[diagnose.SignalGC] = m
		out[i].Signals[diagnose.SignalClientStart] = starts
	}
}

// gcOf is a collector's series, if it is of this scrape target.
func gcOf(t model.Metric, stream *model.SampleStream) (diagnose.Series, bool) {
	m := stream.Metric
	if m["instance"] != t["instance"] || (t["job"] != "" && m["job"] != t["job"]) {
		return diagnose.Series{}, false
	}

	scale := 1.0
	gc := labelValue(m, "gc", "jvmgcname")
	if f := gcInName.FindStringSubmatch(string(m[model.MetricNameLabel])); f != nil {
		scale = 0.001
		if gc = string(m["name"]); gc == "" {
			gc = f[1]
		}
	}

	samples := clean(stream.Values, scale)
	lset := map[string]string{"gc": source.Clip(strings.ReplaceAll(gc, "_", " "))}
	for _, n := range []string{"action", "cause"} {
		if v := labelValue(m, n, "jvmgc"+n); v != "" {
			lset[n] = source.Clip(v)
		}
	}

	return diagnose.Series{Labels: lset, Samples: samples}, len(samples) > 0
}
