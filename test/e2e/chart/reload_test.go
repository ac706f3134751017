//go:build kubernetes

package chart

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
)

func playReload(s *site) {
	working := s.rollOut(1, newChart+oneReplica)[0]
	countReloads := func() int {
		return bytes.Count(s.node.getContainer(working).readLog(), []byte("configuration reloaded"))
	}
	playbook, err := os.ReadFile("../../../playbooks/data/slow-batch.yaml")
	must(s.t, err)
	s.write("mine.yaml", string(playbook))
	s.write("config.yaml", s.config+"teams_file: teams.yaml\nlink_hosts: [grafana.example.com]")
	s.write("teams.yaml", `teams: [{name: payments, channel: C0ALERTS1, groups: ["payments-*"]}]`)
	for _, commands := range []string{
		s.readDocumented("--reuse-values \\"),
		newChart + " --reuse-values --set-file playbooks.slow-batch=mine.yaml",
		rollback + "1",
	} {
		before := countReloads()
		s.rollOut(1, commands)
		s.expectSamePod(working)
		waitFor(s.t, "the reload", func() bool { return countReloads() > before })
	}
	s.run(`kubectl patch secret kafka-oncall -p '{"stringData": {"webhook-token": "rotated"}}'`)
	waitFor(s.t, "the new token", func() bool { return s.postAlert("payments", "rotated") == http.StatusOK })
	s.expectSamePod(working)
}

func playWithoutSlack(s *site) {
	alertmanager := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "[]") }))
	defer alertmanager.Close()
	_, clusters, _ := strings.Cut(s.config, "clusters:")
	s.write("config.yaml", fmt.Sprintf("webhook: {open: true}\nalertmanager: {urls: [%q], post_incidents: true}\nclusters:%s", alertmanager.URL, clusters))
	s.rollOut(1, "kubectl delete secret kafka-oncall; "+newChart+oneReplica)
	s.openIncident("payments")
	s.rollOut(1, newChart+oneReplica+" --set secret=")
	s.expectIncident("payments", true)
}
