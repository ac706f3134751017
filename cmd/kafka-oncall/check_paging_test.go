package main

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/awstest"
)

// pagedRouting sends the bot's pages to the receiver "pager", which each test defines.
const pagedRouting = `
route:
  receiver: pager
  routes:
    - {matchers: ['alertname="KafkaIncident"'], group_by: [incident, team, severity, escalation]}
    - {receiver: kafka-oncall, continue: true}
    - {receiver: pager}
receivers:
`

const (
	botReceiver   = `  - {name: kafka-oncall, webhook_configs: [{url: "http://bot:8080/webhook/alertmanager", http_config: {authorization: {credentials_file: /elsewhere}}}]}` + "\n"
	pagerReceiver = "  - {name: pager, pagerduty_configs: [{routing_key: <secret>}]}\n"
)

// checkPaging runs check for a bot that pages, and returns its output on one line.
func checkPaging(t *testing.T, routing string) (string, int) {
	t.Helper()

	w := newWorld(t)
	w.routing = routing
	w.edit(`"ALERTMANAGER"`, `"ALERTMANAGER", post_incidents: true`)
	out, code := w.check()

	return strings.Join(strings.Fields(out), " "), code
}

func TestCheckReportsAReceiverThatNotifiesNobody(t *testing.T) {
	t.Parallel()

	const pagesNobody = "page nobody: there is no integration in receiver pager"
	for _, c := range []struct {
		name, receivers, want string
		code                  int
	}{
		{"a pager", botReceiver + pagerReceiver, "go to receiver pager", exitQuiet},
		{"a future integration", botReceiver + "  - {name: pager, pigeon_configs: [{}]}\n", "go to receiver pager", exitQuiet},
		{"only a name", botReceiver + "  - {name: pager}\n", pagesNobody, exitFailed},
		{"an empty list", botReceiver + "  - {name: pager, email_configs: []}\n", pagesNobody, exitFailed},
	} {
		if out, code := checkPaging(t, pagedRouting+c.receivers); code != c.code || !strings.Contains(out, c.want) {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s", c.name, code, c.code, c.want, out)
		}
	}
}

func TestCheckReportsThatOneOutageMutesOtherIncidents(t *testing.T) {
	t.Parallel()

	const stackDefault = `inhibit_rules:
  - {source_matchers: ['severity="critical"'], target_matchers: ['severity=~"warning|info"'], equal: [namespace, alertname]}
`
	out, code := checkPaging(t, pagedRouting+botReceiver+pagerReceiver+stackDefault)
	wantParts(t, "check", out, []string{"mutes the warnings of other incidents, by Alertmanager's inhibit_rules[0]", "equal: [namespace, alertname, incident]"}, nil)
	if code != exitQuiet {
		t.Errorf("exit code %d for a warning", code)
	}

	for _, example := range findYAMLExamples(pages(t)["paging.md"]) {
		if hasTopKey(example, "inhibit_rules") {
			out, _ := checkPaging(t, pagedRouting+botReceiver+pagerReceiver+example)
			wantParts(t, "check of the documented rule", out, []string{"go to receiver pager"}, []string{"mutes"})
		}
	}
}

func TestCheckSignsItsRequestsToAlertmanager(t *testing.T) {
	awstest.Isolate(t)

	w := newWorld(t)
	w.alertmanager = awstest.RequireSignature("aps", awstest.UserKey, http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(rw).Encode(map[string]map[string]string{"config": {"original": worldRouting}})
	}))
	w.edit(`"ALERTMANAGER"`, `"ALERTMANAGER", sigv4: {region: `+awstest.Region+`}`)

	if out, code := w.check(); code != exitQuiet || !strings.Contains(out, "Everything is fine") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
}
