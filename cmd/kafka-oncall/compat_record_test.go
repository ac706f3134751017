//go:build postgres && record

package main

import (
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

	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

var releaseDir = flag.String("release", "", "folder with a release's source and its binary kafka-oncall, named like the release")

func inRelease(path string) string { return filepath.Join(*releaseDir, path) }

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

	site = newCompatSite(t, time.Now().UTC())
	url := site.configurePostgres()
	site.recordThread("postgres.thread.json")
	dump, err := exec.Command("pg_dump", "--inserts", "--no-owner", url).Output()
	noError(t, err)
	// Lines for psql alone.
	writeFixture(t, "postgres.sql.gz", regexp.MustCompile(`(?m)^\\(un)?restrict .*$`).ReplaceAll(dump, nil))
}

func TestRecordReleaseEvidence(t *testing.T) {
	site := newCompatSite(t, time.Now())
	site.configure(site.sqlite(), "", socketEnv)
	site.joinGroup()

	file := filepath.Join(site.dir, "evidence.json")
	releaseProgram(t, site.env).run("diagnose", "--config", site.config, "--group", "orders", "--record", file)
	writeFixture(t, "evidence.json.gz", readFixture(t, file))
}

func TestRecordReleaseStepIDs(t *testing.T) {
	released, err := playbooks.Load(os.DirFS(inRelease("playbooks/data")))
	noError(t, err)

	steps := surface{}
	for _, step := range readFixtureLines(t, stepIDsFile) {
		steps.add("%s", step)
	}
	for _, book := range released.List() {
		for _, step := range book.Steps {
			steps.add("%s/%s", book.Class, step.ID)
		}
	}

	noError(t, os.WriteFile(stepIDsFile, []byte(steps.join("\n")+"\n"), 0o644))
}
