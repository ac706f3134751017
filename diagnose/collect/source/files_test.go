package source

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/prometheus/common/config"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

func TestAFileThatGrowsLaterIsRefused(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()

	token := filepath.Join(t.TempDir(), "token")
	transport, err := HTTPClient{config.HTTPClientConfig{BearerTokenFile: token}}.NewRoundTripper()
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		content []byte
		want    error
	}{{[]byte("first"), nil}, {make([]byte, textfile.MaxSecret+1), textfile.ErrTooLarge}, {[]byte("second"), nil}} {
		if err := os.WriteFile(token, c.content, 0o600); err != nil {
			t.Fatal(err)
		}

		response, err := (&http.Client{Transport: transport}).Get(server.URL)
		if err == nil {
			response.Body.Close()
		}

		if !errors.Is(err, c.want) {
			t.Errorf("a token of %d bytes: got %v, want %v", len(c.content), err, c.want)
		}
	}
}
