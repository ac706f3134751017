package prom

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertexpr"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// maxRules bounds the alert rules that are tried.
const maxRules = 500

// AlertRules lists Prometheus' alert rules about Kafka, with the labels that their alerts
// would have: what a rule measures is asked for without its threshold.
func (p *Client) AlertRules(ctx context.Context, at time.Time) ([]diagnose.AlertRule, diagnose.Reading) {
	called, c := source.WithCall(ctx)
	reading := diagnose.Reading{Status: diagnose.StatusOK, Source: "prometheus: rules", AsOf: at}
	rules, err := p.api.Rules(called, nil)
	if err != nil {
		reading.Status, reading.Error, reading.Hint = explain(err, c.Status)
		return nil, reading
	}

	found := findKafkaRules(rules)
	if len(found) > maxRules {
		reading.Status, reading.Error = diagnose.StatusPartial, fmt.Sprintf("only the first %d of %d were tried", maxRules, len(found))
		found = found[:maxRules]
	}

	out := make([]diagnose.AlertRule, len(found))
	outside := p.externalLabels(ctx)
	slots := make(chan struct{}, parallel)
	var wg source.Group

	for i, rule := range found {
		out[i] = diagnose.AlertRule{Name: rule.Name, Expression: rule.Query, FixedLabels: buildAlertLabels(rule, nil, outside)}
		if rule.Health == v1.RuleHealthBad {
			out[i].Trouble = cutTo(rule.LastError, maxExpression)
		}

		wg.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			out[i].Labels = p.alertLabels(ctx, rule, outside, at)
		})
	}

	wg.Wait()
	return out, reading
}

var (
	mentionsKafka = regexp.MustCompile(`(?i)kafka|redpanda|burrow|kminion|strimzi|mirror_?maker|\bmsk\b|\bklag`)
	// exclusion is a negative matcher: a rule for all but Kafka mentions it too.
	exclusion = regexp.MustCompile(`![=~]\s*"[^"]*"`)
	// labelTemplate is the usual way to copy a label.
	labelTemplate = regexp.MustCompile(`\{\{\s*(?:\$labels|\.Labels)\.(\w+)\s*\}\}`)
)

func findKafkaRules(rules v1.RulesResult) (found []v1.AlertingRule) {
	for _, g := range rules.Groups {
		for _, x := range g.Rules {
			a, alerting := x.(v1.AlertingRule)
			if alerting && slices.ContainsFunc([]string{g.Name, a.Name, exclusion.ReplaceAllString(a.Query, ""), a.Labels.String()}, mentionsKafka.MatchString) {
				found = append(found, a)
			}
		}
	}

	return found
}

// alertLabels are those of one alert for each cluster that a rule sees.
func (p *Client) alertLabels(ctx context.Context, rule v1.AlertingRule, outside map[string]string, at time.Time) []map[string]string {
	of := alertexpr.DropConditions(rule.Query)
	if of == "" {
		return nil
	}

	by := slices.Concat(clusterSpellings(), []string{"kafka_cr", "exported_cluster", "namespace", "env"})
	for _, name := range p.set.cluster.labelNames() {
		if name != "instance" && name != "pod" && model.LegacyValidation.IsValidLabelName(name) && !slices.Contains(by, name) {
			by = append(by, name)
		}
	}

	a := p.ask(ctx, "topk by ("+strings.Join(by, ", ")+") (1, "+of+")", at)
	slices.SortFunc(a.vector, func(a, b *model.Sample) int { return strings.Compare(a.Metric.String(), b.Metric.String()) })
	var out []map[string]string

	for _, s := range a.vector[:min(len(a.vector), 20)] {
		out = append(out, buildAlertLabels(rule, s.Metric, outside))
	}

	return out
}

func buildAlertLabels(rule v1.AlertingRule, series model.Metric, outside map[string]string) map[string]string {
	labels := map[string]string{}
	maps.Copy(labels, outside)
	for n, v := range series {
		labels[string(n)] = string(v)
	}

	for n, v := range rule.Labels {
		value := labelTemplate.ReplaceAllStringFunc(string(v), func(t string) string {
			return string(series[model.LabelName(labelTemplate.FindStringSubmatch(t)[1])])
		})

		if value != "" && !strings.Contains(value, "{{") {
			labels[string(n)] = value
		}
	}

	delete(labels, model.MetricNameLabel)
	labels[model.AlertNameLabel] = rule.Name

	return labels
}

// externalLabels are what Prometheus adds to its alerts on their way out.
func (p *Client) externalLabels(ctx context.Context) map[string]string {
	got, err := p.api.Config(ctx)
	if err != nil {
		return nil // some services hide it
	}

	var file struct {
		Global struct {
			Labels map[string]string `yaml:"external_labels"`
		} `yaml:"global"`
	}

	if yaml.Unmarshal([]byte(got.YAML), &file) != nil {
		return nil
	}

	return file.Global.Labels
}
