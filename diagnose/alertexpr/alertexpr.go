// Package alertexpr reads what the PromQL of an alert rule selects. It evaluates nothing.
package alertexpr

import (
	"maps"
	"slices"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
)

// maxBytes bounds what is parsed: whoever can post an alert writes its link.
const maxBytes = 16 << 10

// Expr is what gives an alert its value. Conditions after "and" and "unless" are no part of it.
type Expr struct {
	// Metrics are the names, or name patterns, of its series.
	Metrics []string
	// Pinned are the labels that its matchers fix to one value. A sum drops them from the alert.
	Pinned map[string]string
	// Conditions are the labels pinned after an "and" that applies to all of it.
	Conditions map[string]string
}

// Parse returns the zero Expr for what is not PromQL.
func Parse(text string) Expr {
	var out Expr
	if e := parse(text); e != nil {
		out.Pinned = out.collect(e)
		for and := asOperation(e, parser.LAND); and != nil; and = asOperation(and.LHS, parser.LAND) {
			out.Conditions = unite(out.Conditions, new(Expr).collect(and.RHS))
		}
	}

	return out
}

// ListBranches returns the sides of "A or B or C", and nothing for any other expression.
func ListBranches(text string) (branches []string) {
	var add func(e parser.Expr)
	add = func(e parser.Expr) {
		if or := asOperation(e, parser.LOR); or != nil {
			add(or.LHS)
			add(or.RHS)
		} else {
			branches = append(branches, e.String())
		}
	}

	if e := parse(text); asOperation(e, parser.LOR) != nil {
		add(e)
	}

	return branches
}

// asOperation looks through parentheses, and returns nil for anything but op.
func asOperation(e parser.Expr, op parser.ItemType) *parser.BinaryExpr {
	if paren, ok := e.(*parser.ParenExpr); ok {
		return asOperation(paren.Expr, op)
	}
	if b, ok := e.(*parser.BinaryExpr); ok && b.Op == op {
		return b
	}
	return nil
}

func parse(text string) parser.Expr {
	if text == "" || len(text) > maxBytes {
		return nil
	}

	e, err := parser.NewParser(parser.Options{EnableExperimentalFunctions: true}).ParseExpr(text)
	if err != nil {
		return nil
	}

	return e
}

// collect notes the metrics below n, and returns the labels that all of them pin alike: nil
// where there is no series.
func (x *Expr) collect(n parser.Node) (pinned map[string]string) {
	switch n := n.(type) {
	case *parser.VectorSelector:
		pinned = map[string]string{}
		for _, m := range n.LabelMatchers {
			switch {
			case m.Name == model.MetricNameLabel:
				x.Metrics = append(x.Metrics, m.Value)
			case m.Type == labels.MatchEqual && m.Value != "":
				pinned[m.Name] = m.Value
			case m.Type == labels.MatchRegexp && len(m.SetMatches()) == 1:
				pinned[m.Name] = m.SetMatches()[0]
			}
		}

		return pinned
	case *parser.BinaryExpr:
		if n.Op == parser.LAND || n.Op == parser.LUNLESS {
			return x.collect(n.LHS)
		}
		if n.Op != parser.LOR {
			return unite(x.collect(n.LHS), x.collect(n.RHS))
		}
	}

	for _, child := range parser.Children(n) {
		if found := x.collect(child); pinned == nil {
			pinned = found
		} else if found != nil {
			maps.DeleteFunc(pinned, func(name, value string) bool { return found[name] != value })
		}
	}

	return pinned
}

// unite keeps what either operand pins and the other doesn't contradict: in log end minus
// committed offset, only one side names the group.
func unite(left, right map[string]string) map[string]string {
	if left == nil {
		return right
	}

	for name, value := range right {
		if other, both := left[name]; both && other != value {
			delete(left, name)
		} else {
			left[name] = value
		}
	}

	return left
}

// DropConditions rewrites a rule so that it returns the series that it could fire for,
// whatever their values. It returns "" for what is not PromQL.
func DropConditions(text string) string {
	e := parse(text)
	if e == nil {
		return ""
	}

	parser.Inspect(e, func(n parser.Node, path []parser.Node) error {
		switch n := n.(type) {
		case *parser.BinaryExpr:
			n.ReturnBool = n.Op.IsComparisonOperator()
			if n.Op == parser.LUNLESS {
				n.RHS = parse("(vector(0) > 1)")
			}
		case *parser.VectorSelector:
			if slices.ContainsFunc(path, isAbsent) {
				// absent() takes labels from equality matchers only.
				n.LabelMatchers = append(n.LabelMatchers, labels.MustNewMatcher(labels.MatchNotEqual, "no_such_label", ""))
			}
		}

		return nil
	})

	return e.String()
}

func isAbsent(n parser.Node) bool {
	call, ok := n.(*parser.Call)
	return ok && (call.Func.Name == "absent" || call.Func.Name == "absent_over_time")
}
