package strictyaml

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml"
)

// Node is a value of a document, with its aliases followed. It remembers where it was written, so that a document
// which is merged from several files reports each problem in the right one. A nil Node reads as an empty one.
type Node struct {
	// Key is its name in a map.
	Key string
	// Children are the entries of a map, or the items of a list.
	Children []*Node

	kind   nodeKind
	scalar any

	doc  *Document
	path string
	// heir is the place that takes the blame for it; see [Node.PassTo].
	heir *Node
}

type nodeKind int

const (
	scalarNode nodeKind = iota
	mapNode
	listNode
)

// Tree returns the values of a document that has been checked. The caller may change them.
func (d *Document) Tree() (*Node, []Problem) {
	if d.merged != nil {
		return d.merged.Clone(), nil
	}

	var value any
	if err := yaml.NodeToValue(d.root, &value, yaml.UseOrderedMap()); err != nil {
		return nil, []Problem{d.at(d.root, "", plain(err))}
	}

	return d.newNode("", "$", value), nil
}

func (d *Document) newNode(key, path string, value any) *Node {
	node := &Node{Key: key, doc: d, path: path}

	switch value := value.(type) {
	case yaml.MapSlice:
		node.kind = mapNode
		for _, entry := range value {
			name := fmt.Sprint(entry.Key)
			node.Children = append(node.Children, d.newNode(name, path+"."+name, entry.Value))
		}
	case []any:
		node.kind = listNode
		for i, item := range value {
			node.Children = append(node.Children, d.newNode("", fmt.Sprintf("%s[%d]", path, i), item))
		}
	default:
		node.scalar = value
	}

	return node
}

// Clone returns a deep copy.
func (n *Node) Clone() *Node {
	clone := *n
	clone.Children = make([]*Node, len(n.Children))
	for i, child := range n.Children {
		clone.Children[i] = child.Clone()
	}

	return &clone
}

// Get returns the entry of a map, or nil.
func (n *Node) Get(key string) *Node {
	for _, child := range n.Items() {
		if child.Key == key {
			return child
		}
	}

	return nil
}

// Items returns its children.
func (n *Node) Items() []*Node {
	if n == nil {
		return nil
	}
	return n.Children
}

// IsMap reports whether it is a block of keys.
func (n *Node) IsMap() bool { return n != nil && n.kind == mapNode }

// IsNull reports whether it is missing, or has no value.
func (n *Node) IsNull() bool { return n == nil || (n.kind == scalarNode && n.scalar == nil) }

// Text returns a single value as text. It is empty for a map or a list.
func (n *Node) Text() string {
	if n == nil || n.scalar == nil {
		return ""
	}
	return fmt.Sprint(n.scalar)
}

// Set puts a copy of an entry into a map, in the place of the one with its key. An entry without a value removes that.
func (n *Node) Set(entry *Node) {
	switch old := n.Get(entry.Key); {
	case entry.IsNull():
		n.Delete(entry.Key)
	case old != nil:
		*old = *entry.Clone()
	default:
		n.Children = append(n.Children, entry.Clone())
	}
}

// Delete removes entries of a map.
func (n *Node) Delete(keys ...string) {
	if n != nil {
		n.Children = slices.DeleteFunc(n.Children, func(child *Node) bool { return slices.Contains(keys, child.Key) })
	}
}

// EnsureList returns the list under a key of a map, and adds an empty one if there is none.
func (n *Node) EnsureList(key string) *Node {
	if n.Get(key).IsNull() {
		n.Set(&Node{Key: key, kind: listNode, doc: n.doc, path: n.path + "." + key, heir: n.heir})
	}
	return n.Get(key)
}

// PassTo makes another place report the problems of these values. It is for a file that its reader can't edit.
func (n *Node) PassTo(heir *Node) {
	n.heir = heir
	for _, child := range n.Children {
		child.PassTo(heir)
	}
}

// PassOn moves the blame for those values that have been passed already.
func (n *Node) PassOn(heir *Node) {
	if n.heir != nil {
		n.heir = heir
	}

	for _, child := range n.Children {
		child.PassOn(heir)
	}
}

// Problem returns a problem at the place where the value was written.
func (n *Node) Problem(format string, args ...any) Problem {
	return n.locate("", fmt.Sprintf(format, args...))
}

// locate returns a problem at a field below the node, given as .steps[2].when.
func (n *Node) locate(field, message string) Problem {
	for i, child := range n.Children {
		name := "." + child.Key
		if n.kind == listNode {
			name = "[" + strconv.Itoa(i) + "]"
		}

		rest, found := strings.CutPrefix(field, name)
		if found && strings.IndexAny(rest+".", ".[") == 0 {
			return child.locate(rest, message)
		}
	}

	problem := n.doc.At(n.path+field, message)
	if n.heir != nil {
		return n.heir.Problem("your changes break the inherited %s: %s", problem.Field, message)
	}

	return problem
}

// Document returns the values as a document whose problems name the places that the values came from.
func (n *Node) Document() *Document { return &Document{file: n.doc.file, merged: n} }

// Marshal returns the values as YAML.
func (n *Node) Marshal() []byte {
	text, _ := yaml.MarshalWithOptions(n.toValue(), yaml.IndentSequence(true), yaml.UseLiteralStyleIfMultiline(true))

	// The library's block style changes some texts, such as those with a tab or a leading space.
	if doc, problems := Open(n.doc.file, text); len(problems) > 0 || !doc.holds(n) {
		return n.marshalFlow()
	}

	return text
}

// marshalFlow returns the values as JSON, which is YAML too.
func (n *Node) marshalFlow() []byte {
	text, _ := yaml.MarshalWithOptions(n.toValue(), yaml.JSON()) // the library has made these values itself
	return text
}

// decode fills a value of any type. Writing a whole tree as text for the library to parse takes a hundred times as
// long, so the library gets only what isn't a plain text, list or block of keys.
func (n *Node) decode(into reflect.Value) (problems []Problem) {
	t := into.Type()
	text, isText := n.scalar.(string)

	switch {
	case n.IsNull():
	case t.Kind() == reflect.Pointer:
		into.Set(reflect.New(t.Elem()))
		return n.decode(into.Elem())
	case isLeaf(t):
		return n.decodeAsText(into)
	case t.Kind() == reflect.String && isText:
		into.SetString(text)
	case t.Kind() == reflect.Slice && n.kind == listNode:
		into.Set(reflect.MakeSlice(t, len(n.Children), len(n.Children)))
		for i, item := range n.Children {
			problems = append(problems, item.decode(into.Index(i))...)
		}
	case t.Kind() == reflect.Map && t.Key().Kind() == reflect.String && n.IsMap():
		into.Set(reflect.MakeMap(t))
		for _, entry := range n.Children {
			value := reflect.New(t.Elem()).Elem()
			problems = append(problems, entry.decode(value)...)
			into.SetMapIndex(reflect.ValueOf(entry.Key).Convert(t.Key()), value)
		}
	case t.Kind() == reflect.Struct && n.IsMap():
		return n.decodeFields(into)
	default:
		return n.decodeAsText(into)
	}

	return problems
}

func (n *Node) decodeFields(into reflect.Value) (problems []Problem) {
	fields := fieldsOf(into.Type())

	for _, entry := range n.Children {
		if field, exists := fields[entry.Key]; exists {
			problems = append(problems, entry.decode(into.FieldByIndex(field.Index))...)
		} else {
			problems = append(problems, entry.Problem("%s", unknownKey(entry.Key, fields)))
		}
	}

	return problems
}

func (n *Node) decodeAsText(into reflect.Value) []Problem {
	_, problems := Decode(n.doc.file, n.marshalFlow(), into.Addr().Interface())
	for i, problem := range problems {
		problems[i] = n.Problem("%s", problem.Message)
	}

	return problems
}

func (d *Document) holds(values *Node) bool {
	read, problems := d.Tree()
	return len(problems) == 0 && reflect.DeepEqual(read.toValue(), values.toValue())
}

func (n *Node) toValue() any {
	switch n.kind {
	case mapNode:
		entries := yaml.MapSlice{}
		for _, child := range n.Children {
			entries = append(entries, yaml.MapItem{Key: child.Key, Value: child.toValue()})
		}

		return entries
	case listNode:
		items := []any{}
		for _, child := range n.Children {
			items = append(items, child.toValue())
		}

		return items
	default:
		return n.scalar
	}
}
