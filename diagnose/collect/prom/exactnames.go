package prom

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// exactNames serves back ends that refuse a pattern for the metric name, such as Google's
// managed Prometheus: after the first refusal, such a query is sent once for each name.
type exactNames struct {
	needed atomic.Bool

	mu       sync.Mutex
	names    []string
	listedAt time.Time
}

const (
	// maxNames bounds the requests that one query turns into.
	maxNames      = 300
	parallelNames = 6
	namesTTL      = time.Minute
)

func (p *Client) runQuery(ctx context.Context, query string, at time.Time) (model.Value, v1.Warnings, error) {
	if p.exact.needed.Load() {
		if expr, patterned := findNamePattern(query); patterned != nil {
			return p.queryEachName(ctx, expr, patterned, at)
		}
	}

	value, warnings, _, err := p.api.Query(ctx, query, at)
	if e, ok := errors.AsType[*v1.Error](err); ok && (e.Type == v1.ErrBadData || strings.Contains(e.Msg+e.Detail, model.MetricNameLabel)) {
		if expr, patterned := findNamePattern(query); patterned != nil {
			// Refusals are worded in many ways: what counts is that exact names get an answer.
			if value, warnings, err := p.queryEachName(ctx, expr, patterned, at); err == nil {
				p.exact.needed.Store(true)
				return value, warnings, nil
			}
		}
	}

	return value, warnings, err
}

// findNamePattern returns the selector with a pattern for the name, if the query has just one.
func findNamePattern(query string) (parser.Expr, *parser.VectorSelector) {
	expr, err := parser.NewParser(parser.Options{}).ParseExpr(query)
	if err != nil {
		return nil, nil
	}

	var found []*parser.VectorSelector
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		if s, ok := node.(*parser.VectorSelector); ok {
			if name := (selector{s.LabelMatchers}).name(); name != nil && name.Type == labels.MatchRegexp {
				found = append(found, s)
			}
		}

		return nil
	})

	if len(found) != 1 {
		return nil, nil
	}

	return expr, found[0]
}

// queryEachName concatenates the answers, so an aggregate across names comes once for each.
func (p *Client) queryEachName(ctx context.Context, expr parser.Expr, s *parser.VectorSelector, at time.Time) (model.Value, v1.Warnings, error) {
	pattern := selector{s.LabelMatchers}.name()
	names, err := p.matchNames(ctx, pattern)
	if err != nil {
		return nil, nil, err
	}

	s.LabelMatchers = slices.DeleteFunc(s.LabelMatchers, func(m *labels.Matcher) bool { return m == pattern })
	values := make([]model.Value, len(names))
	warnings := make([]v1.Warnings, len(names))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelNames)

	for i, name := range names {
		s.Name = name
		query := expr.String()
		group.Go(func() (err error) {
			ctx, call := source.WithCall(ctx)
			if values[i], warnings[i], _, err = p.api.Query(ctx, query, at); err != nil {
				return &partError{err, call.Status}
			}
			return nil
		})
	}

	if err := group.Wait(); err != nil {
		return nil, nil, err
	}
	if expr.Type() == parser.ValueTypeMatrix {
		return concatValues[model.Matrix](values), slices.Concat(warnings...), nil
	}

	return concatValues[model.Vector](values), slices.Concat(warnings...), nil
}

// partError carries the HTTP status of the one request that failed among several.
type partError struct {
	error
	status int
}

func (e *partError) Unwrap() error { return e.error }

func concatValues[S ~[]E, E any](values []model.Value) (all S) {
	for _, value := range values {
		part, _ := value.(S)
		all = append(all, part...)
	}
	return all
}

// matchNames reads the server's list, which also spares the queries for names that it lacks.
func (p *Client) matchNames(ctx context.Context, pattern *labels.Matcher) ([]string, error) {
	names, err := p.listNames(ctx)
	if err != nil {
		return nil, err
	}

	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !pattern.Matches(name) })
	if len(names) > maxNames {
		return nil, fmt.Errorf("%d metric names match, and at most %d are queried one by one", len(names), maxNames)
	}

	return names, nil
}

func (p *Client) listNames(ctx context.Context) ([]string, error) {
	p.exact.mu.Lock()
	defer p.exact.mu.Unlock()

	if time.Since(p.exact.listedAt) < namesTTL {
		return p.exact.names, nil
	}

	values, _, _, err := p.api.LabelValues(ctx, model.MetricNameLabel, nil, time.Time{}, time.Time{})
	if err != nil {
		return nil, err
	}

	p.exact.names = nil
	p.exact.listedAt = time.Now()
	for _, name := range values {
		p.exact.names = append(p.exact.names, string(name))
	}

	return p.exact.names, nil
}
