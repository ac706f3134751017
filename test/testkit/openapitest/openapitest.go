// Package openapitest holds answers of the API against docs/openapi.yaml, in both
// directions: what is answered has to be documented, and what is documented has to be
// answered by somebody.
package openapitest

import (
	"bytes"
	"fmt"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/goccy/go-yaml"
	"github.com/santhosh-tekuri/jsonschema/v6"
)

const (
	file    = "openapi.yaml"
	schemas = "/components/schemas/"
)

// Document is the API as it is documented, with what was seen of it.
type Document struct {
	mu       sync.Mutex
	root     map[string]any
	compiler *jsonschema.Compiler
	compiled map[string]*jsonschema.Schema
	seen     map[string]bool
}

// Read takes the document in.
func Read(path string) (*Document, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	raw, err := yaml.YAMLToJSON(text)
	if err != nil {
		return nil, err
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(raw))
	if err != nil {
		return nil, err
	}
	d := &Document{root: value.(map[string]any), compiler: jsonschema.NewCompiler(), compiled: map[string]*jsonschema.Schema{}, seen: map[string]bool{}}
	d.compiler.AssertFormat()
	return d, d.compiler.AddResource(file, value)
}

// Answer checks one answer to a method and a documented path such as /things/{id}.
func (d *Document) Answer(method, path string, w *httptest.ResponseRecorder) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	at := "/paths/" + escape(path) + "/" + strings.ToLower(method) + "/responses/" + strconv.Itoa(w.Code)
	response, at := d.follow(at)
	if response == nil {
		return fmt.Errorf("%s %s answered %d, which isn't documented: %s", method, path, w.Code, w.Body)
	}
	d.seen[method+" "+path+" "+strconv.Itoa(w.Code)] = true
	headers, _ := response["headers"].(map[string]any)
	for name := range headers {
		if w.Header().Get(name) == "" {
			return fmt.Errorf("%s %s, %d: the header %s is missing", method, path, w.Code, name)
		}
	}
	if got := w.Header().Get("Content-Type"); got != "application/json" {
		return fmt.Errorf("%s %s, %d: the content is %s", method, path, w.Code, got)
	}
	return d.check(at+"/content/application~1json/schema", w.Body.Bytes())
}

// Value checks a value against a documented schema.
func (d *Document) Value(schema string, value []byte) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.check(schemas+schema, value)
}

func (d *Document) check(at string, raw []byte) error {
	if d.compiled[at] == nil {
		s, err := d.compiler.Compile(file + "#" + at)
		if err != nil {
			return err
		}
		d.compiled[at] = s
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(raw))
	if err == nil {
		err = d.compiled[at].Validate(value)
	}
	if err != nil {
		return fmt.Errorf("%w in %.300s", err, raw)
	}
	d.mark(at, value)
	return nil
}

// mark remembers which documented keys a value has.
func (d *Document) mark(at string, value any) {
	schema, _ := d.node(at)
	if to, ok := schema["$ref"].(string); ok {
		d.mark(strings.TrimPrefix(to, "#"), value)
	}
	choices, _ := schema["anyOf"].([]any)
	for i := range choices {
		d.mark(at+"/anyOf/"+strconv.Itoa(i), value)
	}
	switch x := value.(type) {
	case map[string]any:
		keys, _ := schema["properties"].(map[string]any)
		for k, v := range x {
			if keys[k] != nil {
				d.seen[at+"/properties/"+k] = true
				d.mark(at+"/properties/"+k, v)
			}
		}
	case []any:
		for _, v := range x {
			d.mark(at+"/items", v)
		}
	}
}

// Unseen lists the documented keys of some schemas that no value had.
func (d *Document) Unseen(names ...string) []string {
	var out []string
	var walk func(at string)
	walk = func(at string) {
		schema, ok := d.node(at)
		if !ok {
			return
		}
		keys, _ := schema["properties"].(map[string]any)
		for k := range keys {
			if !d.seen[at+"/properties/"+k] {
				out = append(out, at+"/properties/"+k)
			}
			walk(at + "/properties/" + k)
		}
		walk(at + "/items")
	}
	for _, n := range names {
		walk(schemas + n)
	}
	slices.Sort(out)
	return out
}

// Unanswered lists the documented paths and codes that nobody has answered.
func (d *Document) Unanswered() []string {
	var out []string
	paths, _ := d.node("/paths")
	for path, x := range paths {
		for method, op := range x.(map[string]any) {
			for code := range op.(map[string]any)["responses"].(map[string]any) {
				if name := strings.ToUpper(method) + " " + path + " " + code; !d.seen[name] {
					out = append(out, name)
				}
			}
		}
	}
	slices.Sort(out)
	return out
}

// follow resolves a reference that stands in place of a thing.
func (d *Document) follow(at string) (map[string]any, string) {
	x, ok := d.node(at)
	if !ok {
		return nil, at
	}
	if to, ok := x["$ref"].(string); ok {
		return d.follow(strings.TrimPrefix(to, "#"))
	}
	return x, at
}

func (d *Document) node(at string) (map[string]any, bool) {
	var here any = d.root
	for _, part := range strings.Split(at, "/")[1:] {
		switch x := here.(type) {
		case map[string]any:
			here = x[unescape.Replace(part)]
		case []any:
			i, err := strconv.Atoi(part)
			if err != nil || i >= len(x) {
				return nil, false
			}
			here = x[i]
		}
	}
	m, ok := here.(map[string]any)
	return m, ok
}

func escape(s string) string { return strings.NewReplacer("~", "~0", "/", "~1").Replace(s) }

var unescape = strings.NewReplacer("~1", "/", "~0", "~")
