package alertmanager

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestHandWrittenAlertTakesTheWebhooksStatus(t *testing.T) {
	for webhook, wantFiring := range map[string]bool{
		`{"alerts":[{"labels":{"alertname":"A"}}]}`:                                       true,
		`{"alerts":[{"labels":{"alertname":"A"}}],"status":"resolved"}`:                   false,
		`{"alerts":[{"labels":{"alertname":"A"},"status":"resolved"}]}`:                   false,
		`{"status":"resolved","alerts":[{"labels":{"alertname":"A"},"status":"firing"}]}`: true,
		`{"status":{"code":1},"alerts":[{"labels":{"alertname":"A"}}]}`:                   true,
	} {
		if alert := decodeOK(t, webhook, DefaultBounds()).Alerts[0]; alert.Firing != wantFiring {
			t.Errorf("%s: firing is %v", webhook, alert.Firing)
		}
	}
}

func TestRefusalShowsAWebhookThatIsAccepted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sink := &keeper{}
		handler := &Handler{Sink: sink, Bounds: DefaultBounds(), Log: slog.New(slog.DiscardHandler)}
		post := func(webhook string) string {
			answer := httptest.NewRecorder()
			handler.ServeHTTP(answer, httptest.NewRequest(http.MethodPost, "/", strings.NewReader(webhook)))
			return answer.Body.String()
		}

		_, example, _ := strings.Cut(post(`{}`), "this is enough: ")
		if refusal := post(example); refusal != "" {
			t.Fatalf("%s: %s", example, refusal)
		}

		if alert := sink.kept[0].Alerts[0]; !alert.Firing || !alert.StartsAt.Equal(time.Now()) {
			t.Errorf("it should fire from its arrival on: %+v", alert)
		}
	})
}
