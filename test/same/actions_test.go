//go:build same

package same

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// settle lets the bot answer. The odd length keeps the next action away from every tick.
func (o *office) settle() {
	time.Sleep(6*time.Second + 1013*time.Microsecond)
}

func (o *office) request(method, path, token, body string) {
	request := httptest.NewRequestWithContext(o.t.Context(), method, path, strings.NewReader(body))
	request.Header.Set("Authorization", "Bearer "+token)

	answer := httptest.NewRecorder()
	o.server.Handler().ServeHTTP(answer, request)

	o.events.add("http %s %s %s\n%d %v\n%s", method, path, body, answer.Code, answer.Header(), answer.Body)
	o.settle()
}

func (o *office) get(paths ...string) {
	for _, path := range paths {
		o.request(http.MethodGet, path, apiToken, "")
	}
}

func newAlert(name string, more labels) alert {
	all := labels{"alertname": name, "cluster": clusterName, "severity": "warning"}
	maps.Copy(all, more)

	return alert{
		Labels:      all,
		Annotations: labels{"summary": name + " fires", "runbook_url": "https://wiki.example.com/" + name},
		Fingerprint: fmt.Sprintf("%.8x", sha256.Sum256([]byte(formatLine(all)))),
		StartsAt:    time.Now(),
	}
}

func newLagAlert(group string) alert {
	return newAlert("KafkaGroupLagGrows", labels{"group": group})
}

// fire sends the alerts in one webhook, and returns them for resolve.
func (o *office) fire(alerts ...alert) []alert {
	o.deliver("firing", time.Time{}, alerts)
	return alerts
}

func (o *office) resolve(alerts []alert) {
	o.deliver("resolved", time.Now(), alerts)
}

func (o *office) deliver(status string, end time.Time, alerts []alert) {
	type member struct {
		alert
		Status string `json:"status"`
	}

	var members []member
	for _, sent := range alerts {
		sent.EndsAt = end
		o.alertmanager.keep(sent)
		members = append(members, member{sent, status})
	}

	webhook := map[string]any{"version": "4", "status": status, "groupKey": alerts[0].Labels["alertname"], "alerts": members}
	o.request(http.MethodPost, "/webhook/alertmanager", "", formatLine(webhook))
}

// person is somebody in a channel. What they can't do fails the story, which goes on so that the dump shows why.
type person struct {
	*office
	user, channel string
}

func (o *office) anna() person {
	return person{o, slackdouble.DefaultUser, slackdouble.DefaultChannel}
}

func (p person) did(_ *slackdouble.Delivery, err error) {
	p.t.Helper()
	if err != nil {
		p.t.Errorf("at %s: %v", time.Now().Format(time.TimeOnly), err)
	}
	p.settle()
}

// card returns the timestamp of the newest card in the channel whose first line has the text.
func (p person) card(text string) string {
	p.t.Helper()
	for _, message := range slices.Backward(p.slack.Messages(p.channel)) {
		headline, _, _ := strings.Cut(message.Terminal(), "\n")
		isCard := len(message.Buttons()) > 0
		if isCard && strings.Contains(headline, text) {
			return message.TS
		}
	}

	p.t.Errorf("at %s: no card says %q", time.Now().Format(time.TimeOnly), text)
	return ""
}

func (p person) command(lines ...string) {
	p.t.Helper()
	for _, line := range lines {
		p.did(p.slack.Command(p.user, p.channel, "/kafka-diagnose "+line))
	}
}

// say mentions the bot in a thread, or with "" in the channel.
func (p person) say(thread string, lines ...string) {
	p.t.Helper()
	for _, line := range lines {
		p.did(p.slack.Mention(p.user, p.channel, thread, line))
	}
}

// sayWithFiles puts two rows into the inbox. A command goes first, so that the worker pauses and finds both in one batch.
func (p person) sayWithFiles(thread, text string, files ...slackdouble.File) {
	p.t.Helper()
	_, err := p.slack.Command(p.user, p.channel, "/kafka-diagnose help")
	check(p.t, err)

	time.Sleep(time.Millisecond)
	p.did(p.slack.MentionWithFiles(p.user, p.channel, thread, text, files...))
}

// press presses buttons of a card, by their labels or actions.
func (p person) press(card string, buttons ...string) {
	p.t.Helper()
	for _, button := range buttons {
		p.did(p.slack.Click(p.user, p.channel, card, button))
	}
}

// follow presses buttons of answers. It takes each from the newest message with a label that begins so.
func (p person) follow(beginnings ...string) {
	p.t.Helper()
	for _, beginning := range beginnings {
		message, label := p.findButton(beginning)
		p.press(message, label)
	}
}

// confirm presses the first button of the newest answer.
func (p person) confirm() {
	p.t.Helper()
	p.follow("")
}

func (p person) findButton(beginning string) (message, label string) {
	for _, entry := range slices.Backward(p.slack.Journal(0)) {
		if entry.Message == nil || entry.Message.Channel != p.channel {
			continue
		}

		// The bot edits cards all the time, so an edit makes no message the newest.
		if beginning == "" && entry.Kind == slackdouble.Edited {
			continue
		}

		for _, button := range entry.Message.Buttons() {
			if strings.HasPrefix(button.Label, beginning) {
				return entry.Message.TS, button.Label
			}
		}
	}
	return "", beginning
}

// submit fills in the open form, by the labels of its fields.
func (p person) submit(values labels) {
	p.t.Helper()
	p.did(p.slack.Submit(p.user, values))
}

func (p person) useShortcut(thread, text string, files ...slackdouble.File) {
	p.t.Helper()
	message, err := p.slack.Attach(p.user, p.channel, thread, text, files...)
	p.did(nil, err)
	p.did(p.slack.Shortcut(p.user, p.channel, message, "Diagnose these logs"))
}
