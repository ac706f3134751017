package source

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/prometheus/common/config"
)

// HTTPClient is [config.HTTPClientConfig] with a decoder that goccy/go-yaml can
// use in strict mode: left to itself, goccy stops at an inlined map inside that
// type.
type HTTPClient struct {
	config.HTTPClientConfig
}

var quotedValue = regexp.MustCompile("`[^`]*`")

// UnmarshalYAML reads the block with the decoder it was written for. Unknown
// fields are errors; their line numbers count from the block's first line.
func (cfg *HTTPClient) UnmarshalYAML(b []byte) error {
	c, err := config.LoadHTTPConfig(string(b))
	if err != nil && strings.Contains(err.Error(), "field sigv4 not found") {
		return errors.New("http_client: sigv4 belongs beside url, as prometheus.sigv4 or alertmanager.sigv4")
	}

	if err != nil {
		// The decoder quotes the beginning of a value in the wrong place: it may be a secret.
		return fmt.Errorf("http_client: %s", quotedValue.ReplaceAllString(err.Error(), "a value"))
	}

	cfg.HTTPClientConfig = *c
	return nil
}
