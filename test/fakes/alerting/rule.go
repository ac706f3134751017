package alerting

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
)

// rule is a recording rule, or an alerting rule with its alerts, which are one group in Alertmanager.
type rule struct {
	Record, Alert, Expr string
	For                 time.Duration
	KeepFiringFor       time.Duration `yaml:"keep_firing_for"`
	Labels, Annotations map[string]string

	interval time.Duration
	// alerts are by fingerprint.
	alerts map[string]*alert
	// series takes what it records, or its alerts as ALERTS, by which a rule keeps its own alerts firing.
	series *promstore.Target
	// flushAt is when Alertmanager next looks at the group, and zero without one.
	flushAt time.Time
	hasNews bool
}

func parseRules(files [][]byte) (rules []*rule, _ error) {
	for _, text := range files {
		more, err := parseRuleFile(text)
		if err != nil {
			return nil, err
		}
		rules = append(rules, more...)
	}
	return rules, nil
}

func parseRuleFile(text []byte) (rules []*rule, err error) {
	var file struct {
		Groups []struct {
			Interval time.Duration
			Rules    []*rule
		}
	}
	if err := yaml.Unmarshal(text, &file); err != nil {
		return nil, fmt.Errorf("reading the rules: %w", err)
	}
	for _, g := range file.Groups {
		for _, r := range g.Rules {
			r.interval, r.alerts = cmp.Or(g.Interval, evaluationInterval), map[string]*alert{}
			rules = append(rules, r)
		}
	}
	return rules, nil
}

// result is one series of a query's answer.
type result struct {
	Metric map[string]string
	// Value is the time and the value.
	Value [2]json.RawMessage
}

func (r result) formatValue() string { return strings.Trim(string(r.Value[1]), `"`) }

func (r *rule) evaluate(ctx context.Context, prometheus http.Handler, now time.Time) error {
	body, err := call(prometheus, httptest.NewRequestWithContext(ctx, http.MethodGet, "/api/v1/query?query="+url.QueryEscape(r.Expr), nil))
	if err != nil {
		return err
	}
	var answer struct {
		Data struct {
			Result []result
		}
	}
	if err := json.Unmarshal(body, &answer); err != nil {
		return fmt.Errorf("reading the query's answer: %w", err)
	}

	if r.Record != "" {
		return r.record(answer.Data.Result, now)
	}
	return r.updateAlerts(answer.Data.Result, now)
}

func (r *rule) record(results []result, now time.Time) error {
	var text strings.Builder
	for _, series := range results {
		maps.Copy(series.Metric, r.Labels)
		delete(series.Metric, "__name__")
		fmt.Fprintf(&text, "%s%s %s\n", r.Record, labels.FromMap(series.Metric), series.formatValue())
	}
	return r.series.AddScrape(text.String(), now)
}

func (r *rule) updateAlerts(results []result, now time.Time) error {
	for _, series := range results {
		a := r.newAlert(series, now)
		if old := r.alerts[a.Fingerprint]; old != nil && old.Status != resolved {
			a = old
		}
		if a.Status == pending && now.Sub(a.StartsAt) >= r.For {
			a.Status, a.StartsAt, r.hasNews = firing, now, true
		}
		a.heldAt = now
		r.alerts[a.Fingerprint] = a
	}

	for id, a := range r.alerts {
		switch {
		case a.heldAt.Equal(now):
		case a.Status == pending:
			delete(r.alerts, id)
		case a.Status == firing && now.Sub(a.heldAt) > r.KeepFiringFor:
			a.Status, a.EndsAt, r.hasNews = resolved, now, true
		}
	}
	return r.recordAlerts(now)
}

func (r *rule) recordAlerts(now time.Time) error {
	var text strings.Builder
	for _, a := range r.alerts {
		if a.Status != resolved {
			fmt.Fprintf(&text, "ALERTS%s 1\n", labels.NewBuilder(labels.FromMap(a.Labels)).Set("alertstate", string(a.Status)).Labels())
		}
	}
	return r.series.AddScrape(text.String(), now)
}

var (
	labelTemplate = regexp.MustCompile(`{{ \$labels\.(\w+) }}`)
	valueTemplate = regexp.MustCompile(`{{ \$value[^}]*}}`)
)

func (r *rule) newAlert(series result, now time.Time) *alert {
	labels := series.Metric
	a := &alert{Status: pending, StartsAt: now, Labels: map[string]string{"alertname": r.Alert}, Annotations: map[string]string{}}
	a.GeneratorURL = "http://127.0.0.1/graph?" + url.Values{"g0.expr": {r.Expr}}.Encode()
	maps.Copy(a.Labels, labels)
	maps.Copy(a.Labels, r.Labels)
	delete(a.Labels, "__name__")
	for name, text := range r.Annotations {
		text = valueTemplate.ReplaceAllLiteralString(text, series.formatValue())
		a.Annotations[name] = labelTemplate.ReplaceAllStringFunc(text, func(t string) string { return labels[labelTemplate.FindStringSubmatch(t)[1]] })
	}
	sum := fnv.New64a()
	_, _ = fmt.Fprint(sum, a.Labels) // in order of the names; a hash takes any write
	a.Fingerprint = fmt.Sprintf("%016x", sum.Sum64())
	return a
}
