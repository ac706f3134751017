//go:build postgres && record

package main

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"flag"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/kafka/logcause"
	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
)

var releaseDir = flag.String("release", "", "folder with a release's source and its binary kafka-oncall, named like the release")

func inRelease(path string) string { return filepath.Join(*releaseDir, path) }

// releaseKnows says whether the release has a configuration key.
func releaseKnows(t *testing.T, key string) bool {
	return regexp.MustCompile(`(?m)^ *` + key + ":").Match(readFixture(t, inRelease("docs/config.reference.yaml")))
}

func releaseProgram(t *testing.T, env []string) program {
	return func(stdin io.Reader, stdout, stderr io.Writer, args ...string) int {
		c := exec.Command(inRelease("kafka-oncall"), args...)
		c.Stdin, c.Stdout, c.Stderr, c.Env = stdin, stdout, stderr, env
		if err := c.Run(); c.ProcessState == nil {
			t.Error(err)
		}
		return c.ProcessState.ExitCode()
	}
}

func writeFixture(t *testing.T, name string, data []byte) {
	if strings.HasSuffix(name, ".gz") {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		w.Write(data)
		noError(t, w.Close())
		data = packed.Bytes()
	}
	dir := filepath.Join(releasesDir, filepath.Base(*releaseDir))
	noError(t, os.MkdirAll(dir, 0o755))
	noError(t, os.WriteFile(filepath.Join(dir, name), data, 0o644))
}

func (s surface) join(separator string) string {
	return strings.Join(slices.Sorted(maps.Keys(s)), separator)
}

// serveRelease starts the release's server and opens an incident.
func (s *compatSite) serveRelease() (stop func()) {
	addr := "127.0.0.1:" + freePort(s.t)
	c := exec.CommandContext(s.t.Context(), inRelease("kafka-oncall"), "serve", "--config", s.config)
	c.Env, c.Stderr = append(slices.Clone(s.env), "KAFKA_ONCALL_LISTEN="+addr), s.t.Output()
	noError(s.t, c.Start())
	s.useServer(addr)
	s.openIncident()
	s.awaitMetric("kafka_oncall_outbox_rows 0")
	return func() {
		noError(s.t, c.Process.Signal(syscall.SIGTERM))
		noError(s.t, c.Wait())
	}
}

func (s *compatSite) recordThread(name string) {
	stop := s.serveRelease()
	stop()
	data, err := json.Marshal(recordedThread{s.began, s.thread()})
	noError(s.t, err)
	writeFixture(s.t, name, append(data, '\n'))
}

func TestRecordReleaseDatabases(t *testing.T) {
	site := newCompatSite(t, time.Now().UTC())
	site.configure(site.sqlite(), "", socketEnv)
	site.recordThread("sqlite.thread.json")
	if log, err := os.Stat(site.sqlite() + "-wal"); err == nil && log.Size() > 0 {
		t.Fatal("the release left a part of its database in the write-ahead log")
	}
	writeFixture(t, "sqlite.db.gz", readFixture(t, site.sqlite()))
	if !releaseKnows(t, "store_password_file") {
		return
	}
	site = newCompatSite(t, time.Now().UTC())
	url := site.configurePostgres()
	site.recordThread("postgres.thread.json")
	dump, err := exec.Command("pg_dump", "--inserts", "--no-owner", url).Output()
	noError(t, err)
	// Lines for psql alone.
	writeFixture(t, "postgres.sql.gz", regexp.MustCompile(`(?m)^\\(un)?restrict .*$`).ReplaceAll(dump, nil))
}

func TestRecordReleaseFiles(t *testing.T) {
	config, overlay := inRelease("docs/config.reference.yaml"), inRelease("playbooks/data")
	env := append(slices.Clone(referenceEnv), "KAFKA_ONCALL_PLAYBOOKS_DIR="+overlay)
	if r := releaseProgram(t, env).run("check", "config", config); r.code != 0 {
		t.Fatalf("the release refuses its own files: %+v", r)
	}
	writeFixture(t, "config.yaml", regexp.MustCompile(`(?m)^ *(#.*)?\n`).ReplaceAll(readFixture(t, config), nil))
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	noError(t, archive.AddFS(os.DirFS(overlay)))
	noError(t, archive.Close())
	writeFixture(t, "playbooks.zip", packed.Bytes())
}

func TestRecordReleaseSurface(t *testing.T) {
	s, site := surface{}, newCompatSite(t, time.Now())
	switch {
	case releaseKnows(t, "reload"):
		site.configure(site.sqlite(), apiSection+"\n"+reloadSection, signedEnv)
	case releaseKnows(t, "api"):
		site.configure(site.sqlite(), apiSection, signedEnv)
	default:
		site.configure(site.sqlite(), "", socketEnv)
	}
	// Some metrics have a series only after trouble with Slack.
	site.double.Inject(slackdouble.Fault{Method: "chat.postMessage", RetryAfter: time.Second})
	stop := site.serveRelease()
	defer stop()
	p := releaseProgram(t, site.env)
	s.probe(site, p)
	s.probeCorpus(t, p)

	_, page := site.request("GET /metrics", "")
	for _, m := range regexp.MustCompile(`(?m)^# TYPE (kafka_oncall_\w+) .*\n\w+(?:\{(.*)\})?`).FindAllStringSubmatch(page, -1) {
		s.addMetric(m[1], m[2])
	}
	// Metrics without a series yet are on the page that the release's tests keep true. Not every table there has labels.
	row := regexp.MustCompile("(?m)^\\| `(kafka_oncall_\\w+)` \\|(?: \\w+ \\|)?(?: ((?:`\\w+`(?:, )?)+) \\|)?")
	for _, m := range row.FindAllStringSubmatch(string(readFixture(t, inRelease("docs/metrics.md"))), -1) {
		s.addMetric(m[1], m[2])
	}
	writeFixture(t, "surface.txt", []byte(s.join("\n")+"\n"))

	file := filepath.Join(site.dir, "evidence.json")
	site.joinGroup()
	p.run("diagnose", "--config", site.config, "--group", "orders", "--record", file)
	writeFixture(t, "evidence.json.gz", readFixture(t, file))
}

// probeCorpus has the release judge its own corpus, for the keys, values, exit codes and
// facts of all its verdicts. Which case gets which verdict is not kept.
func (s surface) probeCorpus(t *testing.T, p program) {
	files, err := filepath.Glob(inRelease("diagnose/testdata/corpus/*/*/case.json"))
	noError(t, err)
	for i := range files {
		files[i] = filepath.Dir(files[i])
	}
	r := p.run(append([]string{"replay", "-o", "json"}, files...)...)
	answers := slices.Collect(strings.Lines(r.stdout))
	if len(files) == 0 || len(answers) != len(files) {
		t.Fatalf("%d answers for %d files: %s", len(answers), len(files), r.stderr)
	}
	facts, examples := map[string]surface{}, map[string]string{}
	for i, answer := range answers {
		s.addJSON(t, "diagnose", answer)
		var report struct {
			Findings []struct {
				Class, Family, Urgency, Confidence string
				Facts                              []struct{ Name string }
			}
		}
		noError(t, json.Unmarshal([]byte(answer), &report))
		examples[report.Findings[0].Class] = files[i]
		for _, f := range report.Findings {
			for key, value := range map[string]string{"class": f.Class, "family": f.Family, "urgency": f.Urgency, "confidence": f.Confidence} {
				if value != "" {
					s.add("value %s %s", key, value)
				}
			}
			for _, fact := range f.Facts {
				if fact.Name == logcause.FactName {
					continue // a marker, which no release lets playbooks name
				}
				if facts[f.Class] == nil {
					facts[f.Class] = surface{}
				}
				facts[f.Class][fact.Name] = true
			}
		}
	}
	for class, file := range examples {
		s.add("exit %d verdict %s", p.run("replay", file).code, class)
	}
	lines := surface{}
	for class, names := range facts {
		lines.add("%s %s", class, names.join(" "))
	}
	writeFixture(t, "facts.txt", []byte(lines.join("\n")+"\n"))
}
