package slack

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestUploadSendsTheFileAlone(t *testing.T) {
	received := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/upload" {
			body, _ := io.ReadAll(r.Body)
			received <- r.Header.Get("Authorization") + string(body)
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprintf(w, `{"ok":true,"file_id":"F1","upload_url":"http://%s/upload"}`, r.Host)
	}))
	defer server.Close()
	s := NewSender(Config{APIURL: server.URL + "/api/", BotToken: "xoxb-made-up"}, slog.New(slog.DiscardHandler), nil)
	if err := s.Upload(t.Context(), "C1", "1.2", []Upload{{Name: "a.txt", Body: []byte("content")}}); err != nil {
		t.Fatal(err)
	}
	if got := <-received; got != "content" {
		t.Errorf("received %q", got)
	}
}
