package alertmanager

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestTLSAndDNSErrorsAreNamed(t *testing.T) {
	plainServer := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(plainServer.Close)

	tlsServer := httptest.NewUnstartedServer(http.NotFoundHandler())
	tlsServer.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert, MaxVersion: tls.VersionTLS12} // 1.3 refuses only after the handshake
	tlsServer.StartTLS()
	t.Cleanup(tlsServer.Close)

	failToDial := func(err error) *http.Client {
		dial := func(context.Context, string, string) (net.Conn, error) {
			return nil, &net.OpError{Op: "dial", Err: err}
		}
		return &http.Client{Transport: &http.Transport{DialContext: dial}}
	}

	for want, c := range map[string]struct {
		url    string
		client *http.Client
	}{
		"its host name can't be resolved":             {plainServer.URL, failToDial(&net.DNSError{IsTimeout: true})},
		"its TLS certificate was not accepted: x509:": {tlsServer.URL, plainServer.Client()},
		"it refused the TLS connection: tls:":         {tlsServer.URL, tlsServer.Client()},
		"it speaks http, not https":                   {strings.Replace(plainServer.URL, "http", "https", 1), tlsServer.Client()},
		"no connection":                               {plainServer.URL, failToDial(net.ErrClosed)},
	} {
		client := NewClient(c.url+"/secret", c.client)
		_, listErr := client.Alerts(t.Context())

		for _, err := range []error{listErr, client.PostAlerts(t.Context(), nil)} {
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
				t.Errorf("got %v, want %q without the URL", err, want)
			}
		}
	}
}
