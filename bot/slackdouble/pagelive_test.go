package slackdouble

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func typeOn(page http.Handler, text string) *httptest.ResponseRecorder {
	body := fmt.Sprintf(`{"Channel":%q,"Text":%q}`, DefaultChannel, text)
	request := httptest.NewRequest(http.MethodPost, "http://127.0.0.1/do", strings.NewReader(body))
	request.Header.Set("X-Slack-Double", "1")

	answer := httptest.NewRecorder()
	page.ServeHTTP(answer, request)
	return answer
}

func TestOutsideTextStaysText(t *testing.T) {
	const markup = `"><script>alert(1)</script>`
	check := func() Checks {
		return Checks{Results: []Check{{About: markup, What: markup, Fix: markup, Run: []string{markup}}}}
	}

	d := filled(t)
	d.Attach(DefaultUser, DefaultChannel, "", markup, File{Name: markup})
	for _, path := range []string{"/checks", "/fragment"} {
		shown := get(d.Page(Front{Live: &Live{Check: check}}), "localhost", path).Body.String()
		if strings.Contains(shown, "<script") || !strings.Contains(shown, "&#34;&gt;&lt;script&gt;") {
			t.Errorf("%s: %s", path, shown)
		}
	}

	link := string(messageHTML(&Message{Text: "<https://x.example/🔴|graph>"}))
	if !strings.Contains(link, `href="https://x.example/🔴"`) {
		t.Errorf("a circle has broken the link: %s", link)
	}
}

func TestLongPasteBecomesAFile(t *testing.T) {
	page := filled(t).Page(Front{})
	log := strings.Repeat("/app/main.go:12 <b>failed</b>\n", 5000) + "end"
	typeOn(page, log)

	file := get(page, "localhost", "/download/F00000001")
	if file.Body.String() != log || file.Header().Get("Content-Disposition") != "attachment; filename=pasted.log" {
		t.Errorf("got %d of %d bytes, with %v", file.Body.Len(), len(log), file.Header())
	}

	for want, text := range map[string]string{
		"paste a longer log after @kafka-oncall": "/kafka-diagnose\n" + log,
		"over 4 MB":                              strings.Repeat(log, 30),
	} {
		if got := typeOn(page, text).Body.String(); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
