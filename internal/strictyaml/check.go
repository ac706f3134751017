package strictyaml

import (
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxProblems bounds what one file reports.
const maxProblems = 50

type checker struct {
	doc *Document
	// lines are the file's, which still have their comments.
	lines    []string
	problems []Problem
	aliases  []aliasUse
}

// aliasUse is an alias with the field that it fills.
type aliasUse struct {
	node *ast.AliasNode
	t    reflect.Type
	path string
}

func (c *checker) add(p Problem) {
	if len(c.problems) == maxProblems-1 {
		p.Message += fmt.Sprintf("; only %d problems are listed, so there may be more", maxProblems)
	}

	if len(c.problems) < maxProblems {
		c.problems = append(c.problems, p)
	}
}

// check walks a node beside the type it will fill.
func (c *checker) check(n ast.Node, t reflect.Type, path string) {
	if a, ok := n.(*ast.AnchorNode); ok {
		n = a.Value
	}

	switch x := n.(type) {
	case *ast.AliasNode:
		c.aliases = append(c.aliases, aliasUse{x, t, path})
		return // the anchor is checked where it stands
	case *ast.NullNode:
		c.checkChannelName(x, path)
		return // null keeps the default
	}

	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}

	switch {
	case isLeaf(t):
		c.leaf(n, t, path)
	case t.Kind() == reflect.Struct:
		c.checkStruct(n, t, path)
	case t.Kind() == reflect.Map:
		for _, e := range c.entries(n, t, path) {
			c.check(e.Value, t.Elem(), join(path, keyText(e)))
		}
	case t.Kind() == reflect.Slice:
		c.checkList(n, t, path)
	default:
		c.leaf(n, t, path)
	}
}

// checkAliased finds the aliases whose anchor doesn't fit their field. The library's error has no place for them.
func (c *checker) checkAliased() {
	anchors := map[string]ast.Node{}
	for _, n := range ast.Filter(ast.AnchorType, c.doc.root) {
		if a, ok := n.(*ast.AnchorNode); ok {
			anchors[a.Name.GetToken().Value] = a
		}
	}

	for _, use := range c.aliases {
		name := use.node.Value.GetToken().Value
		trial := checker{doc: c.doc}
		if anchors[name] == nil {
			continue
		}

		if trial.check(anchors[name], use.t, use.path); len(trial.problems) > 0 {
			p := trial.problems[0]
			c.add(c.doc.at(use.node, p.Field, fmt.Sprintf("*%s brings line %d here: %s", name, p.Line, p.Message)))
		}
	}
}

func (c *checker) checkStruct(n ast.Node, t reflect.Type, path string) {
	fields := fieldsOf(t)
	for _, e := range c.entries(n, t, path) {
		key := keyText(e)
		field, ok := fields[key]
		if !ok {
			c.add(c.doc.at(e.Key, join(path, key), unknownKey(key, fields)))
			continue
		}

		c.check(e.Value, field.Type, join(path, key))
	}
}

func (c *checker) checkList(n ast.Node, t reflect.Type, path string) {
	s, ok := n.(*ast.SequenceNode)
	if !ok {
		c.add(c.doc.at(n, path, "wants a list"))
		return
	}

	for i, v := range s.Values {
		c.check(v, t.Elem(), fmt.Sprintf("%s[%d]", path, i))
	}
}

// entries returns the entries of a mapping and reports doubled keys.
func (c *checker) entries(n ast.Node, t reflect.Type, path string) []*ast.MappingValueNode {
	var all []*ast.MappingValueNode
	switch m := n.(type) {
	case *ast.MappingNode:
		all = m.Values
	case *ast.MappingValueNode:
		all = []*ast.MappingValueNode{m}
	default:
		c.add(c.doc.at(n, path, "wants "+kindWords(t)))
		return nil
	}

	seen := map[string]bool{}
	for _, e := range all {
		if k := keyText(e); seen[k] {
			c.add(c.doc.at(e.Key, join(path, k), "the key appears twice"))
		} else {
			seen[k] = true
		}
	}

	return all
}

// leaf decodes one value by itself, so that its error has a place.
func (c *checker) leaf(n ast.Node, t reflect.Type, path string) {
	if t == reflect.TypeFor[time.Duration]() {
		expandDays(n)
	}

	err := yaml.NodeToValue(n, reflect.New(t).Interface(), yaml.Strict())
	switch {
	case err == nil:
	case (t.Kind() == reflect.String && n.Type() == ast.MappingType) || (t.Kind() == reflect.String && n.Type() == ast.MappingValueType):
		c.add(c.doc.at(n, path, "wants a text: put it in quotes")) // host:port is a key with a value
	case t.Kind() == reflect.String && n.Type() == ast.SequenceType:
		c.add(c.doc.at(n, path, "wants a text, not a list: write one value, in quotes if it begins with ["))
	case t == reflect.TypeFor[time.Duration]():
		c.add(c.doc.at(n, path, "wants "+kindWords(t)))
	default:
		c.add(c.doc.at(n, path, plain(err)))
	}
}

var (
	bytesUnmarshaler = reflect.TypeFor[yaml.BytesUnmarshaler]()
	ifaceUnmarshaler = reflect.TypeFor[yaml.InterfaceUnmarshaler]()
	textUnmarshaler  = reflect.TypeFor[encoding.TextUnmarshaler]()
)

// isLeaf tells types that decode themselves.
func isLeaf(t reflect.Type) bool {
	isTime := t == reflect.TypeFor[time.Duration]() || t == reflect.TypeFor[time.Time]()
	if isTime || t.Kind() == reflect.Interface {
		return true
	}

	pointer := reflect.PointerTo(t)
	return pointer.Implements(bytesUnmarshaler) || pointer.Implements(ifaceUnmarshaler) || pointer.Implements(textUnmarshaler)
}

// knownFields has the results of fieldsOf, by type.
var knownFields sync.Map

// fieldsOf lists the fields of a struct by their keys; inlined structs count
// as their parent's. The caller must not change the result.
func fieldsOf(t reflect.Type) map[string]reflect.StructField {
	if known, isKnown := knownFields.Load(t); isKnown {
		return known.(map[string]reflect.StructField)
	}

	out := map[string]reflect.StructField{}
	for f := range t.Fields() {
		name, opts, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		switch {
		case !f.IsExported() || name == "-":
		case strings.Contains(opts, "inline"):
			ft := f.Type
			for ft.Kind() == reflect.Pointer {
				ft = ft.Elem()
			}

			for key, inlined := range fieldsOf(ft) {
				inlined.Index = slices.Concat(f.Index, inlined.Index)
				out[key] = inlined
			}
		case name == "":
			out[strings.ToLower(f.Name)] = f
		default:
			out[name] = f
		}
	}

	knownFields.Store(t, out)
	return out
}

func unknownKey(key string, fields map[string]reflect.StructField) string {
	names := make([]string, 0, len(fields))
	for k := range fields {
		names = append(names, k)
	}

	sort.Strings(names)
	if near := say.DidYouMean(key, names); near != "" {
		return "unknown key" + near
	}

	return "unknown key; known here: " + strings.Join(names, ", ")
}

func keyText(e *ast.MappingValueNode) string {
	if s, ok := e.Key.(*ast.StringNode); ok {
		return s.Value
	}
	return e.Key.String()
}

func join(path, key string) string {
	if path == "" {
		return key
	}
	return path + "." + key
}

// Fields lists every key that a document for t may hold, as paths; lists show
// as []. Types that decode themselves end a path.
func Fields(t reflect.Type) []string {
	var out []string
	collectFields(t, "", &out)
	sort.Strings(out)
	return out
}

func collectFields(t reflect.Type, path string, out *[]string) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}

	switch {
	case !isLeaf(t) && t.Kind() == reflect.Struct:
		for name, field := range fieldsOf(t) {
			collectFields(field.Type, join(path, name), out)
		}
	case !isLeaf(t) && t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Struct:
		collectFields(t.Elem(), path+"[]", out)
	default:
		*out = append(*out, path)
	}
}
