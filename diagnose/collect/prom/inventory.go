package prom

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// machineLabels name where a scrape target runs, in the form of [plain].
var machineLabels = []string{"pod", "podname", "kubernetespodname", "k8spodname", "host", "hostname", "node", "nodename", "jujuunit", "broker"}

// FillInventory adds what Prometheus knows of a cluster whose brokers are these scrape targets.
// It replaces maps that readers may hold, except for inv.Brokers.
func (p *Client) FillInventory(ctx context.Context, at time.Time, cluster string, instances map[string]int32, inv *diagnose.Inventory) {
	inv.Selectors = []diagnose.Selector{p.set.cluster.splitByLabel(), p.set.groups.splitByLabel(), p.set.client.splitByLabel()}
	a := p.ask(ctx, p.buildInventoryQuery(cluster), at)
	if !a.reading.Usable() && a.reading.Status != diagnose.StatusEmpty {
		return
	}

	values := map[string][]string{}
	if len(instances) == 0 {
		maps.Copy(values, inv.Labels)
	}

	add := func(name, value string) {
		if !slices.Contains(values[name], value) {
			values[name] = append(slices.Clip(values[name]), value)
		}
	}

	for _, s := range a.vector {
		id, isBroker := instances[string(s.Metric["instance"])]
		for name, value := range s.Metric {
			add(string(name), string(value))
			if isBroker && slices.Contains(machineLabels, plain(string(name))) {
				inv.Brokers[id] = append(inv.Brokers[id], string(value))
			}
		}
	}

	for name, value := range p.externalLabels(ctx) {
		add(name, value)
	}

	inv.Labels = values
	if rules, err := p.api.Rules(ctx, nil); err == nil {
		inv.Rules = map[string][]string{}
		for _, r := range findKafkaRules(rules) {
			inv.Rules[r.Name] = append(inv.Rules[r.Name], r.Query)
		}
	}
}

// buildInventoryQuery asks for the brokers' target labels, and for the labels that hold the
// cluster's name: another value in such a label is another cluster.
func (p *Client) buildInventoryQuery(cluster string) string {
	var parts []string
	for _, label := range []string{"cluster", "cluster_name", "exported_cluster", "env"} {
		for _, metric := range []string{"up", "kafka_consumergroup_group_sum_lag", "burrow_kafka_consumer_lag_total"} {
			parts = append(parts, fmt.Sprintf("count by (%s) (%s{%[1]s=%[3]q})", label, metric, cluster))
		}
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	if d := cmp.Or(p.set.dialect, p.dialect); d != nil {
		for _, text := range d.signals[diagnose.SignalLeaders] {
			if s, err := parseSelector(text); err == nil {
				parts = append(parts, "max_over_time("+s.and(p.set.cluster).overRange(time.Hour)+")")
			}
		}
	}

	return strings.Join(parts, " or ")
}

func (s selector) splitByLabel() diagnose.Selector {
	out := diagnose.Selector{}
	for _, name := range s.labelNames() {
		out[name] = func(value string) bool {
			return !slices.ContainsFunc(s.match, func(m *labels.Matcher) bool { return m.Name == name && !m.Matches(value) })
		}
	}
	return out
}
