package lint

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// ParseAll reads a file of any format: one Doc for a file of keys and values,
// one for each place with Kafka's settings in a YAML file (yaml_shapes.go knows
// the places). Docs with Skipped set hold nothing that is checked. The error is
// a *textfile.PropertiesError, [ErrEmpty], or says that the kind cannot be told.
func ParseAll(name string, data []byte, kind Kind) ([]*Doc, error) {
	if kind != "" && !slices.Contains(Kinds(), kind) {
		return nil, fmt.Errorf("the kind %q is not known", kind)
	}

	if isYAML(name, textfile.Decode(data)) {
		docs, err := parseYAML(name, data, kind, 0)
		if err != nil {
			return nil, err
		}
		return docs, refuseEmpty(docs)
	}

	d, err := Parse(name, data, kind)
	if err != nil {
		return nil, err
	}

	return []*Doc{d}, nil
}

// Bounds on the search of one document, beyond those of package strictyaml.
const (
	// maxYAMLNodes counts a node each time it is visited.
	maxYAMLNodes = 1_000_000
	maxYAMLDepth = 100
	// maxNested is how deep a file may stand in a file: application.yml in a
	// ConfigMap.
	maxNested = 2
)

// yamlStart is a line that only YAML has at the left margin; a .properties file
// may say "key: value", but hardly these.
var yamlStart = regexp.MustCompile(`(?m)^(?:---(?:\s|$)|(?:apiVersion|kind|metadata|spring|items|services|quarkus|mp):(?:\s|$)|\[?\{\s*(?:$|")|\[\s*$)`)

func isYAML(name string, data []byte) bool {
	switch strings.ToLower(path.Ext(strings.ReplaceAll(name, `\`, "/"))) {
	case ".yaml", ".yml", ".json":
		return true
	case ".properties", ".conf", ".cfg", ".config", ".ini":
		return false
	}

	start := data[:min(len(data), 64<<10)]
	return yamlStart.Match(start) || (nestedKey.Match(start) && !assignment.Match(start))
}

var (
	// nestedKey is a key with a block below it, assignment a line of a .properties file at the left margin.
	nestedKey  = regexp.MustCompile(`(?m)^ *[\w.-]+: *\n(?: *(?:#.*)?\n)*(?: +["']?[\w.-]+["']?:| *- )`)
	assignment = regexp.MustCompile(`(?m)^[\w.-]+ *=`)
	// colonKey is a key as YAML writes it. A .properties file may too, but not as a text inside YAML.
	colonKey = regexp.MustCompile(`\A(?:\s*#.*\n)*\s*(?:- )?["']?[\w.-]+["']?:\s`)
	// shellLine shows that a text is a script, whatever its key is called.
	shellLine = regexp.MustCompile(`(?m)^\s*(?:#!/|(?:cat|echo|export|exec|set|if|for|cd|curl) +[^=:\s])|<<-? *['"]?[A-Z]+['"]?(?:\s|$)`)
)

// yamlFile is a YAML text while it is read.
type yamlFile struct {
	name   string
	kind   Kind
	nested int
	lines  []string
	docs   []*Doc
	// spring are the settings of Spring documents that hold for every profile.
	spring []*setting
	// kafkas are the operators' Kafka resources, and pooled the brokers of their node pools.
	kafkas []kafkaResource
	pooled map[string]int
}

// mavenPlaceholder is a value such as @project.name@, which is no YAML until the build fills
// it in. It is read as $project.name$: a placeholder too, and of the same length.
var mavenPlaceholder = regexp.MustCompile(`([:-]\s+)@([A-Za-z_][\w.-]*)@`)

func parseYAML(name string, data []byte, kind Kind, nested int) ([]*Doc, error) {
	lines, err := textfile.SplitProperties(data)
	if err != nil {
		return nil, err
	}

	for i, line := range lines {
		lines[i] = mavenPlaceholder.ReplaceAllString(line, "$1$$$2$$")
	}

	dropEmptyBlocks(lines)
	parsed, err := parse(lines)
	if err != nil {
		return nil, err
	}

	f := &yamlFile{name: name, kind: kind, nested: nested, lines: lines, pooled: map[string]int{}}
	for _, d := range parsed.Docs {
		if d.Body == nil {
			continue
		}
		if err := f.document(d.Body); err != nil {
			return nil, err
		}
	}

	f.countOperatorBrokers()
	slices.SortStableFunc(f.docs, func(a, b *Doc) int { return cmp.Compare(a.Line, b.Line) })

	return f.docs, nil
}

var blockHeader = regexp.MustCompile(`: +[|>][+-]? *$`)

// dropEmptyBlocks takes the | off a key whose text is empty. The library (goccy/go-yaml 1.19)
// refuses a comment after one, and Helm values have many.
func dropEmptyBlocks(lines []string) {
	above := -1
	aboveIndent := 0
	for i, line := range lines {
		text := strings.TrimLeft(line, " ")
		if text == "" {
			continue
		}

		indent := len(line) - len(text)
		if above >= 0 && indent <= aboveIndent && text[0] == '#' {
			lines[above] = blockHeader.ReplaceAllString(lines[above], `: ""`)
		}

		above = i
		aboveIndent = indent
	}
}

// noSettings is why a document without anything of Kafka's is skipped.
const noSettings = "no Kafka settings in it"

// refuseEmpty is the error for a file without a single place that is read.
func refuseEmpty(docs []*Doc) error {
	var why []string
	for _, d := range docs {
		if d.Skipped == "" || d.connector || d.doubted {
			return nil
		}
		if len(why) < 3 && d.Skipped != noSettings {
			why = append(why, d.Part+": "+d.Skipped)
		}
	}

	message := "holds no Kafka settings that are read"
	if len(why) > 0 {
		message += " (" + strings.Join(why, "; ") + ")"
	}

	return &textfile.PropertiesError{Message: message + ". Read are spring.kafka.…, Quarkus, connectors, the environment of containers, config maps of Strimzi and Confluent for Kubernetes, and any map or text block with Kafka's keys, such as config: in Helm values or a ConfigMap's *.properties"}
}

// parse reads text that is checked already.
func parse(lines []string) (*ast.File, error) {
	file, p := strictyaml.Parse([]byte(strings.Join(lines, "\n")))
	if p == nil {
		return file, nil
	}

	out := &textfile.PropertiesError{Line: p.Line, Column: p.Column, Message: "cannot be read as YAML or JSON: " + p.Message}
	for _, l := range lines {
		if strings.Contains(l, "{{") {
			out.Message += ". A Helm chart's templates have to be rendered first: helm template CHART | kafka-oncall lint -"
			break
		}
	}

	return nil, out
}

// pair is a key of a mapping with its value.
type pair struct {
	key       string
	value     ast.Node
	line, col int
}

// tree reads the nodes of one document within bounds.
type tree struct {
	anchors map[string][]*ast.AnchorNode
	// lent are the anchors that a merge key (<<) takes over.
	lent map[*ast.AnchorNode]bool
	seen int
	err  error
}

func newTree(root ast.Node) *tree {
	t := &tree{anchors: map[string][]*ast.AnchorNode{}, lent: map[*ast.AnchorNode]bool{}}
	ast.Walk(&anchorWalk{t: t}, root)
	return t
}

// anchorWalk collects the anchors of a document.
type anchorWalk struct{ t *tree }

// Visit notes anchors and the merge keys that use them.
func (w *anchorWalk) Visit(n ast.Node) ast.Visitor {
	switch x := n.(type) {
	case *ast.AnchorNode:
		name := x.Name.GetToken().Value
		w.t.anchors[name] = append(w.t.anchors[name], x)
	case *ast.MappingValueNode:
		if _, merge := x.Key.(*ast.MergeKeyNode); merge {
			w.t.lend(x.Value)
		}
	}

	return w
}

// lend notes the anchors behind a merge key.
func (t *tree) lend(n ast.Node) {
	switch x := n.(type) {
	case *ast.SequenceNode:
		for _, v := range x.Values {
			t.lend(v)
		}
	case *ast.AliasNode:
		if x.Value == nil {
			return
		}
		if all := t.anchors[x.Value.GetToken().Value]; len(all) > 0 {
			t.lent[all[len(all)-1]] = true
		}
	}
}

// resolve follows anchors, aliases and tags to what they stand for; nil when it
// leads nowhere.
func (t *tree) resolve(n ast.Node) ast.Node {
	for range maxYAMLDepth {
		switch x := n.(type) {
		case *ast.AnchorNode:
			n = x.Value
		case *ast.TagNode:
			n = x.Value
		case *ast.AliasNode:
			n = t.anchor(x)
		default:
			return n
		}
	}

	return nil
}

// anchor is the last one of that name before the alias.
func (t *tree) anchor(a *ast.AliasNode) ast.Node {
	if a.Value == nil {
		return nil
	}

	all := t.anchors[a.Value.GetToken().Value]
	i, _ := slices.BinarySearchFunc(all, a.GetToken().Position.Offset, func(x *ast.AnchorNode, at int) int {
		return cmp.Compare(x.GetToken().Position.Offset, at)
	})

	if i == 0 {
		return nil
	}

	return all[i-1].Value
}

// pairs lists the keys of a mapping, merged ones (<<) last and only where the
// mapping does not have the key itself. nil for anything else.
func (t *tree) pairs(n ast.Node) []pair { return t.merged(n, 0) }

func (t *tree) merged(n ast.Node, depth int) []pair {
	var values []*ast.MappingValueNode
	switch x := t.resolve(n).(type) {
	case *ast.MappingNode:
		values = x.Values
	case *ast.MappingValueNode:
		values = []*ast.MappingValueNode{x}
	}

	if depth > maxYAMLDepth || t.spend(len(values)) {
		return nil
	}

	var own, from []pair
	have := map[string]bool{}
	for _, v := range values {
		if _, merge := v.Key.(*ast.MergeKeyNode); merge {
			from = append(from, t.merge(v.Value, depth+1)...)
			continue
		}

		p := pair{key: t.keyText(v.Key), value: v.Value}
		p.line, p.col = position(v.Key)
		own = append(own, p)
		have[p.key] = true
	}

	for _, p := range from {
		if !have[p.key] {
			own = append(own, p)
			have[p.key] = true
		}
	}

	return own
}

// merge reads what stands behind <<: one mapping or a list of them.
func (t *tree) merge(n ast.Node, depth int) []pair {
	list, ok := t.resolve(n).(*ast.SequenceNode)
	if !ok {
		return t.merged(n, depth)
	}

	var out []pair
	for _, v := range list.Values {
		out = append(out, t.merged(v, depth)...)
	}

	return out
}

// items lists a sequence.
func (t *tree) items(n ast.Node) []ast.Node {
	s, ok := t.resolve(n).(*ast.SequenceNode)
	if !ok || t.spend(len(s.Values)) {
		return nil
	}
	return s.Values
}

// spend counts nodes; true when there are too many.
func (t *tree) spend(n int) bool {
	if t.seen += n + 1; t.seen > maxYAMLNodes && t.err == nil {
		t.err = &textfile.PropertiesError{Message: fmt.Sprintf("unfolds to more than %d values, aliases followed: this is no configuration file", maxYAMLNodes)}
	}
	return t.err != nil
}

// get walks down by keys; nil when one is missing.
func (t *tree) get(n ast.Node, keys ...string) ast.Node {
	for _, k := range keys {
		var next ast.Node
		for _, p := range t.pairs(n) {
			if p.key == k {
				next = p.value
			}
		}

		if n = next; n == nil {
			return nil
		}
	}

	return t.resolve(n)
}

// text is a scalar by path, empty when there is none.
func (t *tree) text(n ast.Node, keys ...string) string {
	s, _ := t.scalar(t.get(n, keys...))
	return s
}

// scalar is the text of a value as a reader of YAML hands it on: 1_000 is 1000.
func (t *tree) scalar(n ast.Node) (string, bool) {
	switch x := t.resolve(n).(type) {
	case *ast.StringNode:
		return x.Value, true
	case *ast.LiteralNode:
		if x.Value == nil {
			return "", true
		}
		return x.Value.Value, true
	case *ast.IntegerNode:
		return fmt.Sprint(x.Value), true
	case *ast.FloatNode, *ast.BoolNode, *ast.InfinityNode, *ast.NanNode:
		return x.GetToken().Value, true
	case *ast.NullNode:
		return "", true
	default:
		return "", false
	}
}

// joinScalars is the text of a value, or of a list of them with commas between.
func (t *tree) joinScalars(n ast.Node) (string, bool) {
	var values []string
	for _, x := range t.items(n) {
		if v, ok := t.scalar(x); ok {
			values = append(values, v)
		}
	}

	if values == nil {
		return t.scalar(n)
	}

	return strings.Join(values, ","), true
}

func (t *tree) keyText(n ast.MapKeyNode) string {
	if k, ok := n.(*ast.MappingKeyNode); ok {
		s, _ := t.scalar(k.Value)
		return s
	}

	if s, ok := t.scalar(n); ok {
		return s
	}

	return ""
}

// position is where a node begins, counted from 1 in lines and characters.
func position(n ast.Node) (line, col int) {
	if tok := n.GetToken(); tok != nil && tok.Position != nil {
		return max(1, tok.Position.Line), max(1, tok.Position.Column)
	}
	return 1, 1
}
