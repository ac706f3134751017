package prom

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// Bounds of what an alert's expression may bring.
const (
	maxExpression = 4000
	maxMeasured   = 5
	maxName       = 200
	maxAbout      = 80
)

// Alert says what an alert measures and where its value stands. Prometheus' own
// rules are the authority, and they hold the value too. Only they are evaluated:
// whoever can post an alert could otherwise make Prometheus run any query.
func (p *Client) Alert(ctx context.Context, at time.Time, rng time.Duration, t diagnose.Trigger) diagnose.Alert {
	called, c := source.WithCall(ctx)
	began := time.Now()
	rules, err := p.api.Rules(called, nil)
	out := diagnose.Alert{Reading: diagnose.Reading{Status: diagnose.StatusOK, Source: "prometheus: rules", AsOf: at.UTC()}}
	out.DurationMS = time.Since(began).Milliseconds()
	if err != nil {
		out.Status, out.Error, out.Hint = explain(err, c.Status)
		p.log.Warn("prometheus rules were not read", "http_status", c.Status, "status", string(out.Status), "error", err)
	}

	rule, firing := ruleOf(rules, t)
	out.ActiveAt = firing.ActiveAt.UTC()
	if err == nil {
		out.Traffic = p.readTrafficChange(ctx, cmp.Or(out.ActiveAt, t.StartsAt, at), at)
	}

	if rule == nil {
		if err == nil {
			out.Status = diagnose.StatusEmpty
			out.Error = "Prometheus has no rule for this alert"
			out.Hint = "Another Prometheus or a ruler may hold it."
		}

		// Nobody vouches for what the alert's link says: it names the series, no more.
		out.Metrics = p.metricsOf(measure(t.Expression).series)
		return out
	}

	// A rule's fixed label replaces the series' label of that name.
	t.Labels = maps.Clone(t.Labels)
	maps.DeleteFunc(t.Labels, func(name, value string) bool { return string(rule.Labels[model.LabelName(name)]) == value })
	m := measure(p.findFiringBranch(ctx, rule.Query, at, t))
	out.Expression = cutTo(rule.Query, maxExpression)
	out.Comparison = m.sign
	out.Threshold = m.threshold

	if m.sign != "" {
		out.Value = finite(firing.Value)
		p.addContext(ctx, &out, m.of, t)
	}

	if m.of != "" {
		out.Link = p.graph(m.of, at, rng)
	}

	out.Metrics = p.metricsOf(m.series)
	if i := slices.IndexFunc(out.Metrics, func(m diagnose.AlertMetric) bool { return !m.Watched }); i >= 0 {
		out.Metrics[i].About = p.about(ctx, out.Metrics[i].Name)
	}

	return out
}

// ruleOf finds the rule of an alert by its name and labels, with the alert
// if it is among those that fire.
func ruleOf(rules v1.RulesResult, t diagnose.Trigger) (rule *v1.AlertingRule, firing v1.Alert) {
	for _, g := range rules.Groups {
		for _, x := range g.Rules {
			r, alerting := x.(v1.AlertingRule)
			if !alerting || r.Name != t.AlertName || !agree(r.Labels, t.Labels) {
				continue
			}

			mine := slices.DeleteFunc(slices.Clone(r.Alerts), func(a *v1.Alert) bool {
				return a == nil || a.State != v1.AlertStateFiring || !agree(a.Labels, t.Labels)
			})

			if len(mine) == 1 {
				return &r, *mine[0]
			}
			if rule == nil {
				rule = &r
			}
		}
	}

	return rule, v1.Alert{}
}

// agree reports whether no label that both sides have differs. Prometheus adds
// labels on the way out, relabelling takes some away, and a rule's own may be
// templates.
func agree(rule model.LabelSet, alert map[string]string) bool {
	for name, v := range rule {
		if got, there := alert[string(name)]; there && got != string(v) && !strings.Contains(string(v), "{{") {
			return false
		}
	}
	return true
}

// measured is an expression taken apart.
type measured struct {
	// of is what is compared, sign the comparison, threshold the number after it.
	of, sign  string
	threshold *float64
	series    []*parser.VectorSelector
}

// measure takes an alert's expression apart. What cannot be read measures nothing.
func measure(text string) measured {
	if text == "" || len(text) > maxExpression {
		return measured{}
	}

	e, err := parser.NewParser(parser.Options{}).ParseExpr(text)
	if err != nil {
		return measured{}
	}

	m := measured{of: e.String()}
	if b := comparison(e); b != nil {
		m.of, m.sign = b.LHS.String(), b.Op.String()
		if n, fixed := fixedNumber(b.RHS); fixed {
			m.threshold = finiteNumber(n)
		} else if n, fixed := fixedNumber(b.LHS); fixed {
			m.of, m.sign, m.threshold = b.RHS.String(), mirrored(m.sign), finiteNumber(n)
		}
	}

	parser.Inspect(e, func(n parser.Node, _ []parser.Node) error {
		if v, is := n.(*parser.VectorSelector); is {
			m.series = append(m.series, v)
		}
		return nil
	})

	return m
}

// comparison is the one whose left side is the alert's value. "A and B" and
// "A unless B" have the value of A.
func comparison(e parser.Expr) *parser.BinaryExpr {
	switch x := e.(type) {
	case *parser.ParenExpr:
		return comparison(x.Expr)
	case *parser.BinaryExpr:
		switch {
		case x.Op == parser.LAND, x.Op == parser.LUNLESS:
			return comparison(x.LHS)
		case x.Op.IsComparisonOperator() && !x.ReturnBool:
			return x
		}
	}

	return nil
}

// fixedNumber reads a fixed number, also one that is written as 5 * 60.
func fixedNumber(e parser.Expr) (float64, bool) {
	switch x := e.(type) {
	case *parser.NumberLiteral:
		return x.Val, true
	case *parser.ParenExpr:
		return fixedNumber(x.Expr)
	case *parser.UnaryExpr:
		n, fixed := fixedNumber(x.Expr)
		if x.Op == parser.SUB {
			n = -n
		}
		return n, fixed
	case *parser.BinaryExpr:
		a, left := fixedNumber(x.LHS)
		b, right := fixedNumber(x.RHS)
		return calculated(x.Op, a, b, left && right)
	}

	return 0, false
}

func calculated(op parser.ItemType, a, b float64, fixed bool) (float64, bool) {
	switch op {
	case parser.ADD:
		return a + b, fixed
	case parser.SUB:
		return a - b, fixed
	case parser.MUL:
		return a * b, fixed
	case parser.DIV:
		return a / b, fixed
	case parser.POW:
		return math.Pow(a, b), fixed
	}

	return 0, false
}

func mirrored(sign string) string { return strings.NewReplacer("<", ">", ">", "<").Replace(sign) }

func finite(text string) *float64 {
	v, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return nil
	}
	return finiteNumber(v)
}

// finiteNumber leaves out what JSON cannot write.
func finiteNumber(v float64) *float64 {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return nil
	}
	return &v
}

// metricsOf names the series of an expression and says which of them the rules read.
func (p *Client) metricsOf(series []*parser.VectorSelector) []diagnose.AlertMetric {
	var out []diagnose.AlertMetric
	read := p.watched()
	for _, v := range series {
		name := (selector{match: v.LabelMatchers}).name()
		if name == nil || name.Type != labels.MatchEqual || len(out) >= maxMeasured {
			continue
		}

		if name.Value == "ALERTS" && len(out) > 0 { // a condition, as in a rule that keeps its own alert firing
			continue
		}

		m := diagnose.AlertMetric{Name: cutTo(name.Value, maxName), Watched: slices.ContainsFunc(read, func(s selector) bool { return s.meets(v.LabelMatchers) })}
		if !slices.Contains(out, m) {
			out = append(out, m)
		}
	}

	return out
}

// about says in words what a series is: the bean that it comes from, or its HELP text.
func (p *Client) about(ctx context.Context, name string) string {
	meta, err := p.api.Metadata(ctx, name, "1")
	if err != nil || len(meta[name]) == 0 {
		return "" // the name has to do
	}

	help := strings.TrimSpace(meta[name][0].Help)
	if b, ok := parseHelp(help); ok {
		return cutTo(b.kind, maxAbout)
	}

	if help == "" || len(help) > maxAbout {
		return ""
	}

	return name + " (" + strings.TrimRight(help, ".") + ")"
}

// ownSeries begins the names of what the bot itself exports, and of its recording rules.
const ownSeries = "kafka_oncall[_:]"

// watched are the selectors of everything that the collectors read, in all
// exporter configurations.
func (p *Client) watched() []selector {
	p.mu.Lock()
	ds := slices.Clone(p.dialects)
	if p.dialect != nil {
		ds = append(ds, *p.dialect)
	}

	p.mu.Unlock()
	var texts []string
	for _, d := range ds {
		for _, sels := range d.signals {
			texts = append(texts, sels...)
		}
	}

	for _, names := range clientSeries() {
		texts = append(texts, names...)
	}

	for _, x := range groupSeries() {
		for name := range x.series {
			texts = append(texts, name)
		}
	}

	for name := range podSeries() {
		texts = append(texts, name)
	}

	texts = append(texts, `{__name__=~"`+ownSeries+`.+"}`)
	var out []selector
	for _, text := range texts {
		if s, err := parseSelector(text); err == nil { // a test reads them all
			out = append(out, s)
		}
	}

	for _, s := range p.set.overrides {
		out = append(out, s)
	}

	return out
}

// cutTo cuts a text from outside to n bytes, at a character's border.
func cutTo(s string, n int) string {
	if len(s) <= n {
		return s
	}
	return strings.ToValidUTF8(s[:n], "") + "…"
}
