package source

import (
	"cmp"
	"maps"
	"net/http"
	"slices"

	"github.com/prometheus/common/config"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// NewRoundTripper is Prometheus' transport for an http_client block, with a limit on the files that the block names.
func (cfg HTTPClient) NewRoundTripper() (http.RoundTripper, error) {
	if err := cfg.CheckFileSizes(); err != nil {
		return nil, err
	}

	next, err := config.NewRoundTripperFromConfig(cfg.HTTPClientConfig, "kafka-oncall")
	if err != nil {
		return nil, err
	}

	return &fileChecker{next: next, cfg: cfg}, nil
}

// fileChecker checks the files before each request, because Prometheus' transport reads them anew each time.
type fileChecker struct {
	next http.RoundTripper
	cfg  HTTPClient
}

// RoundTrip implements [http.RoundTripper].
func (c *fileChecker) RoundTrip(req *http.Request) (*http.Response, error) {
	if err := c.cfg.CheckFileSizes(); err != nil {
		if req.Body != nil {
			_ = req.Body.Close() // a RoundTripper has to, even if it fails
		}
		return nil, err
	}

	return c.next.RoundTrip(req)
}

// CheckFileSizes refuses an http_client block that names too large a file. Prometheus' transport would read it whole.
func (cfg HTTPClient) CheckFileSizes() error {
	return cmp.Or(
		textfile.CheckSizes(textfile.MaxSecret, cfg.ListSecretFiles()...),
		textfile.CheckSizes(textfile.MaxCertificates, listCertificateFiles(cfg)...),
	)
}

// ListSecretFiles names the files whose content Prometheus' transport sends, byte for byte.
func (cfg HTTPClient) ListSecretFiles() []string {
	files := []string{cfg.BearerTokenFile}
	if cfg.BasicAuth != nil {
		files = append(files, cfg.BasicAuth.UsernameFile, cfg.BasicAuth.PasswordFile)
	}
	if cfg.Authorization != nil {
		files = append(files, cfg.Authorization.CredentialsFile)
	}
	if cfg.OAuth2 != nil {
		files = append(files, cfg.OAuth2.ClientSecretFile)
	}

	if cfg.HTTPHeaders != nil {
		headers := cfg.HTTPHeaders.Headers
		for _, name := range slices.Sorted(maps.Keys(headers)) {
			files = append(files, headers[name].Files...)
		}
	}

	return dropUnset(files)
}

func listCertificateFiles(cfg HTTPClient) []string {
	files := []string{cfg.TLSConfig.CAFile, cfg.TLSConfig.CertFile, cfg.TLSConfig.KeyFile}
	if oauth := cfg.OAuth2; oauth != nil {
		files = append(files, oauth.ClientCertificateKeyFile, oauth.TLSConfig.CAFile, oauth.TLSConfig.CertFile, oauth.TLSConfig.KeyFile)
	}

	return dropUnset(files)
}

func dropUnset(files []string) []string {
	return slices.DeleteFunc(files, func(name string) bool { return name == "" })
}
