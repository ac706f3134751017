package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// surface is what a program offers, one promise a line: "flag kafka-oncall demo --listen string".
// The same probes ask a release's binary and today's code.
type surface map[string]bool

func (s surface) add(format string, args ...any) {
	s[strings.TrimSpace(fmt.Sprintf(format, args...))] = true
}

// program runs some version of kafka-oncall and returns its exit code.
type program func(stdin io.Reader, stdout, stderr io.Writer, args ...string) int

func (p program) run(args ...string) result {
	var out, errs bytes.Buffer
	code := p(strings.NewReader(""), &out, &errs, args...)
	return result{out.String(), errs.String(), code}
}

// probeToday also takes from types and tables what only some verdict or state would show:
// a corrected verdict breaks no promise.
func probeToday(t *testing.T) surface {
	s, site := surface{}, newCompatSite(t, time.Now())
	site.configure(site.sqlite(), apiSection+"\n"+reloadSection, signedEnv)
	registry := site.serveToday(time.Now)
	site.openIncident()
	s.probe(site, func(stdin io.Reader, stdout, stderr io.Writer, args ...string) int {
		return run(t.Context(), args, stdin, stdout, stderr, site.env)
	})
	for name, answer := range map[string]any{
		"diagnose": &playbooks.Report{}, "POST /api/v1/diagnose": &playbooks.Report{}, "lint": &lintReport{},
		"check": &checkReport{}, "history": &historyOutput{}, "incident list": &[]history.Summary{},
		"GET /api/v1/changes": &diagnose.ChangeReport{}, "GET /api/v1/incidents": &[]history.Summary{}, "GET /api/v1/incidents/{id}": &struct {
			history.Told
			Diagnosis playbooks.Report `json:"diagnosis"`
		}{},
	} {
		fillValue(reflect.ValueOf(answer))
		data, err := json.Marshal(answer)
		noError(t, err)
		s.addJSON(t, name, string(data))
	}
	for _, e := range diagnose.Catalogue() {
		s.add("value class %s", e.Class)
		s.add("value family %s", e.Family)
		s.add("exit %d verdict %s", exitCode(diagnose.Diagnosis{Findings: []diagnose.Finding{{Class: e.Class}}}), e.Class)
	}
	for _, u := range []diagnose.Urgency{diagnose.ActNow, diagnose.Today, diagnose.CanWait, diagnose.NothingToDo, diagnose.UrgencyUnknown} {
		s.add("value urgency %s", u)
	}
	for _, c := range []diagnose.Confidence{diagnose.Confirmed, diagnose.Likely, diagnose.Provisional, diagnose.Open} {
		s.add("value confidence %s", c)
	}
	descs := make(chan *prometheus.Desc)
	go func() { registry.Describe(descs); close(descs) }()
	form := regexp.MustCompile(`fqName: "(.*?)".*constLabels: \{(.*?)\}, variableLabels: \{(.*?)\}`)
	for d := range descs {
		m := form.FindStringSubmatch(d.String())
		s.addMetric(m[1], m[2]+","+m[3])
	}
	return s
}

// fillValue leaves nothing empty, so that JSON has every key.
func fillValue(v reflect.Value) {
	switch {
	case v.Kind() == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		fillValue(v.Elem())
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(now))
	case v.Type() == reflect.TypeFor[[]diagnose.Fact](): // a fact's keys depend on its unit
		v.Set(reflect.ValueOf([]diagnose.Fact{diagnose.FactCount("x", 1), diagnose.FactText("y", "y")}))
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			if v.Field(i).CanSet() {
				fillValue(v.Field(i))
			}
		}
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillValue(v.Index(0))
	case v.Kind() == reflect.String:
		v.SetString("x")
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt(), v.CanUint(), v.CanFloat():
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	}
}

// probe asks a program whose server runs at site, with one open incident.
func (s surface) probe(site *compatSite, p program) {
	s.probeCommands(p)
	_, scenarios, _ := strings.Cut(p.run("demo", "--scenario", "?").stderr, "there are: ")
	for name := range strings.SplitSeq(scenarios, ", ") {
		s.add("scenario %s", name)
	}
	for _, args := range []string{
		"version", "no-such-command", "diagnose --no-such-flag", "serve", "replay no-such-file", "check config no-such-file",
		"check config testdata/lint/cluster.yaml", "playbooks lint --dir testdata/lint", "playbooks show quiet -o markdown",
		"lint testdata/lint/fine.properties", "lint -o github testdata/lint/consumer.properties",
	} {
		s.add("exit %d %s", p.run(strings.Fields(args)...).code, args)
	}
	config := "--config=" + site.config
	for command, args := range map[string][]string{
		"diagnose": {config}, "check": {config}, "incident list": {config}, "history": {config, "--broker=0"},
		"lint": {"testdata/lint/consumer.properties", "testdata/lint/server.properties", "testdata/lint/cluster.yaml"},
	} {
		if s["flag kafka-oncall "+command+" -o string"] {
			s.addJSON(site.t, command, p.run(slices.Concat(strings.Fields(command), args, []string{"-o", "json"})...).stdout)
		}
	}
	// Its keys are those of GET /api/v1/changes.
	if strings.Contains(p.run("diagnose", config, "-o", "json", "what", "changed").stdout, `"what_changed":{`) {
		s.add("json diagnose .what_changed object")
	}
	if s["command kafka-oncall mcp"] {
		s.probeMCP(site.t, p, config)
	}
	s.probeRoutes(site)
}

var (
	helpFlag    = regexp.MustCompile(`(?m)^  (?:(-\w), |    )(--[\w-]+)( \w+)?  `)
	helpCommand = regexp.MustCompile(`(?m)^  ([a-z][\w-]*) `)
)

func (s surface) probeCommands(p program, path ...string) {
	name := strings.Join(append([]string{"kafka-oncall"}, path...), " ")
	s.add("command %s", name)
	_, help, _ := strings.Cut(p.run(append(slices.Clone(path), "--help")...).stdout, "Usage:")
	for _, m := range helpFlag.FindAllStringSubmatch(help, -1) {
		for _, flag := range m[1:3] {
			if flag != "" && m[2] != "--help" {
				s.add("flag %s %s%s", name, flag, m[3])
			}
		}
	}
	// Groups of commands have headings of their own, so only the first paragraph is left out.
	for _, paragraph := range strings.Split(help, "\n\n")[1:] {
		if !strings.HasPrefix(paragraph, "Examples:") && !strings.HasPrefix(paragraph, "Aliases:") {
			for _, m := range helpCommand.FindAllStringSubmatch(paragraph, -1) {
				s.probeCommands(p, append(slices.Clone(path), m[1])...)
			}
		}
	}
}

func (s surface) probeMCP(t *testing.T, p program, config string) {
	stdin, questions := io.Pipe()
	answers, stdout := io.Pipe()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		p(stdin, stdout, io.Discard, "mcp", config)
		stdin.Close()
		stdout.Close()
	}()
	session, err := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil).Connect(t.Context(), &mcp.IOTransport{Reader: answers, Writer: questions}, nil)
	noError(t, err)
	defer func() { session.Close(); <-ended }()
	for tool, err := range session.Tools(t.Context(), nil) {
		noError(t, err)
		var schema struct {
			Required   []string
			Properties map[string]struct{ Type json.RawMessage }
		}
		data, err := json.Marshal(tool.InputSchema)
		noError(t, err)
		noError(t, json.Unmarshal(data, &schema))
		s.add("mcp %s requires %v", tool.Name, schema.Required)
		for name, property := range schema.Properties {
			s.add("mcp %s takes %s %s", tool.Name, name, property.Type)
		}
	}
}

func (s surface) probeRoutes(site *compatSite) {
	_, list := site.request("GET /api/v1/incidents", "")
	id := "none"
	if m := regexp.MustCompile(`"id":"(\w+)"`).FindStringSubmatch(list); m != nil {
		id = m[1]
	}
	for route, body := range map[string]string{
		"GET /-/healthy": "", "GET /-/ready": "", "GET /metrics": "", "POST /webhook/alertmanager": site.webhook(time.Time{}),
		"POST /api/v1/diagnose": `{"cluster":"prod","broker":0}`, "GET /api/v1/incidents": "", "GET /api/v1/incidents/{id}": "",
		"GET /api/v1/changes": "", "POST /slack/events": `{"type":"url_verification"}`, "POST /slack/commands": "", "POST /slack/interactivity": "payload={}",
		"POST /-/reload": "", "PUT /-/reload": "", "POST /mcp": `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`,
	} {
		code, answer := site.request(strings.Replace(route, "{id}", id, 1), body)
		if code == http.StatusOK {
			s.add("route %s", route)
			if strings.Contains(route, "/api/") {
				s.addJSON(site.t, route, answer)
			}
		}
	}
}

// addMetric takes labels as `a="1",b`.
func (s surface) addMetric(name, labels string) {
	s.add("metric %s", name)
	for label := range strings.SplitSeq(labels, ",") {
		if label, _, _ = strings.Cut(label, "="); label != "le" {
			s.add("metric %s %s", name, strings.Trim(label, " `"))
		}
	}
}

// addJSON notes each key that has a value, with its type.
func (s surface) addJSON(t *testing.T, name, text string) {
	t.Helper()
	var document any
	if err := json.Unmarshal([]byte(text), &document); err != nil {
		t.Fatalf("%s: %v in %q", name, err, text)
	}
	var walk func(path string, v any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case nil:
		case map[string]any:
			for key, x := range v {
				walk(path+"."+key, x)
			}
		case []any:
			for _, x := range v {
				walk(path+"[]", x)
			}
		default:
			s.add("json %s %s %T", name, path, v)
		}
	}
	walk("", document)
}
