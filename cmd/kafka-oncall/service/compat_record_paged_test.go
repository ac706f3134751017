//go:build postgres && record

package service

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

// causeInLog is what the pasted log shows. Kafka alone suggests that the processes froze or died.
const causeInLog = "client-unreachable"

// serveAlertmanager puts the team's Alertmanager on loopback, where a release's binary reaches it.
func (s *outageSite) serveAlertmanager() {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer, err := s.shop.pager.RoundTrip(r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		defer answer.Body.Close()

		w.WriteHeader(answer.StatusCode)
		_, _ = io.Copy(w, answer.Body)
	}))
	s.t.Cleanup(server.Close)
	s.shop.pagerURL = server.URL
}

// playPaged plans the work on billing, and gives the team's outage a log and a note.
func (s *outageSite) playPaged(server http.Handler) []incidentAccount {
	s.shop.evictConsumers(s.began)

	s.typeCommand(planCommand)
	s.await("the offer to plan the work", func() bool { return s.pressInAnswer("Plan") })
	s.await("the card of billing", func() bool { return s.listThreadOf("billing") != nil })
	s.await("the team's mention", func() bool { return s.countMentionsOf(shopOnCall) > 0 })
	s.await("the team's page", func() bool { return slices.ContainsFunc(s.shop.pager.list(), isCriticalShopPage) })
	if s.pageNamesCauseInLog() {
		s.t.Fatalf("the release finds %s without a log, so the fixture would not show that the log counts", causeInLog)
	}

	evicted := s.began.Add(scriptedkafka.SessionTimeout)
	s.sayInShopThread(fmt.Sprintf("%%4|%d.000|SESSTMOUT|consumer-checkout-1#consumer-1| [thrd:main]: "+
		"Consumer group session timed out (in join-state steady) after 45004 ms without a successful response "+
		"from the group coordinator (broker 1, last error was Success): revoking assignment and rejoining group",
		evicted.Unix()))
	s.await("the log to correct the page's cause", s.pageNamesCauseInLog)

	s.sayInShopThread(shopNote)
	s.await("the offer to keep the note", s.pressKeepAsNote)
	s.await("the note in the timeline", func() bool {
		id := findShopIncident(s.shop.pager.list())
		return strings.Contains(string(s.askAPI(server, "/api/v1/incidents/"+id)), shopNote)
	})
	return s.listIncidents(server)
}

// pressKeepAsNote presses that button in the team's thread, and reports whether a reply has it.
func (s *outageSite) pressKeepAsNote() bool {
	const label = "Keep as a note"

	for _, reply := range s.listThreadOf("checkout") {
		if slices.ContainsFunc(reply.Buttons(), func(button slackdouble.Button) bool { return button.Label == label }) {
			_, err := s.slack.Click(shopMember, shopChannel, reply.TS, label)
			check(s.t, err)
			return true
		}
	}

	return false
}

// playEscalated silences the page of a partly stopped group, and then stops the group altogether.
func (s *outageSite) playEscalated() (worsened time.Time) {
	time.Sleep(time.Until(s.began.Add(hangAfter)))
	s.await("the team's page", func() bool { return slices.ContainsFunc(s.shop.pager.list(), isCriticalShopPage) })

	s.typeCommand("silence checkout 4h")
	s.await("the offer of a silence", func() bool { return s.pressInAnswer("Silence for") })
	s.await("the silence", func() bool { return len(s.shop.pager.listHolding()) > 0 })

	worsened = time.Now().UTC()
	s.shop.checkout.Leave(2)
	s.await("the escalated page", func() bool { return slices.ContainsFunc(s.shop.pager.list(), isEscalatedPage) })
	s.await("the end of the silence", func() bool { return len(s.shop.pager.listHolding()) == 0 })
	return worsened
}

func (s *outageSite) pageNamesCauseInLog() bool {
	return slices.ContainsFunc(s.shop.pager.list(), func(page alertmanager.Postable) bool {
		return isCriticalShopPage(page) && page.Annotations["cause"] == causeInLog
	})
}

func (s *outageSite) listIncidents(server http.Handler) []incidentAccount {
	var accounts []incidentAccount
	check(s.t, json.Unmarshal(s.askAPI(server, "/api/v1/incidents"), &accounts))

	for i, listed := range accounts {
		accounts[i] = s.readIncident(server, listed.ID)
	}
	return accounts
}

// recordExportedEvidence keeps the evidence of an incident. Unlike that of diagnose --record, it has a pasted log
// and what the watcher saw.
func recordExportedEvidence(t *testing.T, databaseFile, id string) {
	dir := filepath.Join(t.TempDir(), "export")
	export := exec.Command(filepath.Join(*releaseDir, "kafka-oncall"), "incident", "export", "--db", databaseFile, id, dir)
	export.Stderr = t.Output()
	check(t, export.Run())

	writeFixture(t, "evidence.exported.json.gz", readFixture(t, filepath.Join(dir, "evidence.json.gz")))
}
