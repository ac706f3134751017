//go:build long

package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The commands in the manual's code blocks run against fakes.
func TestDocCommandsRun(t *testing.T) {
	site, ran := newDocSite(t), map[string]bool{}
	for page, text := range pages(t) {
		for _, m := range typedCommand.FindAllStringSubmatch(text, -1) {
			args, line := parseDocCommand(t, page, m[1]), strings.TrimSpace(m[1])
			// The demo, a test alert and scoring the corpus take long, and have tests of their own.
			if ran[line] || args[0] == "demo" || args[0] == "test-alert" || slices.Contains(args, "--score") {
				continue
			}
			ran[line] = true
			t.Run(line, func(t *testing.T) {
				if r := site.run(t, args); r.code == exitFailed || r.code == exitUsage {
					t.Errorf("%s: %+v", page, r)
				}
			})
		}
	}
	if len(ran) < 30 {
		t.Errorf("only %d commands ran", len(ran))
	}
}

const docYAML = "spring.kafka.consumer.group-id: orders\n"

// docSite is a reader's folder, with the files that the manual names and a configuration that leads to fakes.
type docSite struct {
	dir, clone, listen string
	evidence           diagnose.Evidence
	// values replace those of the examples' flags, so that no example's host or system path is used.
	values map[string]string
}

func newDocSite(t *testing.T) *docSite {
	t.Helper()
	w := newWorld(t)
	clone, err := filepath.Abs("../..")
	noError(t, err)
	s := &docSite{dir: w.dir, clone: clone, listen: "127.0.0.1:" + freePort(t), evidence: evidence(t, "poll-interval/away")}
	w.edit("LISTEN", s.listen)
	if out, code := w.check(); code != 0 { // starts the fakes, and writes config.yaml
		t.Fatal(out)
	}

	config := regexp.MustCompile("store: .*\n").ReplaceAllString(string(readFixture(t, filepath.Join(w.dir, "config.yaml"))), "")
	w.write("config.yaml", config+"\nteams: [{name: shop, groups: [\"orders*\"]}]\n")

	kafka := w.startKafka()
	s.values = map[string]string{
		"--config": "config.yaml", "-c": "config.yaml", "--db": "kafka-oncall.db", "--pprof": "127.0.0.1:0", "--watch": "1s",
		"--bootstrap": kafka, "--bootstrap-server": kafka, "--prometheus": w.serve(w.prometheus), "--connect": w.serve(http.NotFoundHandler()),
	}
	w.writeNamedFiles()
	recording, err := json.Marshal(s.evidence)
	noError(t, err)

	// A lookup reads an overview, which no recording holds.
	s.evidence.Overview = &diagnose.Overview{}

	for text, names := range map[string][]string{
		"group.id=orders\n":                {"consumer.properties", "config/consumer.properties"},
		"node.id=1\nlog.dirs=/data\n":      {"server.properties"},
		`{"connector.class": "FileSink"}`:  {"connector.json"},
		docYAML:                            {"src/main/resources/application.yml", "compose.yml", "deploy/kafka.yaml", "config/application.yml"},
		pollTimeoutLine:                    {"server.log", "orders-0.log", "orders-1.log"},
		compressText(t, pollTimeoutLine):   {"consumer.log.gz"},
		compressText(t, string(recording)): {"evidence.json.gz", "night.json.gz", "recordings/night.json.gz"},
	} {
		for _, name := range names {
			noError(t, os.MkdirAll(filepath.Join(w.dir, filepath.Dir(name)), 0o700))
			w.write(name, text)
		}
	}
	synctest.Test(t, func(t *testing.T) { night(t, filepath.Join(w.dir, "kafka-oncall.db"), func() {}) })
	return s
}

func compressText(t *testing.T, text string) string {
	t.Helper()
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	_, err := z.Write([]byte(text))
	noError(t, errors.Join(err, z.Close()))
	return out.String()
}

// localize expands wildcards as a shell does, and points flags at the site.
func (s *docSite) localize(t *testing.T, args []string) (out []string) {
	t.Helper()
	for i, arg := range args {
		files, _ := filepath.Glob(arg)
		switch {
		case i > 0 && s.values[args[i-1]] != "":
			out = append(out, s.values[args[i-1]])
		case strings.Contains(arg, "=") || filepath.IsAbs(arg):
			t.Fatalf("%s may lead outside the test", arg)
		case strings.Contains(arg, "/testdata/"):
			out = append(out, filepath.Join(s.clone, arg))
		case len(files) > 0:
			out = append(out, files...)
		default:
			out = append(out, arg)
		}
	}
	return out
}

// run runs one command in a fresh copy of the site.
func (s *docSite) run(t *testing.T, args []string) result {
	t.Helper()
	t.Chdir(t.TempDir())
	noError(t, os.CopyFS(".", os.DirFS(s.dir)))
	args = s.localize(t, args)
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	var out, errs bytes.Buffer
	a := &app{
		stdin: strings.NewReader(pollTimeoutLine), stdout: &out, stderr: &errs, now: time.Now,
		newCollector: func(config.Cluster, *app) (collector, error) { return &recorded{evidence: s.evidence}, nil },
	}
	switch args[0] {
	case "lint":
		a.stdin = strings.NewReader("---\n" + docYAML)
	case "restore":
		cli(t, nil, nil, "backup", args[len(args)-1])
	case "serve":
		a.env = noGCTuning

		if slices.Contains(args, "--local") {
			args = append(args, "--listen", s.listen)
		}
		go s.stopWhenReady(ctx, stop)
	}
	code := a.run(ctx, args)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		code = exitFailed
	}
	return result{out.String(), errs.String(), code}
}

func (s *docSite) stopWhenReady(ctx context.Context, stop func()) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.listen+"/-/ready", nil)
	for err == nil && ctx.Err() == nil {
		if resp, err := http.DefaultClient.Do(req); err == nil {
			_ = resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				stop()
			}
		}
		time.Sleep(10 * time.Millisecond)
	}
}
