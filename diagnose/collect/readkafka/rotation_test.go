package readkafka

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
)

func TestRotatedCommandConfigHoldsForNewConnections(t *testing.T) {
	_, port := startTLSBroker(t, tls.RequireAndVerifyClientCert, kfake.EnableSASL(), kfake.Superuser(mechScram5, "bot2", "new"))
	const base = "security.protocol=SASL_SSL\nssl.ca.location=ca.pem\nsasl.mechanisms=SCRAM-SHA-512\nssl.endpoint.identification.algorithm=none\n"
	const oldUser, newUser, identity = "sasl.username=bot\nsasl.password=old\n", "sasl.username=bot2\nsasl.password=new\n", "ssl.key.location=broker.pem\n"
	file, address := writeProperties(t, base+oldUser), "127.0.0.1"+port
	var log strings.Builder
	c, err := New(Config{BootstrapServers: []string{address}, CommandConfig: file}, slog.New(slog.NewTextHandler(&log, nil)), Options{})
	must(t, err)
	t.Cleanup(c.Close)
	connectWith := func(text string) error {
		must(t, os.WriteFile(file, []byte(text), 0o600))
		return c.AskAnew(t.Context(), 0, address)
	}
	if err := connectWith(base + newUser); err == nil || errors.Is(err, kerr.SaslAuthenticationFailed) {
		t.Errorf("without a certificate: %v", err)
	}
	if connectWith(base+identity+oldUser) == nil {
		t.Error("the old user got in")
	}
	must(t, connectWith(base+identity+newUser))
	for range 2 {
		must(t, connectWith(base)) // half written
	}
	if n := strings.Count(log.String(), "could not be read again"); n != 1 {
		t.Errorf("%d warnings, want 1:\n%s", n, &log)
	}
}

func TestRotatedClientSecretGoesOnlyToItsEndpoint(t *testing.T) {
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, secret, _ := r.BasicAuth()
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprintf(w, `{"access_token":"for-%s","expires_in":1}`, secret)
	}))
	defer provider.Close()
	text := func(path, secret string) string {
		return "security.protocol=SASL_PLAINTEXT\nsasl.mechanisms=OAUTHBEARER\nsasl.oauthbearer.client.id=bot\nsasl.oauthbearer.client.secret=" + secret +
			"\nsasl.oauthbearer.token.endpoint.url=" + provider.URL + path
	}
	cfg, err := Config{CommandConfig: writeProperties(t, text("/a", "first"))}.Resolve()
	must(t, err)
	m, err := cfg.SASL.mechanism(cfg.followSASL(nil))
	must(t, err)
	for _, step := range []struct{ path, secret, want string }{{"/a", "first", "first"}, {"/a", "second", "second"}, {"/b", "third", "second"}} {
		must(t, os.WriteFile(cfg.CommandConfig, []byte(text(step.path, step.secret)), 0o600))
		if _, hello, err := m.Authenticate(t.Context(), "broker"); err != nil || !strings.Contains(string(hello), "for-"+step.want) {
			t.Errorf("%+v: %q, %v", step, hello, err)
		}
	}
}
