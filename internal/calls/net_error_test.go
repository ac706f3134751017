package calls

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

func TestFailuresAreNamedWithoutTheirURL(t *testing.T) {
	untrusted := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(untrusted.Close)

	// As a proxy it wants a login, and as a server it hangs up.
	plain := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodConnect {
			panic(http.ErrAbortHandler)
		}
		w.WriteHeader(http.StatusProxyAuthRequired)
	}))
	t.Cleanup(plain.Close)
	address := plain.Listener.Addr().String()

	for want, c := range map[NetErrorKind]struct {
		url, detail string
		proxy       *url.URL
		isUnsent    bool
	}{
		BadCertificate: {url: untrusted.URL, detail: "x509", isUnsent: true},
		ProxyRefused:   {url: untrusted.URL, proxy: &url.URL{Scheme: "http", Host: address}, detail: "407", isUnsent: true},
		NotTLS:         {url: "https://" + address, isUnsent: true},
		Broken:         {url: plain.URL},
	} {
		client := http.Client{Transport: &http.Transport{Proxy: http.ProxyURL(c.proxy)}}
		response, err := client.Get(c.url + "/secret")
		if err == nil {
			response.Body.Close()
			t.Fatalf("got an answer, want %q", want)
		}

		got := ExplainNetError(err)
		if !errors.Is(got, want) || !strings.Contains(got.Error(), c.detail) || strings.Contains(got.Error(), "secret") {
			t.Errorf("got %q, want %q with %q", got, want, c.detail)
		}
		if IsUnsent(err) != c.isUnsent {
			t.Errorf("IsUnsent(%v) = %v", err, !c.isUnsent)
		}
	}
}
