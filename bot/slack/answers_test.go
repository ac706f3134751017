package slack

import (
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// oddFields are parts of a message on which Slack and slack-go's types disagree, or may one day.
var oddFields = map[string]string{
	"an attachment's id as a string":     `"attachments":[{"id":"a1"}]`,
	"an attachment's colour as a number": `"attachments":[{"color":16711680}]`,
	"a new element in a context block":   `"blocks":[{"type":"context","elements":[{"type":"hologram"}]}]`,
	"a new element in an actions block":  `"blocks":[{"type":"actions","elements":[{"type":"hologram"}]}]`,
	"a file's size as a string":          `"files":[{"size":"12"}]`,
	"a list as metadata's payload":       `"metadata":{"event_type":"deploy","event_payload":[]}`,
	"a word as metadata":                 `"metadata":"none"`,
	"a number as its thread":             `"thread_ts":1.5`,
}

// newCannedSender gets the same answer to every call.
func newCannedSender(t *testing.T, answer string) *Sender {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, answer)
	}))
	t.Cleanup(server.Close)
	return NewSender(Config{BotToken: "xoxb-1", APIURL: server.URL + "/api"}, slog.New(slog.DiscardHandler), nil)
}

func TestOddMessagesHideNoPost(t *testing.T) {
	const own = `{"ts":"2.2","thread_ts":"1.1","metadata":{"event_type":"kafka_oncall_post","event_payload":{"incident_id":"inc-1","seq":7}}}`
	edit := reply("1.1", 7)
	edit.UpdateTS = "2.2"
	for name, odd := range oddFields {
		page := `{"ok":true,"messages":[{"ts":"3.3",` + odd + `},null,"x",` + own + `]}`
		for kind, p := range map[string]Post{"root": cardPost(7), "reply": reply("1.1", 7), "edit": edit} {
			got, found, err := newCannedSender(t, page).Find(t.Context(), p, time.Now())
			if want := (Posted{Channel: channel, TS: "2.2", Threaded: true}); err != nil || !found || got != want {
				t.Errorf("%s, %s: Find = %+v, %v, %v", name, kind, got, found, err)
			}
		}
		if copies, err := newCannedSender(t, page).Copies(t.Context(), cardPost(8), time.Now()); err != nil || len(copies) > 0 {
			t.Errorf("%s: Copies of another post = %+v, %v", name, copies, err)
		}
	}
}

// Slack echoes a message that it took, and may add a channel's newest one to what it says of that.
func TestOddMessagesFailNoOtherCall(t *testing.T) {
	edit := cardPost(2)
	edit.UpdateTS = "1.1"
	for name, odd := range oddFields {
		message := `{"ts":"1.1",` + odd + `}`
		for _, p := range []Post{cardPost(1), edit} {
			s := newCannedSender(t, `{"ok":true,"channel":"`+channel+`","ts":"1.1","message":`+message+`}`)
			if got, err := s.Send(t.Context(), p); err != nil || got.TS != "1.1" {
				t.Errorf("%s: Send = %+v, %v", name, got, err)
			}
		}
		if err := newCannedSender(t, `{"ok":true,"channel":{"is_member":true,"latest":`+message+`}}`).Reach(t.Context(), channel); err != nil {
			t.Errorf("%s: Reach = %v", name, err)
		}
	}
}

func TestAnAnswerThatCannotBeDecodedIsNoBrokenConnection(t *testing.T) {
	_, _, err := newCannedSender(t, `{"ok":true,"messages":[],"has_more":"no"}`).Find(t.Context(), cardPost(1), time.Now())
	if _, retry := errors.AsType[*RetryError](err); !retry || !strings.Contains(err.Error(), "could not be decoded") || !strings.Contains(err.Error(), "has_more") {
		t.Errorf("Find = %v", err)
	}
}
