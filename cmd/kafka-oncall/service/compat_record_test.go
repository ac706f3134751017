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
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

var releaseDir = flag.String("release", "", "folder with a release's binary kafka-oncall, named like the release")

func TestRecordReleaseOutages(t *testing.T) {
	kinds := []outageKind{acknowledgedOutage, watcherOutage, overriddenOutage, pagedOutage, answeredOutage, escalatedOutage}
	for _, kind := range kinds {
		t.Run(string(kind)+"/sqlite", func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "bot.db")
			recorded := recordOutage(t, kind, database{address: file}, string(kind)+".sqlite.thread.json")
			if log, err := os.Stat(file + "-wal"); err == nil && log.Size() > 0 {
				t.Fatal("the release left a part of its database in the write-ahead log")
			}
			writeFixture(t, string(kind)+".sqlite.db.gz", readFixture(t, file))
			if kind == pagedOutage {
				recordExportedEvidence(t, file, findShopIncident(recorded.Pages))
			}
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

// recordOutage runs the release through the kind's story, and writes the threads.
func recordOutage(t *testing.T, kind outageKind, store database, name string) recordedOutage {
	// A group that closed before the bot's first start may be a job, and mentions nobody. So that start comes first, and sees no Kafka.
	silent := listenOnLoopback(t).Addr().(*net.TCPAddr).Port
	_, stop := beginOutage(t, kind, 0, silent, startSlackOnLoopback).startRelease(store, silent)
	stop()

	worksFor := chooseTimeAtWork(kind)
	broker := listenOnLoopback(t)
	kafkaPort := broker.Addr().(*net.TCPAddr).Port
	s := beginOutage(t, kind, worksFor, kafkaPort, startSlackOnLoopback)
	go s.kafka.Serve(broker)
	addr, stop := s.startRelease(store, kafkaPort)
	s.await("readiness", func() bool { _, ok := fetchPage("http://" + addr + "/-/ready"); return ok })

	recorded := recordedOutage{Began: s.began, WorksFor: worksFor}
	server := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: addr})
	switch kind {
	case acknowledgedOutage:
		s.playAcknowledged(addr)
	case watcherOutage:
		s.awaitMention()
	case overriddenOutage:
		recorded.Changes = s.playOverridden(server)
	case pagedOutage:
		recorded.Incidents = s.playPaged(server)
	case answeredOutage:
		s.playAnswered(server)
		recorded.Incidents = s.listIncidents(server)
	case escalatedOutage:
		recorded.Worsened = s.playEscalated()
		recorded.Incidents = s.listIncidents(server)
	}
	s.await("an empty outbox", func() bool {
		page, _ := fetchPage("http://" + addr + "/metrics")
		return strings.Contains(page, "\nkafka_oncall_outbox_rows 0")
	})
	stop()

	recorded.Stopped = time.Now().UTC()
	recorded.Messages = s.listWorkspace()
	if s.shop != nil {
		recorded.Pages = s.shop.pager.list()
	}
	data, err := json.Marshal(recorded)
	check(t, err)
	writeFixture(t, name, append(data, '\n'))
	return recorded
}

// chooseTimeAtWork lets billing work first where no alert fires on it, because the watcher mentions nobody for a group
// that it hasn't seen work.
func chooseTimeAtWork(kind outageKind) time.Duration {
	if kind == watcherOutage || kind == overriddenOutage || kind == pagedOutage {
		return 200 * time.Second
	}
	return 0
}

func (s *outageSite) awaitMention() {
	s.await("a mention", func() bool { return s.countMentions() > 0 })
}

func (s *outageSite) playAcknowledged(addr string) {
	resp, err := http.DefaultClient.Do(s.newAlertRequest(addr, time.Time{}))
	check(s.t, err)
	check(s.t, resp.Body.Close())
	s.awaitMention()

	s.press("acknowledge")
	s.await("the acknowledgement", func() bool { return s.cardOffers("release") })
}

func (s *outageSite) playOverridden(server http.Handler) (changes []json.RawMessage) {
	s.awaitMention()
	s.typeCommand(jobCommand)
	s.await("the offer to make it a job", func() bool { return s.pressInAnswer("daily") })
	s.await("the card to close", func() bool { return !s.cardOffers("acknowledge") })

	s.changeTopics()
	s.await("both changes", func() bool {
		changes = s.listTopicChanges(server)
		return len(changes) == 2
	})
	return changes
}

func (s *outageSite) playAnswered(server http.Handler) {
	// The alert comes once there are enough commits to compare the rates.
	time.Sleep(time.Until(s.began.Add(surgeAfter + 3*time.Minute)))
	server.ServeHTTP(httptest.NewRecorder(), s.newAlertRequest("127.0.0.1", time.Time{}))
	s.await("the question", func() bool { return s.cardOffers(string(richtext.ActionNo)) })

	s.press(string(richtext.ActionNo))
	s.await("the answer on the card", func() bool { return s.cardOffers(string(richtext.ActionWithdraw)) })
}

// startRelease returns once the release's server listens.
func (s *outageSite) startRelease(store database, kafkaPort int) (addr string, stop func()) {
	if s.shop != nil {
		s.serveAlertmanager()
	}

	t, free := s.t, listenOnLoopback(s.t)
	addr = free.Addr().String()
	release := exec.CommandContext(t.Context(), filepath.Join(*releaseDir, "kafka-oncall"), "serve", "--config", s.writeConfig(store, addr, kafkaPort))
	release.Stderr = t.Output()
	release.Env = []string{"SLACK_BOT_TOKEN=" + slackdouble.DefaultBotToken, "SLACK_APP_TOKEN=" + slackdouble.DefaultAppToken}
	check(t, free.Close())
	check(t, release.Start())
	s.await("the server", func() bool { _, ok := fetchPage("http://" + addr + "/-/healthy"); return ok })
	return addr, func() {
		check(t, release.Process.Signal(syscall.SIGTERM))
		check(t, release.Wait())
	}
}

func startSlackOnLoopback(o slackdouble.Options) (*slackdouble.Server, error) {
	return slackdouble.Start("127.0.0.1:0", o)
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
	ctx, cancel := context.WithTimeout(s.t.Context(), 12*time.Minute)
	defer cancel()
	for tick := time.Tick(250 * time.Millisecond); !done(); <-tick {
		if ctx.Err() != nil {
			s.logWorkspace()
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
