package strictyaml

import (
	"errors"
	"fmt"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/token"
)

const unquotedStar = `YAML takes a value that begins with * for an alias, and no anchor above has this name: put a pattern in quotes, as in "*-retry"`

// explainSyntax words an error of the parser. The library names the place where it gave up,
// which may be lines away from the mistake, and speaks of its own grammar.
func explainSyntax(tokens token.Tokens, err error) *Problem {
	var y yaml.Error
	if !errors.As(err, &y) || y.GetToken() == nil {
		return &Problem{Message: plain(err)}
	}

	at := y.GetToken()
	said := y.GetMessage()
	if star := findUnknownAlias(tokens); star != nil && star.Position.Line <= at.Position.Line && !isClosing(star.Prev) {
		return problemAt(star, unquotedStar)
	}

	bracket := findOpenBracket(tokens)
	beginsLine := at.Prev == nil || at.Prev.Position.Line < at.Position.Line
	switch prev, next := at.Prev, at.Next; {
	case strings.Contains(said, "unknown escape"):
		return problemAt(at, "a backslash between double quotes begins an escape: use single quotes, or write it twice")
	case strings.Contains(said, "could not find end character"):
		return problemAt(at, "this quote is never closed: close it at the end of the value")
	case isQuoted(prev) && strings.Contains(strings.TrimSpace(prev.Origin), "\n"):
		return problemAt(prev, "this quote is not closed in its line: close it at the end of the value")
	case bracket != nil && bracket.Position.Line <= at.Position.Line && at.Type != token.InvalidType:
		return problemAt(bracket, fmt.Sprintf("this %s is never closed: close it, or put the value in quotes", bracket.Value))
	case next != nil && next.Type == token.MappingValueType && next.Position.Line > at.Position.Line:
		return problemAt(next, "this key is indented more than the one above, which has a value already: line them up, or give the line above its colon")
	case strings.HasPrefix(said, "',' or") && (beginsLine || at.Type == token.DoubleQuoteType || (next != nil && next.Type == token.MappingValueType)):
		return problemAt(at, "a comma is missing before this entry")
	case strings.HasPrefix(at.Value, ",") && isQuoted(prev):
		return problemAt(at, "a comma is outside of brackets: remove it, or put [ ] around a list and { } around JSON")
	case !beginsLine:
		return problemAt(at, "a character of this value means something in YAML: put the whole value in single quotes, and write a ' inside it twice")
	case strings.Contains(said, "non-map value"):
		return problemAt(at, "the line is no key with a value: write key: value, with a space after the colon")
	case strings.Contains(said, "not allowed in this context"):
		return problemAt(at, "the line fits no block above it: indent it like the keys or list items that it belongs to")
	default:
		return problemAt(at, said)
	}
}

func isQuoted(t *token.Token) bool {
	return t != nil && (t.Type == token.DoubleQuoteType || t.Type == token.SingleQuoteType)
}

func isClosing(t *token.Token) bool {
	return t != nil && (t.Type == token.SequenceEndType || t.Type == token.MappingEndType)
}

// findUnknownAlias returns the first * that names no anchor above it, or nil.
func findUnknownAlias(tokens token.Tokens) *token.Token {
	anchors := map[string]bool{}
	for _, t := range tokens {
		named := t.Next != nil && t.Next.Position.Line == t.Position.Line
		switch {
		case t.Type == token.AnchorType && named:
			anchors[t.Next.Value] = true
		case t.Type == token.AliasType && (!named || !anchors[t.Next.Value]):
			return t
		}
	}

	return nil
}

// findOpenBracket returns the first [ or { that is never closed, or nil.
func findOpenBracket(tokens token.Tokens) *token.Token {
	opener := map[token.Type]token.Type{token.SequenceEndType: token.SequenceStartType, token.MappingEndType: token.MappingStartType}
	var open []*token.Token
	for _, t := range tokens {
		switch want, closes := opener[t.Type]; {
		case t.Type == token.SequenceStartType, t.Type == token.MappingStartType:
			open = append(open, t)
		case t.Type == token.InvalidType:
			return nil // the lexer has stopped, so what follows is not known
		case !closes || len(open) == 0:
		case open[len(open)-1].Type != want:
			return open[len(open)-1]
		default:
			open = open[:len(open)-1]
		}
	}

	if len(open) == 0 {
		return nil
	}

	return open[0]
}
