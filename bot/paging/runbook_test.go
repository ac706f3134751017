package paging

import (
	"maps"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAPageSaysWhereItsRunbookIs(t *testing.T) {
	const (
		own     = "https://wiki.example.com/kafka"
		command = "/kafka-diagnose playbook poll-interval"
	)

	for _, c := range []struct {
		name, runbookURL string
		withoutSlack     bool
		class            diagnose.Class
		link, command    string
	}{
		{"by default", "", false, diagnose.PollInterval, ClassPages + "poll-interval.md", command},
		{"an own copy", own, false, diagnose.PollInterval, own + "/poll-interval.md", command},
		{"a trailing slash", own + "/", false, diagnose.PollInterval, own + "/poll-interval.md", command},
		{"without Slack", own, true, diagnose.PollInterval, own + "/poll-interval.md", ""},
		{"without a cause", own, false, "", own + "/the-bot-itself.md", ""},
	} {
		config := &routing.Settings{RunbookURL: c.runbookURL}
		config.WithoutSlack = c.withoutSlack

		got := map[string]string{"description": "It stands still."}
		addRunbook(got, config, c.class)

		want := map[string]string{"description": "It stands still.", "runbook_url": c.link, "playbook_url": c.link}
		if c.command != "" {
			want["playbook_command"] = c.command
			want["description"] += "\nRunbook in Slack: " + c.command
		}
		if !maps.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", c.name, got, want)
		}
	}
}

func TestShippedAlertsLinkToTheOwnCopy(t *testing.T) {
	got := RedirectRunbooks(map[string]string{"http://a": "http://b"}, "https://wiki.example.com/kafka")
	if want := map[string]string{"http://a": "http://b", ClassPages: "https://wiki.example.com/kafka/"}; !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	written := map[string]string{ClassPages: "https://old.example.com/"}
	if got := RedirectRunbooks(written, "https://wiki.example.com/kafka"); !maps.Equal(got, written) {
		t.Errorf("the user's own rewrite became %q", got)
	}
}

func TestRunbookURLMustBeAFolder(t *testing.T) {
	for address, want := range map[string]string{
		"":                                 "",
		"https://wiki.example.com/kafka/":  "",
		"wiki.example.com/kafka":           "must start with http",
		"https://me:pw@wiki.example.com":   "user or password",
		"https://wiki.example.com/?page=1": "a folder's address",
		"https://wiki.example.com/{class}": "a folder's address",
	} {
		got := ""
		if err := CheckRunbookURL(address); err != nil {
			got = err.Error()
		}

		if (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", address, got, want)
		}
	}
}
