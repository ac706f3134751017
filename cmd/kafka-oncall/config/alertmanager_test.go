package config

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/awstest"
)

func TestPagesAndSilencesAreSignedForAmazon(t *testing.T) {
	awstest.Isolate(t)

	accept := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("[]")) })
	server := httptest.NewServer(awstest.RequireSignature("aps", awstest.RoleKey, accept))
	t.Cleanup(server.Close)

	role := calls.AWSConfig{Region: awstest.Region, RoleARN: awstest.RoleARN}
	for sigV4, isAccepted := range map[calls.AWSConfig]bool{role: true, {}: false} {
		instances, err := NewAlertmanager(alertmanagerConfig{URL: server.URL + "/workspaces/ws-1/alertmanager", SigV4: sigV4})
		if err != nil {
			t.Fatal(err)
		}

		_, listErr := instances.Silences(t.Context())
		for request, err := range map[string]error{
			"a page":    instances[0].PostAlerts(t.Context(), []alertmanager.Postable{{}}),
			"a silence": instances.Silence(t.Context(), alertmanager.Silence{}, time.Now()),
			"a list":    listErr,
		} {
			if (err == nil) != isAccepted {
				t.Errorf("%s with %+v: %v", request, sigV4, err)
			}
		}
	}
}

func TestAlertmanagerSigV4IsChecked(t *testing.T) {
	awstest.Isolate(t)

	for keys, want := range map[string]string{
		"sigv4: {role_arn: a}": "alertmanager.sigv4: region is missing",
		"sigv4: {region: eu-west-1}, http_client: {basic_auth: {username: a}}": "alertmanager.sigv4: can't be used beside basic_auth",
	} {
		_, got := loadWithTeams(t, "alertmanager: {url: 'http://localhost:9093', post_incidents: true, "+keys+"}", "teams: []")
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", keys, got, want)
		}
	}
}

func TestAlertedIncidentsArePostedByDefault(t *testing.T) {
	for keys, want := range map[string]incident.Paging{
		"":                             incident.PageNone,
		"post_alerted_incidents: true": incident.PageNone,
		"post_incidents: true":         incident.PageAll,
		"post_incidents: true, post_alerted_incidents: null":  incident.PageAll,
		"post_incidents: true, post_alerted_incidents: true":  incident.PageAll,
		"post_incidents: true, post_alerted_incidents: false": incident.PageOwn,
	} {
		c, problems := loadWithTeams(t, "alertmanager: {url: 'http://localhost:9093', "+keys+"}", "teams: []")
		if got := c.Server.Incident.Paging; got != want || strings.Contains(problems, "post_alerted_incidents") {
			t.Errorf("{%s}: paging is %d, want %d; problems: %q", keys, got, want, problems)
		}
	}
}
