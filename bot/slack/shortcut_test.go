package slack

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
)

// The token must not go anywhere but to Slack, whatever a message says.
func TestFilesComeFromSlackOnly(t *testing.T) {
	for _, to := range []string{
		"", "http://files.slack.com/a", "https://files.slack.com.evil.example/a", "https://files.slack.com@evil.example/a",
		"https://user:pass@files.slack.com/a", "https://files.slack.com:8443/a", "https://evil.example/files.slack.com", "file:///etc/passwd",
		"https://169.254.169.254/latest", "//files.slack.com/a",
	} {
		if leadsTo(to, "", "files.slack.com") {
			t.Errorf("%s passes for Slack", to)
		}
	}
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the token left Slack") }))
	defer elsewhere.Close()
	if _, err := NewFiles(Config{BotToken: "xoxb-secret"}).Fetch(t.Context(), File{URL: elsewhere.URL}); !errors.Is(err, ErrFile) {
		t.Error(err)
	}
	if !leadsTo("https://files.slack.com/files-pri/T1-F1/download/a.log", "", "files.slack.com") {
		t.Error("Slack's own address was refused")
	}
}
