package slack

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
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

func TestAPIURLAdmitsTheHostsOfItsDomain(t *testing.T) {
	for _, c := range []struct {
		api, to string
		want    bool
	}{
		{"https://slack-gov.com/api/", "https://files.slack-gov.com/a", true},
		{"https://slack.com/api/", "https://files.slack.com/a", true},
		{"https://slack-gov.com/api/", "https://files.slack.com/a", false},
		{"https://slack-gov.com/api/", "http://files.slack-gov.com/a", false},
		{"https://proxy.example/api/", "https://files.proxy.example/a", false},
		{"https://proxy.example/api/", "https://files.slack.com/a", false},
	} {
		if got := leadsTo(c.to, ownHost(Config{APIURL: c.api}), "files.slack.com", "files.slack-gov.com"); got != c.want {
			t.Errorf("%s with api_url %s: admitted = %v", c.to, c.api, got)
		}
	}
}

// redirects stands in for the network. It leads from each address to the next, and serves a file at any other.
type redirects struct {
	chain     []string
	withToken []string
}

func (r *redirects) RoundTrip(req *http.Request) (*http.Response, error) {
	if req.Header.Get("Authorization") == "Bearer xoxb-secret" {
		r.withToken = append(r.withToken, req.URL.String())
	}

	answer := httptest.NewRecorder()
	if i := slices.Index(r.chain, req.URL.String()); i >= 0 && i+1 < len(r.chain) {
		http.Redirect(answer, req, r.chain[i+1], http.StatusFound)
	} else {
		answer.WriteString("a line")
	}

	resp := answer.Result()
	resp.Request = req
	return resp, nil
}

func TestRedirectsStayAmongSlacksFileHosts(t *testing.T) {
	const (
		files  = "https://files.slack.com/"
		origin = "https://files-origin.slack.com/"
	)

	for name, c := range map[string]struct {
		api   string
		chain []string
		// asked is how many addresses of the chain get the token. The file is read if all do.
		asked int
	}{
		"to the origin":         {"", []string{files + "a", origin + "a"}, 2},
		"three times":           {"", []string{files + "a", origin + "a", files + "b", origin + "b"}, 4},
		"four times":            {"", []string{files + "a", origin + "a", files + "b", origin + "b", files + "c"}, 4},
		"to another host":       {"", []string{files + "a", "https://files.example/a"}, 1},
		"there and back":        {"", []string{files + "a", origin + "a", "https://files.example/a", files + "b"}, 2},
		"to a page to log in":   {"", []string{files + "a", "https://shop.slack.com/?redir=a"}, 1},
		"without TLS":           {"", []string{files + "a", "http://files-origin.slack.com/a"}, 1},
		"the API's host, plain": {"https://slack.com/api/", []string{files + "a", "http://slack.com/a"}, 1},
	} {
		network := &redirects{chain: c.chain}
		fetcher := NewFiles(Config{BotToken: "xoxb-secret", APIURL: c.api})
		fetcher.client.Transport = network

		body, err := fetcher.Fetch(t.Context(), File{URL: c.chain[0]})
		if !slices.Equal(network.withToken, c.chain[:c.asked]) {
			t.Errorf("%s: the token went to %v", name, network.withToken)
		}

		if c.asked < len(c.chain) {
			if !errors.Is(err, ErrFile) {
				t.Errorf("%s: %v, want a refusal", name, err)
			}
			continue
		}
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if text, _ := io.ReadAll(body); string(text) != "a line" {
			t.Errorf("%s: read %q", name, text)
		}
	}
}

func TestOddFilesOfAMentionAreKept(t *testing.T) {
	attached := decodeAttached([]byte(`[{"id":"F1","file_access":"check_file_info"},{"name":"a.log","size":"big"}]`), nil, "UBOT")
	if attached == nil || len(attached.Files) != 2 || attached.Files[1].Name != "a.log" {
		t.Errorf("%+v", attached)
	}
	if attached := decodeAttached(nil, nil, "UBOT"); attached != nil {
		t.Errorf("a mention without files has %+v", attached)
	}
}
