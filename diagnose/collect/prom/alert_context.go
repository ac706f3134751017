package prom

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertexpr"
)

const (
	// contextBudget keeps a slow rule from holding up the diagnosis.
	contextBudget = 2 * time.Second
	maxPeers      = 50
	// maxStep makes the history reach back six hours at most.
	maxStep = 18 * time.Minute
)

// dimension is a label in which an alert's series may differ from its peers.
type dimension struct {
	label model.LabelName
	kind  diagnose.SubjectKind
}

// dimensions has the narrowest first: a topic's series carries its exporter's instance too.
var dimensions = []dimension{
	{"consumergroup", diagnose.SubjectGroup}, {"consumer_group", diagnose.SubjectGroup}, {"group_id", diagnose.SubjectGroup}, {"groupId", diagnose.SubjectGroup}, {"connector", "connector"},
	{"topic", diagnose.SubjectTopic}, {"topic_name", diagnose.SubjectTopic}, {"redpanda_topic", diagnose.SubjectTopic}, {"persistentvolumeclaim", "volume"},
	{"broker", diagnose.SubjectBroker}, {"broker_id", diagnose.SubjectBroker}, {"brokerId", diagnose.SubjectBroker},
	{"instance", diagnose.SubjectInstance}, {"pod", "pod"}, {"kubernetes_pod_name", "pod"}, {"juju_unit", "unit"}, {"group", diagnose.SubjectGroup},
}

// findFiringBranch returns the side of an "or" that gives the alert its value, or else the whole rule.
func (p *Client) findFiringBranch(ctx context.Context, rule string, at time.Time, t diagnose.Trigger) string {
	ctx, cancel := context.WithTimeout(ctx, contextBudget)
	defer cancel()

	for _, branch := range alertexpr.ListBranches(rule) {
		a := p.ask(ctx, branch, at)
		if !a.reading.Usable() && a.reading.Status != diagnose.StatusEmpty {
			break // a later side may hold too, with another value
		}

		if slices.ContainsFunc(a.vector, func(s *model.Sample) bool { return agree(model.LabelSet(s.Metric), t.Labels) }) {
			return branch
		}
	}

	return rule
}

// addContext adds the history and the peers of an alert's value. expr is the side of
// Prometheus' own rule that is compared; nothing from the webhook goes into a query.
func (p *Client) addContext(ctx context.Context, a *diagnose.Alert, expr string, t diagnose.Trigger) {
	ctx, cancel := context.WithTimeout(ctx, contextBudget)
	defer cancel()

	all := p.ask(ctx, expr, a.AsOf).vector
	mine := slices.DeleteFunc(slices.Clone(all), func(s *model.Sample) bool { return !agree(model.LabelSet(s.Metric), t.Labels) })
	if len(mine) != 1 {
		return
	}

	own := mine[0].Metric
	a.Value = cmp.Or(finiteNumber(float64(mine[0].Value)), a.Value)
	a.History = p.readHistory(ctx, selectOwn(expr, own), cmp.Or(a.ActiveAt, t.StartsAt, a.AsOf), a.AsOf)

	for _, d := range dimensions {
		if own[d.label] != "" && addPeers(a, all, own, d) {
			return
		}
	}

	for _, d := range []dimension{{"consumergroup", diagnose.SubjectGroup}, {"topic", diagnose.SubjectTopic}, {"instance", diagnose.SubjectInstance}} {
		if split, ok := splitBy(expr, d.label); ok && own[d.label] == "" && addPeers(a, p.ask(ctx, selectOwn(split, own), a.AsOf).vector, own, d) {
			return
		}
	}
}

// selectOwn keeps the results of expr that have the given labels.
func selectOwn(expr string, own model.Metric) string {
	var names []string
	filter := "vector(1)"
	for _, name := range slices.Sorted(maps.Keys(own)) {
		if name != model.MetricNameLabel && model.LegacyValidation.IsValidLabelName(string(name)) {
			names = append(names, string(name))
			filter = fmt.Sprintf(`label_replace(%s, %q, %q, "", "")`, filter, name, strings.ReplaceAll(string(own[name]), "$", "$$"))
		}
	}

	return fmt.Sprintf("(%s) and on (%s) %s", expr, strings.Join(names, ", "), filter)
}

// readHistory reaches about twice as far back as the alert's onset, in a chart's steps.
func (p *Client) readHistory(ctx context.Context, expr string, onset, at time.Time) []diagnose.Sample {
	step := min(maxStep, (max(0, at.Sub(onset))/(diagnose.MaxChart/2)).Truncate(time.Minute)+time.Minute)
	got := p.ask(ctx, fmt.Sprintf("(%s)[%s:%s]", expr, model.Duration(diagnose.MaxChart*step), model.Duration(step)), at).matrix
	if len(got) != 1 {
		return nil
	}

	var out []diagnose.Sample
	for _, s := range got[0].Values {
		if v := finiteNumber(float64(s.Value)); v != nil {
			out = append(out, diagnose.Sample{T: s.Timestamp.Time().UTC(), V: *v})
		}
	}

	return out
}

// splitBy makes every aggregation of expr keep a label; ok is false if there is none.
func splitBy(expr string, label model.LabelName) (split string, ok bool) {
	e, err := parser.NewParser(parser.Options{}).ParseExpr(expr)
	if err != nil {
		return "", false
	}

	parser.Inspect(e, func(n parser.Node, _ []parser.Node) error {
		if a, is := n.(*parser.AggregateExpr); is {
			ok, a.Grouping = true, slices.DeleteFunc(a.Grouping, func(name string) bool { return name == string(label) })
			if !a.Without {
				a.Grouping = append(a.Grouping, string(label))
			}
		}

		return nil
	})

	return e.String(), ok
}

// addPeers keeps the worst value under each name of a dimension, and reports whether there are several.
func addPeers(a *diagnose.Alert, all model.Vector, own model.Metric, d dimension) bool {
	// Another cluster is no peer, and neither is another quantile or request.
	shared := append(clusterSpellings(), "namespace", "env", "name", "quantile", "request", "error", "area", "mountpoint", "kafka_cr", "juju_application")

	// Those last two operators scrape each broker under a job of its own.
	if own["kafka_cr"]+own["juju_application"] == "" {
		shared = append(shared, "job")
	}

	var peers []diagnose.AlertPeer
	for _, s := range all {
		name := s.Metric[d.label]
		foreign := slices.ContainsFunc(shared, func(l string) bool { return s.Metric[model.LabelName(l)] != own[model.LabelName(l)] })
		if name != "" && !foreign && finiteNumber(float64(s.Value)) != nil && (name != own[d.label] || s.Metric.Equal(own)) {
			peers = append(peers, diagnose.AlertPeer{Name: cutTo(string(name), maxName), Value: float64(s.Value), Alerted: name == own[d.label]})
		}
	}

	slices.SortFunc(peers, func(x, y diagnose.AlertPeer) int {
		return cmp.Or(cmp.Compare(y.Value, x.Value), cmp.Compare(x.Name, y.Name))
	})

	if a.FiresLow() {
		slices.Reverse(peers)
	}

	seen := map[string]bool{}
	peers = slices.DeleteFunc(peers, func(p diagnose.AlertPeer) bool {
		again := seen[p.Name]
		seen[p.Name] = true
		return again
	})

	if len(peers) < 2 {
		return false
	}

	// Thinning keeps the extremes and about the median.
	for i, p := range peers {
		if i < 2 || i == len(peers)-1 || i%(len(peers)/maxPeers+1) == 0 || p.Alerted {
			a.Peers = append(a.Peers, p)
		}
	}

	a.PeerKind = string(d.kind)
	return true
}

// topicBytesIn matches the counter of BytesInPerSec by topic in every dialect, which isn't
// resolved yet when an alert is read.
const topicBytesIn = `{__name__=~"(?i)kafka_server_brokertopicmetrics_(bytesin(persec)?(_total|_count)?|count)",name=~"|BytesInPerSec",topic!=""}`

// readTrafficChange compares each topic's writes just after a moment with their median before it.
func (p *Client) readTrafficChange(ctx context.Context, onset, at time.Time) (out diagnose.TrafficChange) {
	// What changes more than a scrape after the onset did not lead to it.
	const span, scrape = 2 * time.Minute, 30 * time.Second
	ctx, cancel := context.WithTimeout(ctx, contextBudget)
	defer cancel()

	sel, _ := parseSelector(topicBytesIn) // a test reads it
	rate := "sum by (topic) (rate(" + sel.and(p.set.cluster).overRange(span) + "))"
	before := p.ask(ctx, "quantile_over_time(0.5, "+rate+"[15m:1m])", onset)

	if !before.reading.OK() || len(before.vector) == 0 {
		return out
	}

	was := map[model.LabelValue]float64{}
	for _, s := range before.vector {
		if v := finiteNumber(float64(s.Value)); v != nil {
			was[s.Metric["topic"]], out.Total = *v, out.Total+*v
		}
	}

	for _, s := range p.ask(ctx, rate, onset.Add(min(scrape, at.Sub(onset)))).vector {
		topic, v := s.Metric["topic"], finiteNumber(float64(s.Value))
		if v != nil && math.Abs(*v-was[topic]) > math.Abs(out.After-out.Before) {
			out.Topic, out.Before, out.After = cutTo(string(topic), maxName), was[topic], *v
		}
	}

	return out
}
