package preflight

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

func TestAnUntrustedCertificateOfSlackIsNamed(t *testing.T) {
	proxy := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(proxy.Close)

	setup := Setup{Slack: slack.Config{BotToken: "xoxb-1", APIURL: proxy.URL + "/api"}}
	got := setup.checkSlack(t.Context())

	if len(got) != 1 || !strings.Contains(got[0].What, "certificate") || !strings.Contains(got[0].Fix, "SSL_CERT_FILE") {
		t.Errorf("got %v, want the certificate and its variable", got)
	}
}
