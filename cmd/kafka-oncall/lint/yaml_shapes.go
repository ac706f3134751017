package lint

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// document reads one YAML document: a list of Kubernetes objects, a resource of
// an operator, Spring's application.yml, or anything with Kafka's keys in it.
func (f *yamlFile) document(root ast.Node) error {
	t := newTree(root)
	f.object(t, root, 0)
	if t.err != nil {
		return t.err
	}
	return nil
}

func (f *yamlFile) object(t *tree, n ast.Node, depth int) {
	kind := t.text(n, "kind")
	api := t.text(n, "apiVersion")
	if items := t.get(n, "items"); strings.HasSuffix(kind, "List") && items != nil && depth < maxYAMLDepth {
		for _, x := range t.items(items) {
			f.object(t, x, depth+1)
		}
		return
	}

	o := object{f: f, t: t, root: n, before: len(f.docs), read: map[[2]int]bool{}, containers: map[ast.Node]*Doc{}}
	o.line, _ = position(first(t, n))
	switch {
	case api != "" && kind != "":
		o.name = strings.TrimSpace(kind + " " + t.text(n, "metadata", "name"))
		o.resource(kind, api)
		o.noteBrokers(kind, api)
	default:
		o.name = fmt.Sprintf("document in line %d", o.line)
		o.readApplication()
		o.countChartBrokers()
		o.countComposeBrokers()
	}

	if len(f.docs) == o.before && t.err == nil {
		o.skip(o.name, noSettings)
	}
}

// first is where a mapping begins: its node points to the first colon.
func first(t *tree, n ast.Node) ast.Node {
	switch x := t.resolve(n).(type) {
	case *ast.MappingNode:
		if len(x.Values) > 0 {
			return x.Values[0].Key
		}
	case *ast.MappingValueNode:
		return x.Key
	}

	return n
}

// object is one document or list item while it is read.
type object struct {
	f    *yamlFile
	t    *tree
	root ast.Node
	// name is "Kafka orders" or "document in line 1".
	name    string
	line    int
	before  int
	version Version
	// read holds line and column of the keys that a framework reads.
	read map[[2]int]bool
	// containers are the environments that were read, by their container.
	containers map[ast.Node]*Doc
}

// place is where a resource of an operator has settings.
type place struct {
	path string
	kind Kind
	// connector says that only settings of its clients are Kafka's.
	connector bool
}

// places of the resources of Strimzi (API reference, v1beta2 and v1) and, as
// lists of key=value, Confluent for Kubernetes.
var places = map[string][]place{
	"Kafka":             {{"spec.kafka.config", Broker, false}, {"spec.configOverrides.server", Broker, false}},
	"KafkaConnect":      {{"spec.config", Connect, false}},
	"Connect":           {{"spec.configOverrides.server", Connect, false}},
	"KafkaConnector":    {{"spec.config", Connect, true}},
	"KafkaMirrorMaker":  {{"spec.consumer.config", Java, false}, {"spec.producer.config", Java, false}},
	"KafkaBridge":       {{"spec.consumer.config", Java, false}, {"spec.producer.config", Java, false}},
	"KafkaMirrorMaker2": {{"spec.clusters[].config", Connect, false}, {"spec.target.config", Connect, false}, {"spec.mirrors[].source.config", Connect, false}, {"spec.mirrors[].sourceConnector.config", Connect, true}, {"spec.mirrors[].checkpointConnector.config", Connect, true}, {"spec.mirrors[].heartbeatConnector.config", Connect, true}},
}

func (o *object) resource(kind, api string) {
	operator := strings.Contains(api, "strimzi.io/") || strings.Contains(api, "confluent.io/")
	ps, ok := places[kind]
	switch {
	case operator && ok:
		for _, key := range [][]string{{"spec", "kafka", "version"}, {"spec", "version"}} {
			if v, err := ParseVersion(o.t.text(o.root, key...)); err == nil {
				o.version = v
			}
		}

		var paths []string
		for _, p := range ps {
			o.at(p, o.root, "", strings.Split(p.path, "."))
			paths = append(paths, p.path)
		}

		if len(o.f.docs) == o.before {
			o.skip(o.name, "nothing in "+strings.Join(paths, ", "))
		}
	case operator:
		o.skip(o.name, "a "+kind+" has no settings of clients or brokers")
	case kind == "Secret" && o.t.get(o.root, "data") != nil:
		o.skip(o.name, "what a Secret holds is encoded, and not read")
		o.search(o.t.get(o.root, "stringData"), "stringData", 0)
	default:
		o.search(o.root, "", 0)
	}
}

// at walks to a place; [] goes through a list.
func (o *object) at(p place, n ast.Node, label string, keys []string) {
	if len(keys) == 0 {
		o.config(p, n, label)
		return
	}

	key, list := strings.CutSuffix(keys[0], "[]")
	next := o.t.get(n, key)
	if next == nil {
		return
	}

	label = join(label, key)
	if !list {
		o.at(p, next, label, keys[1:])
		return
	}

	for i, x := range o.t.items(next) {
		o.at(p, x, fmt.Sprintf("%s[%d]", label, i), keys[1:])
	}
}

func join(a, b string) string { return strings.TrimPrefix(a+"."+b, ".") }

// config reads a map of settings, or a list of key=value lines.
func (o *object) config(p place, n ast.Node, label string) {
	entries := append(o.flat(n, "", 0), o.readList(n)...)
	if p.connector {
		o.add(label, newConnector(cmp.Or(o.t.text(o.root, "spec", "class"), o.t.text(o.root, "kind")), entries))
		return
	}

	d := newDoc(p.kind, entries)
	d.markWrongSide(strings.TrimSuffix(strings.TrimPrefix(p.path, "spec."), ".config"))
	o.add(label, d)
}

// flat turns nested maps into dotted keys, as Spring does; a key in brackets
// goes on without a dot.
func (o *object) flat(n ast.Node, prefix string, depth int) []textfile.Property {
	if depth > maxYAMLDepth {
		return nil
	}

	var out []textfile.Property
	for _, p := range o.t.pairs(n) {
		key := join(prefix, p.key)
		if prefix != "" && strings.HasPrefix(p.key, "[") {
			key = prefix + p.key
		}

		v, scalar := o.t.joinScalars(p.value)
		if !scalar {
			out = append(out, o.flat(p.value, key, depth+1)...)
			continue
		}

		line := p.line
		col := p.col
		if p.value != nil {
			line, col = position(p.value)
		}

		out = append(out, textfile.Property{Key: key, Value: v, Line: p.line, Column: p.col, ValueLine: line, ValueColumn: col})
	}

	return out
}

// add takes what a place holds as a part of the file.
func (o *object) add(label string, d *Doc) {
	if len(d.settings) == 0 {
		return
	}

	d.Name = o.f.name
	d.Part = strings.TrimSpace(o.name + " " + label)
	d.Line = d.settings[0].Line
	d.yaml = true
	d.version = cmp.Or(d.version, o.version)
	o.t.err = cmp.Or(o.t.err, d.checkSize())
	o.f.docs = append(o.f.docs, d)
}

func (o *object) skip(part, why string) {
	o.f.docs = append(o.f.docs, &Doc{Name: o.f.name, Part: part, Line: o.line, Skipped: why, yaml: true})
}

// readApplication reads a document that is no Kubernetes object: what a framework takes of
// it, and any other map of Kafka's keys.
func (o *object) readApplication() {
	entries := o.flat(o.root, "", 0)
	kind := detectFramework(entries)
	if kind == "" {
		if o.search(o.root, "", 0); len(o.f.docs) == o.before && hasPrefixedKeys(entries) {
			o.add("", newDoc(Application, entries))
		}
		return
	}

	d := newDoc(kind, entries)
	profile := ""
	for _, s := range d.settings {
		if !s.foreign || springKafkaKey.MatchString(s.Key) {
			o.read[s.position()] = true
		}
		if isSpringProfile(s.Key) {
			profile = s.Value
		}
	}

	o.search(o.root, "", 0)
	elsewhere := map[[2]int]bool{}
	for _, other := range o.f.docs[o.before:] {
		for _, s := range other.settings {
			elsewhere[s.position()] = true
		}
	}

	d.settings = slices.DeleteFunc(d.settings, func(s *setting) bool {
		return !o.read[s.position()] && (!s.unchecked || elsewhere[s.position()])
	})
	label := ""

	if kind == Spring {
		d.settings = append(d.settings, o.findRepeatedMaps(o.root, "", 0)...)
		label = o.f.inheritSpring(d, profile)
	}

	o.add(label, d)
}

// findRepeatedMaps finds a block that was pasted below one of the same name. Its dotted keys
// look right, but Spring Boot doesn't start.
func (o *object) findRepeatedMaps(n ast.Node, prefix string, depth int) (found []*setting) {
	if depth > maxYAMLDepth {
		return nil
	}

	firstLine := map[string]int{}
	for _, p := range o.t.pairs(n) {
		if o.t.pairs(p.value) == nil {
			continue
		}

		key := join(prefix, p.key)
		if line, repeated := firstLine[key]; repeated {
			found = append(found, &setting{Property: textfile.Property{Key: key, Line: p.line, Column: p.col}, name: key, ignored: &note{
				check: "duplicate-key", message: fmt.Sprintf("is used twice, first in line %d; Spring Boot refuses the file", line), fix: "merge the two blocks",
			}})
		} else {
			firstLine[key] = p.line
		}

		found = append(found, o.findRepeatedMaps(p.value, key, depth+1)...)
	}

	return found
}

// inheritSpring puts a document on those that hold for every profile, and names it.
func (f *yamlFile) inheritSpring(d *Doc, profile string) (label string) {
	own := d.settings
	type slot struct {
		client, scope, name string
		rank                int
	}

	taken := map[slot]bool{}
	for _, s := range own {
		taken[slot{s.client, s.scope, s.name, s.rank}] = true
	}

	for _, s := range f.spring {
		if !taken[slot{s.client, s.scope, s.name, s.rank}] {
			c := *s
			c.inherited = true
			d.settings = append(d.settings, &c)
		}
	}

	if profile != "" {
		return "spring.kafka, profile " + profile
	}

	f.spring = append(f.spring, own...)
	return "spring.kafka"
}

func (s *setting) position() [2]int { return [2]int{s.Line, s.Column} }

// search finds settings wherever they stand: maps with Kafka's keys and texts
// with lines of key=value.
func (o *object) search(n ast.Node, label string, depth int) {
	if n == nil || depth > maxYAMLDepth || o.t.err != nil {
		return
	}

	if class := o.t.text(n, "connector.class"); class != "" {
		o.add(label, newConnector(class, o.flat(n, "", 0)))
		return
	}

	var found []textfile.Property
	sure := false
	for _, p := range o.t.pairs(n) {
		at := join(label, p.key)
		switch p.key {
		case "environment", "env", "extraEnvVars":
			o.readContainer(n, p, at)
		case "env_file", "envFrom":
			o.skip(o.name+" "+at, "variables from elsewhere are not read")
		case "command", "entrypoint", "args":
			if script, _ := o.t.joinScalars(p.value); strings.Contains(script, "--override") || settingsText(script) {
				o.skip(o.name+" "+at, inScript)
			}
			if o.t.pairs(p.value) == nil {
				continue
			}
		}

		s, scalar := o.t.scalar(p.value)
		switch {
		case o.read[[2]int{p.line, p.col}]:
		case !scalar:
			o.search(p.value, at, depth+1)
		case strings.Contains(s, "\n"):
			o.block(p, at, s)
		case s == "": // in Helm values, null takes a key away
		case (strings.Contains(p.key, ".") && !strings.HasPrefix(p.key, "spring.")) || settingWord(p.key):
			line, col := position(p.value)
			found = append(found, textfile.Property{Key: p.key, Value: s, Line: p.line, Column: p.col, ValueLine: line, ValueColumn: col})
			sure = sure || (strings.Contains(p.key, ".") && knownAnywhere(p.key))
		}
	}

	block, anchored := n.(*ast.AnchorNode)
	switch {
	case !sure:
	case anchored && o.t.lent[block] && !namesClient(found):
		o.skip(o.name+" "+label, "a block for others: it is checked where they take it over")
	default:
		o.addMap(label, found)
	}

	for i, x := range o.t.items(n) {
		o.search(x, fmt.Sprintf("%s[%d]", label, i), depth+1)
	}
}

// addMap takes a map of Kafka's keys whose place doesn't say what reads it.
func (o *object) addMap(label string, entries []textfile.Property) {
	var d *Doc
	switch kind, err := tellEntries(entries); {
	case o.f.kind != "":
		d = newDoc(o.f.kind, entries)
	case err != nil:
		o.skip(o.name+" "+label, err.Error())
		return
	default:
		d = newGuessedDoc(kind, entries, o.name+" "+label+"/")
	}

	d.stated = o.f.kind != ""
	d.partial = true
	o.add(label, d)
}

// namesClient says that settings are a client's of their own: they say who it is, or
// where it connects to.
func namesClient(in []textfile.Property) bool {
	return slices.ContainsFunc(in, func(e textfile.Property) bool {
		switch e.Key {
		case "group.id", "client.id", "application.id", "bootstrap.servers":
			return true
		default:
			return false
		}
	})
}

// settingWord is a key of Kafka without a dot that stands among dotted ones.
func settingWord(key string) bool { return key == "acks" || key == "retries" }

func knownAnywhere(key string) bool {
	for _, k := range []Kind{Java, Streams, Connect, Librdkafka, Broker} {
		name := newSetting(k, textfile.Property{Key: key}).name
		if known(k.roles(), name) || name == inventedKey {
			return true
		}
	}
	return false
}

const inScript = "settings in a command or script are not read"

// block reads a text of several lines: a file in a ConfigMap, or extra lines in
// Helm values.
func (o *object) block(p pair, label, s string) {
	ext := strings.ToLower(path.Ext(p.key))
	inner := o.lines(p.value, s)
	named := ext == ".properties" || ext == ".conf" || ext == ".cfg" || ext == ".config"

	switch {
	case ext == ".sh", !named && !isYAML(p.key, []byte(s)) && shellLine.MatchString(s):
		if settingsText(s) {
			o.skip(o.name+" "+label, inScript)
		}
	case isYAML(p.key, []byte(s)), !named && colonKey.MatchString(s) && !assignment.MatchString(s):
		if o.f.nested >= maxNested {
			o.skip(o.name+" "+label, "a file in a file in a file is not read")
			return
		}

		docs, err := parseYAML(o.f.name, []byte(s), o.f.kind, o.f.nested+1)

		// A dashboard or another program's file is no more worth a word than any other value.
		if err != nil && (strings.Contains(strings.ToLower(s), "kafka") || settingsText(s)) {
			o.skip(o.name+" "+label, problem(err))
		}

		docs = slices.DeleteFunc(docs, func(d *Doc) bool { return d.Skipped == noSettings })
		for _, d := range docs {
			d.Part = o.name + " " + label + ", " + d.Part
			inner.move(d)
		}

		o.f.docs = append(o.f.docs, docs...)
	case named || settingsText(s):
		d, err := Parse(label, []byte(s), o.f.kind)
		var at *textfile.PropertiesError
		switch {
		case errors.As(err, &at):
			line, col := inner.at(at.Line, at.Column)
			o.t.err = &textfile.PropertiesError{Line: line, Column: col, Message: label + ": " + at.Message}
			return
		case err != nil:
			o.skip(o.name+" "+label, err.Error())
			return
		}

		d.Name = o.f.name
		d.Part = o.name + " " + label
		d.Line = p.line
		d.yaml = false
		d.version = o.version
		d.partial = !named
		inner.move(d)
		o.f.docs = append(o.f.docs, d)
	}
}

func problem(err error) string {
	var at *textfile.PropertiesError
	if errors.As(err, &at) {
		return at.Message
	}
	return err.Error()
}

// settingsText says that a text has lines with Kafka's keys.
func settingsText(s string) bool {
	entries, err := textfile.ParseJavaProperties([]byte(s))
	if err != nil {
		return false
	}
	return detectFramework(entries) != "" || slices.ContainsFunc(entries, func(e textfile.Property) bool {
		return strings.Contains(e.Key, ".") && knownAnywhere(e.Key)
	})
}

// inset says where the lines of a text inside the file stand in the file.
type inset struct {
	line, col int
	// indent of each line; nil where the text is written with escapes, and all
	// of it stands in one place.
	indent []int
}

func (o *object) lines(n ast.Node, s string) inset {
	n = o.t.resolve(n)
	in := inset{}
	in.line, in.col = position(n)
	x, ok := n.(*ast.LiteralNode)
	if !ok || x.Start == nil || !strings.HasPrefix(x.Start.Value, "|") {
		return in
	}

	for i, l := range strings.Split(strings.TrimSuffix(s, "\n"), "\n") {
		if in.line+i >= len(o.f.lines) {
			return inset{line: in.line, col: in.col}
		}

		raw := strings.TrimRight(o.f.lines[in.line+i], " ")
		l = strings.TrimRight(l, " ")
		if !strings.HasSuffix(raw, l) {
			return inset{line: in.line, col: in.col}
		}

		in.indent = append(in.indent, utf8.RuneCountInString(raw)-utf8.RuneCountInString(l))
	}

	return in
}

// at is the place of a line and column of the text in the file.
func (in inset) at(line, col int) (int, int) {
	if line < 1 || line > len(in.indent) {
		return in.line, in.col
	}
	return in.line + line, in.indent[line-1] + col
}

// move shifts a Doc that was read from the text to its place in the file.
func (in inset) move(d *Doc) {
	if d.Line > 0 && d.yaml {
		d.Line, _ = in.at(d.Line, 1)
	}
	for _, s := range d.settings {
		s.Line, s.Column = in.at(s.Line, s.Column)
		s.ValueLine, s.ValueColumn = in.at(s.ValueLine, s.ValueColumn)
	}
}
