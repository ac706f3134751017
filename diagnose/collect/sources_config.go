package collect

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"github.com/prometheus/common/config"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// PrometheusConfig says where a cluster's metrics are and how to tell its
// series from those of other clusters.
type PrometheusConfig struct {
	// URL is the Prometheus API's base, with path prefix if there is one.
	URL string `yaml:"url"`
	// ExternalURL is the base for links that people open; empty = no links.
	ExternalURL string `yaml:"external_url"`
	// HTTP is Prometheus' standard client block: basic_auth, authorization,
	// oauth2, tls_config, proxy, http_headers, each secret also as a file.
	HTTP HTTPClient `yaml:"http_client"`
	// SigV4 signs requests for Amazon's managed Prometheus. A workspace's own URL needs none.
	SigV4 calls.AWSConfig `yaml:"sigv4"`
	// Selector holds the PromQL matchers of this cluster's series, for example
	// {cluster="kafka-prod"}. Mandatory as soon as two clusters answer.
	Selector string `yaml:"selector"`
	// BrokerID says how to read the broker id off a series; optional.
	BrokerID BrokerIDConfig `yaml:"broker_id"`
	// Dialect names the exporter configuration, for a cluster where it is not
	// recognised or where two are in use; empty = found by itself. The names are
	// those that a verdict gives: jmx-none, jmx-examples, strimzi, confluent, …
	Dialect string `yaml:"dialect"`
	// Overrides replaces the dialect's selector of a signal by another one,
	// without the cluster's matchers, which are added. Each override costs one
	// query more.
	Overrides map[diagnose.Signal]string `yaml:"overrides"`
	// MaxBodyBytes bounds one answer, in bytes; 0 = DefaultMaxBodyBytes.
	MaxBodyBytes int64 `yaml:"max_body_bytes"`
	// ClientSelector holds matchers for consumers' own metrics, which usually
	// carry other labels than the brokers'; empty = none.
	ClientSelector string `yaml:"client_selector"`
	// GroupSelector holds matchers for group exporters (kminion, kafka_exporter);
	// empty = those of Selector.
	GroupSelector string `yaml:"group_selector"`
	// PodSelector holds matchers for kube-state-metrics and cAdvisor; needed
	// where one Prometheus sees several Kubernetes clusters; empty = none.
	PodSelector string `yaml:"pod_selector"`
}

// SetDirectory makes relative file names in the HTTP block relative to dir, the
// configuration file's folder.
func (c *PrometheusConfig) SetDirectory(dir string) { c.HTTP.SetDirectory(dir) }

// LokiConfig says where a cluster's logs are. The zero value means: nowhere.
type LokiConfig struct {
	// URL is the Loki API's base, with path prefix if there is one.
	URL string `yaml:"url"`
	// HTTP is the same client block as Prometheus'; a tenant goes into
	// http_headers (X-Scope-OrgID).
	HTTP HTTPClient `yaml:"http_client"`
	// Queries are LogQL log queries, at most five. In double-quoted strings
	// {{group}}, {{broker}}, {{pod}} and {{cluster}} stand for the question's
	// values, escaped; {{group_re}} and so on for use in a regular expression. A
	// query whose value the question does not have is left out. One with
	// {{member_pod}} or {{member_namespace}} runs for each pod that lost a member.
	Queries []string `yaml:"queries"`
	// MaxLines bounds each query's lines; 0 = 5000, the default limit of Loki.
	MaxLines int `yaml:"max_lines"`
	// MaxBodyBytes bounds one answer; 0 = 16 MiB.
	MaxBodyBytes int64 `yaml:"max_body_bytes"`
}

// HTTPClient is [config.HTTPClientConfig] with a decoder that goccy/go-yaml can
// use in strict mode: left to itself, goccy stops at an inlined map inside that
// type.
type HTTPClient struct {
	config.HTTPClientConfig
}

// NewRoundTripper returns a transport with the block's login, TLS settings and headers.
func (h HTTPClient) NewRoundTripper() (http.RoundTripper, error) {
	return source.NewRoundTripper(h.HTTPClientConfig)
}

// CheckFileSizes returns an error if the block names a file beyond its limit.
func (h HTTPClient) CheckFileSizes() error { return source.CheckFileSizes(h.HTTPClientConfig) }

// ListSecretFiles names the files whose content is sent byte for byte.
func (h HTTPClient) ListSecretFiles() []string { return source.ListSecretFiles(h.HTTPClientConfig) }

var quotedValue = regexp.MustCompile("`[^`]*`")

// UnmarshalYAML reads the block with the decoder it was written for. Unknown
// fields are errors; their line numbers count from the block's first line.
func (h *HTTPClient) UnmarshalYAML(b []byte) error {
	c, err := config.LoadHTTPConfig(string(b))
	if err != nil && strings.Contains(err.Error(), "field sigv4 not found") {
		return errors.New("http_client: sigv4 belongs beside url, as prometheus.sigv4 or alertmanager.sigv4")
	}

	if err != nil {
		// The decoder quotes the beginning of a value in the wrong place: it may be a secret.
		return fmt.Errorf("http_client: %s", quotedValue.ReplaceAllString(err.Error(), "a value"))
	}

	h.HTTPClientConfig = *c
	return nil
}
