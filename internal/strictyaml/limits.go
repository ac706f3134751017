package strictyaml

import (
	"fmt"
	"slices"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// Limits of one file, as the specification states them. The library has none: it stores
// the whole path in every node, copies a map's entries once for each key, and all
// tokens once for each empty value.
const (
	maxDepth     = 100
	maxPathBytes = 2 << 10
	maxMapKeys   = 10_000
	maxEmpty     = 10_000
	maxDocuments = 2_000
	maxValues    = 200_000
	maxTextBytes = 16 << 20
)

var (
	tooDeep       = fmt.Sprintf("nests more than %d levels", maxDepth)
	tooManyValues = fmt.Sprintf("holds more than %d values or %d MB of text, aliases followed", maxValues, maxTextBytes>>20)
)

func problemAt(t *token.Token, message string) *Problem {
	return &Problem{Line: max(1, t.Position.Line), Column: max(1, t.Position.Column), Message: message}
}

// level is a map or list that is still open.
type level struct {
	// flow is a level in brackets; the others end by their indent.
	flow                    bool
	indent, keys, pathBytes int
}

// nesting is the open levels; the first is the document.
type nesting []level

func (n nesting) top() *level { return &n[len(n)-1] }

// enter finds or opens the level of an entry with this indent.
func (n nesting) enter(indent int) nesting {
	for len(n) > 1 && !n.top().flow && n.top().indent > indent {
		n = n[:len(n)-1]
	}
	if len(n) == 1 || n.top().indent < indent {
		n = append(n, level{indent: indent, pathBytes: n.top().pathBytes})
	}
	return n
}

// closeBracket ends the innermost bracket with all that is in it.
func (n nesting) closeBracket() nesting {
	for i := len(n) - 1; i > 0; i-- {
		if n[i].flow {
			return n[:i]
		}
	}
	return n
}

// addKey counts the key before a colon.
func (n nesting) addKey(key *token.Token) nesting {
	if !n.top().flow {
		n = n.enter(2 * key.Position.Column)
		n.top().keys++
	}
	n.top().pathBytes = n[len(n)-2].pathBytes + len(key.Value)
	return n
}

// checkTokens refuses what would be expensive to parse. Tokens leave out brackets in
// strings and comments.
func checkTokens(tokens token.Tokens) *Problem {
	tokens = slices.DeleteFunc(slices.Clone(tokens), func(t *token.Token) bool { return t.Type == token.CommentType })
	open := nesting{{}}
	values := 0
	empty := 0
	documents := 0

	for i, t := range tokens {
		depth := len(open)
		switch t.Type {
		case token.DocumentHeaderType, token.DocumentEndType:
			open = open[:1]
			documents++
		case token.SequenceStartType, token.MappingStartType:
			open = append(open, level{flow: true, pathBytes: open.top().pathBytes})
		case token.SequenceEndType, token.MappingEndType:
			open = open.closeBracket()
		case token.SequenceEntryType, token.MappingKeyType:
			// Half a column deeper: a list may have the indent of its key.
			open = open.enter(2*t.Position.Column + 1)
			values++
		case token.MappingValueType:
			open = open.addKey(tokens[max(0, i-1)])
		case token.CollectEntryType:
			values++
		default:
		}

		if len(open) <= depth && followsIndicator(tokens, i) {
			empty++
		}

		switch {
		case empty > maxEmpty:
			return problemAt(t, fmt.Sprintf("holds more than %d empty values", maxEmpty))
		case len(open)-1 > maxDepth:
			return problemAt(t, tooDeep)
		case open.top().pathBytes > maxPathBytes:
			return problemAt(t, fmt.Sprintf("has a key that is longer than %d kB, its parents included", maxPathBytes>>10))
		case open.top().keys > maxMapKeys:
			return problemAt(t, fmt.Sprintf("has more than %d keys in one map", maxMapKeys))
		case documents > maxDocuments:
			return problemAt(t, fmt.Sprintf("holds more than %d documents", maxDocuments))
		case values > maxValues:
			return problemAt(t, tooManyValues)
		}
	}

	return nil
}

// followsIndicator says that token i is the dash or colon of an entry which comes right
// after another's.
func followsIndicator(tokens token.Tokens, i int) bool {
	isIndicator := func(i int) bool {
		return i >= 0 && (tokens[i].Type == token.MappingValueType || tokens[i].Type == token.SequenceEntryType)
	}
	if tokens[i].Type == token.MappingValueType {
		return isIndicator(i - 2)
	}
	return isIndicator(i) && isIndicator(i-1)
}

// extent is the size of a node with its aliases expanded.
type extent struct{ values, bytes, depth int }

// expansion measures aliases without following them.
type expansion struct {
	anchors map[string]*anchor
	problem *Problem
}

type anchor struct {
	extent
	line     int
	complete bool
}

// checkAliases refuses a file whose aliases lead nowhere, or expand beyond the limits or without end.
func checkAliases(file *ast.File) *Problem {
	e := expansion{anchors: map[string]*anchor{}}
	var total extent
	for _, d := range file.Docs {
		e.add(&total, d.Body)
	}
	return e.problem
}

func (e *expansion) add(sum *extent, n ast.Node) {
	if n == nil || e.problem != nil {
		return
	}

	x := e.measure(n)
	*sum = extent{sum.values + x.values, sum.bytes + x.bytes, max(sum.depth, x.depth)}
	switch {
	case e.problem != nil:
	case sum.values > maxValues || sum.bytes > maxTextBytes:
		e.problem = problemAt(n.GetToken(), tooManyValues)
	case sum.depth > maxDepth:
		e.problem = problemAt(n.GetToken(), tooDeep+", aliases followed")
	}
}

func (e *expansion) measure(n ast.Node) (sum extent) {
	switch x := n.(type) {
	case *ast.MappingNode:
		for _, v := range x.Values {
			e.add(&sum, v)
		}
		return extent{sum.values + 1, sum.bytes, sum.depth + 1}
	case *ast.SequenceNode:
		for _, v := range x.Values {
			e.add(&sum, v)
		}
		return extent{sum.values + 1, sum.bytes, sum.depth + 1}
	case *ast.MappingValueNode:
		e.add(&sum, x.Key)
		sum.values-- // a plain key is no value
		e.add(&sum, x.Value)
	case *ast.MappingKeyNode:
		e.add(&sum, x.Value)
	case *ast.TagNode:
		e.add(&sum, x.Value)
	case *ast.LiteralNode:
		e.add(&sum, x.Value)
	case *ast.AnchorNode:
		a := &anchor{line: x.GetToken().Position.Line}
		e.anchors[x.Name.GetToken().Value] = a
		e.add(&a.extent, x.Value)
		a.complete = true
		return a.extent
	case *ast.AliasNode:
		return e.measureAlias(x)
	default:
		return extent{values: 1, bytes: len(n.GetToken().Value)}
	}

	return sum
}

func (e *expansion) measureAlias(n *ast.AliasNode) extent {
	name := n.Value.GetToken().Value
	a := e.anchors[name]
	if a == nil {
		e.problem = problemAt(n.GetToken(), unquotedStar)
		return extent{}
	}

	if !a.complete {
		e.problem = problemAt(n.GetToken(), fmt.Sprintf("*%s is inside &%s of line %d, so it would contain itself", name, name, a.line))
	}

	return a.extent
}
