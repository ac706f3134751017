package prom

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
)

// maxRules bounds the alert rules that are tried.
const maxRules = 100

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
	var found []v1.AlertingRule
	for _, g := range rules.Groups {
		for _, x := range g.Rules {
			if a, alerting := x.(v1.AlertingRule); alerting && strings.Contains(strings.ToLower(a.Name+a.Query), "kafka") {
				found = append(found, a)
			}
		}
	}
	if len(found) > maxRules {
		reading.Status, reading.Error = diagnose.StatusPartial, fmt.Sprintf("only the first %d of %d were tried", maxRules, len(found))
		found = found[:maxRules]
	}
	out := make([]diagnose.AlertRule, len(found))
	outside := p.externalLabels(ctx)
	slots := make(chan struct{}, parallel)
	var wg source.Group
	for i, rule := range found {
		out[i] = diagnose.AlertRule{Name: rule.Name}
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

// alertLabels are those of one alert for each cluster that a rule sees.
func (p *Client) alertLabels(ctx context.Context, rule v1.AlertingRule, outside map[string]string, at time.Time) []map[string]string {
	of := measure(rule.Query).of
	if of == "" {
		return nil
	}
	a := p.ask(ctx, "topk by ("+strings.Join(clusterSpellings(), ", ")+") (1, "+of+")", at)
	var out []map[string]string
	for _, s := range a.vector[:min(len(a.vector), 20)] {
		labels := map[string]string{}
		for n, v := range outside {
			labels[n] = v
		}
		for n, v := range s.Metric {
			labels[string(n)] = string(v)
		}
		for n, v := range rule.Labels {
			if !strings.Contains(string(v), "{{") {
				labels[string(n)] = string(v)
			}
		}
		delete(labels, model.MetricNameLabel)
		labels[model.AlertNameLabel] = rule.Name
		out = append(out, labels)
	}
	slices.SortFunc(out, func(a, b map[string]string) int { return strings.Compare(a["cluster"], b["cluster"]) })
	return out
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
