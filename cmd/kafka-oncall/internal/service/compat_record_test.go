//go:build postgres && record

package service

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"flag"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
)

var releaseDir = flag.String("release", "", "folder with a release's binary kafka-oncall, named like the release")

func TestRecordReleaseOutages(t *testing.T) {
	for _, kind := range []outageKind{acknowledgedOutage, watcherOutage} {
		t.Run(string(kind)+"/sqlite", func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "bot.db")
			recordOutage(t, kind, database{address: file}, string(kind)+".sqlite.thread.json")
			if log, err := os.Stat(file + "-wal"); err == nil && log.Size() > 0 {
				t.Fatal("the release left a part of its database in the write-ahead log")
			}
			writeFixture(t, string(kind)+".sqlite.db.gz", readFixture(t, file))
		})
		t.Run(string(kind)+"/postgres", func(t *testing.T) {
			t.Parallel()
			store, url := startPostgres(t)
			recordOutage(t, kind, store, string(kind)+".postgres.thread.json")
			dump, err := exec.Command("pg_dump", "--inserts", "--no-owner", url).Output()
			check(t, err)
			// Lines for psql alone.
			writeFixture(t, string(kind)+".postgres.sql.gz", regexp.MustCompile(`(?m)^\\(un)?restrict .*$`).ReplaceAll(dump, nil))
		})
	}
}

// recordOutage runs the release until it has mentioned somebody, and writes the thread.
func recordOutage(t *testing.T, kind outageKind, store database, name string) {
	broker, free := listenOnLoopback(t), listenOnLoopback(t)
	addr, kafkaPort := free.Addr().String(), broker.Addr().(*net.TCPAddr).Port
	s := beginOutage(t, kind, kafkaPort, func(o slackdouble.Options) (*slackdouble.Server, error) { return slackdouble.Start("127.0.0.1:0", o) })
	go s.kafka.Serve(broker)

	release := exec.CommandContext(t.Context(), filepath.Join(*releaseDir, "kafka-oncall"), "serve", "--config", s.writeConfig(store, addr, kafkaPort))
	release.Stderr = t.Output()
	release.Env = []string{"SLACK_BOT_TOKEN=" + slackdouble.DefaultBotToken, "SLACK_APP_TOKEN=" + slackdouble.DefaultAppToken}
	check(t, free.Close())
	check(t, release.Start())
	s.await("readiness", func() bool { _, ok := fetchPage("http://" + addr + "/-/ready"); return ok })
	if kind == acknowledgedOutage {
		resp, err := http.DefaultClient.Do(s.newAlertRequest(addr, time.Time{}))
		check(t, err)
		check(t, resp.Body.Close())
	}
	s.await("a mention", func() bool { return s.countMentions() > 0 })
	if kind == acknowledgedOutage {
		s.press("acknowledge")
		s.await("the acknowledgement", func() bool { return s.cardOffers("release") })
	}
	s.await("an empty outbox", func() bool {
		page, _ := fetchPage("http://" + addr + "/metrics")
		return strings.Contains(page, "\nkafka_oncall_outbox_rows 0")
	})
	check(t, release.Process.Signal(syscall.SIGTERM))
	check(t, release.Wait())

	data, err := json.Marshal(recordedOutage{Began: s.began, Stopped: time.Now().UTC(), Messages: s.listMessages()})
	check(t, err)
	writeFixture(t, name, append(data, '\n'))
}

func listenOnLoopback(t *testing.T) net.Listener {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { _ = ln.Close() })
	return ln
}

func fetchPage(url string) (page string, ok bool) {
	resp, err := http.Get(url)
	if err != nil {
		return "", false
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	return string(data), err == nil && resp.StatusCode == http.StatusOK
}

func (s *outageSite) await(what string, done func() bool) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 8*time.Minute)
	defer cancel()
	for tick := time.Tick(250 * time.Millisecond); !done(); <-tick {
		if ctx.Err() != nil {
			s.t.Fatalf("waited in vain for %s", what)
		}
	}
}

func writeFixture(t *testing.T, name string, data []byte) {
	if strings.HasSuffix(name, ".gz") {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		_, err := w.Write(data)
		check(t, err)
		check(t, w.Close())
		data = packed.Bytes()
	}
	dir := filepath.Join(releasesDir, filepath.Base(*releaseDir))
	check(t, os.MkdirAll(dir, 0o755))
	check(t, os.WriteFile(filepath.Join(dir, name), data, 0o644))
}
