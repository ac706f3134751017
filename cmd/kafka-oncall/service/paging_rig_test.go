//go:build long || lab

package service

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/amdouble"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

// pageRoute groups alerts as the documented route for pages does.
var pageRoute = amdouble.Grouping{
	By:       []string{"incident", "team", "severity", "escalation"},
	Wait:     5 * time.Second,
	Interval: time.Minute,
	Repeat:   4 * time.Hour,
}

// pagerLog follows pages by their key, as PagerDuty does. A notification for a page that is open doesn't ring.
type pagerLog struct {
	pages []loggedPage
}

type loggedPage struct {
	key     string
	isOpen  bool
	history []string
}

func (l *pagerLog) add(key string, fires bool) {
	i := slices.IndexFunc(l.pages, func(page loggedPage) bool { return page.key == key })
	if i < 0 {
		i = len(l.pages)
		l.pages = append(l.pages, loggedPage{key: key})
	}

	page := &l.pages[i]
	switch {
	case fires && !page.isOpen:
		page.history = append(page.history, "rings")
	case !fires && page.isOpen:
		page.history = append(page.history, "resolves")
	}
	page.isOpen = fires
}

// list returns each key's history.
func (l *pagerLog) list() (histories []string) {
	for _, page := range l.pages {
		histories = append(histories, strings.Join(page.history, ", "))
	}
	return histories
}

// addMailer adds a second group of team shop, which reads the topic of orders.
func (c *company) addMailer() *scriptedkafka.Group {
	mailer := c.kafka.AddGroup("orders-mailer", "purchases", 2, 100_000, time.Now())
	time.Sleep(6 * time.Minute)
	return mailer
}

// silenceInAlertmanager makes a silence as a person would there.
func (c *company) silenceInAlertmanager(length time.Duration, matchers ...amdouble.Matcher) {
	c.t.Helper()

	body, err := json.Marshal(amdouble.Silence{
		Matchers: matchers, StartsAt: time.Now(), EndsAt: time.Now().Add(length), CreatedBy: "dora", Comment: "work",
	})
	check(c.t, err)

	answer, err := c.pager.RoundTrip(httptest.NewRequest(http.MethodPost, "/api/v2/silences", strings.NewReader(string(body))))
	check(c.t, err)
	defer answer.Body.Close()

	if answer.StatusCode != http.StatusOK {
		c.t.Fatalf("the silence gets %s", answer.Status)
	}
}

// usersAlert is an alert of the user's own on the lag of orders.
type usersAlert struct {
	Status      string            `json:"status"`
	Labels      map[string]string `json:"labels"`
	Fingerprint string            `json:"fingerprint,omitempty"`
	StartsAt    time.Time         `json:"startsAt"`
	EndsAt      time.Time         `json:"endsAt,omitzero"`
}

// leavePagingToOwnAlerts restarts the bot with post_alerted_incidents: false.
func (c *company) leavePagingToOwnAlerts() {
	c.restartWith("post_incidents: true", "post_incidents: true, post_alerted_incidents: false")
	time.Sleep(5 * time.Minute) // until it has seen the groups work again
}

// restartWith replaces a part of the configuration, and restarts the bot.
func (c *company) restartWith(old, replacement string) {
	config, err := os.ReadFile(filepath.Join(c.dir, "config.yaml"))
	check(c.t, err)

	c.write("config.yaml", strings.Replace(string(config), old, replacement, 1))
	c.restartAfter(0)
}

// fireLagAlert leaves out the label severity if it is "".
func (c *company) fireLagAlert(severity string) usersAlert {
	labels := map[string]string{"alertname": "OrdersLag", "cluster": "prod", "group": "orders"}
	if severity != "" {
		labels["severity"] = severity
	}

	alert := usersAlert{Status: "firing", Labels: labels, StartsAt: time.Now()}
	c.deliver(alert)
	return alert
}

func (c *company) resolveAlert(alert usersAlert) {
	alert.Status = "resolved"
	alert.EndsAt = time.Now()
	c.deliver(alert)
}

func (c *company) deliver(alert usersAlert) {
	c.t.Helper()

	body, err := json.Marshal(map[string]any{"version": "4", "status": alert.Status, "alerts": []usersAlert{alert}})
	check(c.t, err)

	if answer := c.request(http.MethodPost, "/webhook/alertmanager", "", string(body)); answer.Code >= 300 {
		c.t.Fatalf("the webhook gets %d %s", answer.Code, answer.Body)
	}
}
