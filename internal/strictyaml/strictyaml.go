// Package strictyaml decodes one YAML document and reports every mistake in it
// at once, each with its line, column and field.
//
// The parsed document is walked beside the Go type that it is to fill: unknown
// keys, doubled keys and values of the wrong type are collected, and only a
// document without problems is decoded.
//
// A library's strict mode can't replace this, because none names the key of a
// wrong value. goccy/go-yaml also stops at its first error, gives a wrong
// duration no line, and runs out of memory on deep nesting. go.yaml.in/yaml, in
// v3 and v4, quotes the wrong value, which may be a secret, and refuses a file
// with a Latin-1 letter in a comment without naming the line.
//
// The configuration file (cmd/kafka-oncall) and the playbooks use it.
package strictyaml

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"sort"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// Problem is one mistake. Line and Column count from 1 and are 0 when the
// mistake has no place in a file.
type Problem struct {
	File   string `json:"file"`
	Line   int    `json:"line"`
	Column int    `json:"column"`
	// Field is the path to the key, for example clusters[0].prometheus.url.
	Field   string `json:"field"`
	Message string `json:"message"`
}

// String writes file:line:column: field: message.
func (p Problem) String() string {
	var b strings.Builder
	b.WriteString(p.File)
	if p.Line > 0 {
		fmt.Fprintf(&b, ":%d:%d", p.Line, p.Column)
	}

	if b.Len() > 0 {
		b.WriteString(": ")
	}

	if p.Field != "" {
		b.WriteString(p.Field)
		b.WriteString(": ")
	}

	b.WriteString(p.Message)
	return b.String()
}

// Sort orders problems by file, line and column.
func Sort(ps []Problem) {
	sort.SliceStable(ps, func(i, j int) bool {
		a := ps[i]
		b := ps[j]
		if a.File != b.File {
			return a.File < b.File
		}

		if a.Line != b.Line {
			return a.Line < b.Line
		}

		return a.Column < b.Column
	})
}

// Document is a parsed file. It tells where a field stands, for checks that
// come after decoding.
type Document struct {
	file  string
	root  ast.Node
	lines []string
	slips []Problem
	// merged is set in place of root where it was merged from the values of other files.
	merged *Node
}

// Parse reads YAML or JSON in the encodings of package textfile, within the limits of
// limits.go. The library panics on some inputs (goccy/go-yaml 1.19); that is a problem here.
func Parse(data []byte) (file *ast.File, problem *Problem) {
	defer func() {
		if r := recover(); r != nil {
			file = nil
			problem = &Problem{Message: "cannot be read"}
		}
	}()

	text := string(textfile.Decode(data))
	if before, _, found := strings.Cut(text, "\x00"); found {
		return nil, &Problem{Line: 1 + strings.Count(before, "\n"), Column: 1, Message: "holds a NUL byte: if it is text, save it as UTF-8"}
	}

	tokens := lexer.Tokenize(text)
	if p := cmp.Or(checkTokens(tokens), checkPasted(tokens)); p != nil {
		return nil, p
	}

	file, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if err != nil {
		return nil, explainSyntax(tokens, err)
	}

	return file, checkAliases(file)
}

// Decode fills v, a pointer to a struct, from one YAML document. Values that v
// already holds are kept where the document is silent, so defaults go in
// first. With problems v is left as it was.
func Decode(file string, data []byte, v any) (*Document, []Problem) {
	doc, problems := Open(file, data)
	if len(problems) > 0 {
		return doc, problems
	}

	return doc, doc.Decode(v)
}

// Open parses a file of one document, for a caller whose type depends on what it holds.
func Open(file string, data []byte) (*Document, []Problem) {
	doc := &Document{file: file}
	parsed, p := Parse(data)
	if p != nil {
		p.File = file
		return doc, []Problem{*p}
	}

	for i, d := range parsed.Docs {
		if i > 0 && d.Body != nil {
			return doc, []Problem{doc.at(d.Body, "", "a second document starts here; one file holds one document")}
		}
		if i == 0 {
			doc.root = d.Body
		}
	}

	doc.lines = strings.Split(string(textfile.Decode(data)), "\n")
	return doc, nil
}

// Check reports the keys and values that don't fit a type.
func (d *Document) Check(t reflect.Type) []Problem { return d.runChecker(t).problems }

func (d *Document) runChecker(t reflect.Type) checker {
	c := checker{doc: d, lines: d.lines}
	if d.root != nil {
		c.check(d.root, t, "")
	}

	Sort(c.problems)
	return c
}

// Decode fills v as the function [Decode] does.
func (d *Document) Decode(v any) []Problem {
	if d.merged != nil {
		return d.merged.decode(reflect.ValueOf(v).Elem())
	}

	c := d.runChecker(reflect.TypeOf(v).Elem())
	if d.root == nil || len(c.problems) > 0 {
		return c.problems
	}

	if err := yaml.NodeToValue(d.root, v, yaml.Strict()); err != nil {
		if c.checkAliased(); len(c.problems) > 0 {
			return c.problems
		}
		return []Problem{d.at(d.root, "", plain(err))}
	}

	return nil
}

// At makes a problem at a field given as $.steps[2].when, or at the nearest
// parent that the file has.
func (d *Document) At(field, message string) Problem {
	if d.merged != nil {
		return d.merged.locate(strings.TrimPrefix(field, "$"), message)
	}

	path := field
	for d.root != nil {
		if n := d.find(path); n != nil {
			return d.at(n, strings.TrimPrefix(field, "$."), message)
		}

		cut := strings.LastIndexAny(path, ".[")
		if cut <= 0 {
			break
		}

		path = path[:cut]
	}

	return Problem{File: d.file, Field: strings.TrimPrefix(field, "$."), Message: message}
}

// Has says whether the file holds a field, given as $.steps[2].when.
func (d *Document) Has(field string) bool { return d.root != nil && d.find(field) != nil }

func (d *Document) find(path string) ast.Node {
	if path == "$" {
		return d.root
	}

	p, err := yaml.PathString(path)
	if err != nil {
		return nil
	}

	n, err := p.FilterNode(d.root)
	if err != nil {
		return nil
	}

	return n
}

func (d *Document) at(n ast.Node, field, message string) Problem {
	p := Problem{File: d.file, Field: field, Message: message}
	if m, ok := n.(*ast.MappingNode); ok && len(m.Values) > 0 {
		n = m.Values[0].Key
	}

	if m, ok := n.(*ast.MappingValueNode); ok {
		n = m.Key
	}

	if t := n.GetToken(); t != nil && t.Position != nil {
		p.Line = t.Position.Line
		p.Column = t.Position.Column
	}

	return p
}

// plain words a decoding error for a person who writes YAML, not Go.
func plain(err error) string {
	var t *yaml.TypeError
	if errors.As(err, &t) {
		return "wants " + kindWords(t.DstType)
	}

	var o *yaml.OverflowError
	if errors.As(err, &o) {
		return "the number is out of range"
	}

	var y yaml.Error
	if errors.As(err, &y) {
		return y.GetMessage()
	}

	return err.Error()
}

func kindWords(t reflect.Type) string {
	switch t.Kind() {
	case reflect.Bool:
		return "true or false"
	case reflect.String:
		return "a text"
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		if t.String() == "time.Duration" {
			return "a duration such as 30s, 5m, 2h or 7d"
		}
		return "a whole number"
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return "a whole number that is not negative"
	case reflect.Float32, reflect.Float64:
		return "a number"
	case reflect.Slice, reflect.Array:
		return "a list"
	case reflect.Map, reflect.Struct:
		return "a block of keys"
	default:
		return "another type of value"
	}
}
