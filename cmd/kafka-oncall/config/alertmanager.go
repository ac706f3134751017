package config

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// alertmanagerConfig is where to ask when an alert is not heard of any more, and where
// alerts are silenced.
type alertmanagerConfig struct {
	// URL is the base, for example http://alertmanager:9093; empty = the end of
	// such an incident stays "unknown", and there is no button to silence.
	URL string `yaml:"url"`
	// URLs are all instances of one Alertmanager cluster.
	URLs []string          `yaml:"urls"`
	HTTP source.HTTPClient `yaml:"http_client"`
	// SigV4 signs requests for Amazon's managed Alertmanager. A workspace's own URL needs none.
	SigV4 calls.AWSConfig `yaml:"sigv4"`
	// PostIncidents posts the bot's incidents as alerts.
	PostIncidents bool `yaml:"post_incidents"`
	// PostAlerted includes the trouble for which a user's own alert fires. It is on by default, because the bot can't
	// know whether that alert has reached a pager. It has no effect without PostIncidents.
	PostAlerted bool `yaml:"post_alerted_incidents"`
}

// ListURLs returns url and urls, each once.
func (c alertmanagerConfig) ListURLs() (all []string) {
	for _, u := range append([]string{c.URL}, c.URLs...) {
		if u != "" && !slices.Contains(all, u) {
			all = append(all, u)
		}
	}
	return all
}

// chooseOutlets decides where incidents go. Slack is off only if nothing speaks of it, so that a forgotten token is an error.
func (c *Config) chooseOutlets(getenv func(string) string) {
	if !c.Alertmanager.PostIncidents {
		return
	}
	if c.Server.Incident.Paging = incident.PageOwn; c.Alertmanager.PostAlerted {
		c.Server.Incident.Paging = incident.PageAll
	}
	c.Server.WithoutSlack = !c.hasSlackToken(getenv) && c.Server.Channel == ""
}

func (c Config) hasSlackToken(getenv func(string) string) bool {
	return c.Slack.BotTokenFile+c.Slack.BotToken.Reveal()+getenv(slack.EnvBotToken) != ""
}

func (k *checker) checkAlertmanager(c alertmanagerConfig) {
	check := func(field, address string, mustWork bool) {
		switch u, err := url.Parse(address); {
		case err == nil && u.User != nil:
			k.add(field, "must not contain a user or password; use http_client.basic_auth")
		case mustWork && !IsWebAddress(address):
			k.add(field, "must start with http:// or https:// and name a host")
		}
	}

	check("alertmanager.url", c.URL, c.URL != "" && c.PostIncidents)
	for i, address := range c.URLs {
		check(fmt.Sprintf("alertmanager.urls[%d]", i), address, true)
	}

	if c.PostIncidents && len(c.ListURLs()) == 0 {
		k.add("alertmanager.post_incidents", `needs urls, for example urls: ["http://alertmanager:9093"]`)
	}

	if err := c.HTTP.CheckFileSizes(); err != nil {
		k.add("alertmanager.http_client", "%v", err)
	}

	k.checkAlertmanagerSigV4(c)
}

func (k *checker) checkAlertmanagerSigV4(c alertmanagerConfig) {
	if c.SigV4 == (calls.AWSConfig{}) {
		return
	}

	hasOtherLogin := c.HTTP.BasicAuth != nil || c.HTTP.Authorization != nil || c.HTTP.OAuth2 != nil
	if hasOtherLogin {
		k.add("alertmanager.sigv4", "can't be used beside basic_auth, authorization or oauth2")
	}

	for _, address := range c.ListURLs() {
		if _, err := calls.SignAWSRequests(http.DefaultTransport, address, c.SigV4); err != nil {
			k.add("alertmanager.sigv4", "%v", err)
			return
		}
	}
}

// checkSlack reports what is wrong with its tokens, and how to do without it.
func (k *checker) checkSlack(c Config, getenv func(string) string) {
	resolved, err := c.Slack.Resolve(getenv)
	if err == nil {
		err = resolved.Validate()
	}

	if err == nil || c.Server.WithoutSlack {
		return
	}

	lines := strings.Split(err.Error(), "\n")
	switch {
	case c.hasSlackToken(getenv):
	case c.Alertmanager.PostIncidents:
		lines[0] += ". To run without Slack, remove channel"
	default:
		lines[0] += ". Incidents must go somewhere: to run without Slack, set alertmanager.post_incidents"
	}

	for _, line := range lines {
		k.errs("slack", errors.New(strings.TrimPrefix(line, "slack: ")))
	}
}

// NewAlertmanager makes a client for each instance.
func NewAlertmanager(c alertmanagerConfig) (all alertmanager.Instances, err error) {
	for _, address := range c.ListURLs() {
		client, err := c.NewClient(address)
		if err != nil {
			return nil, fmt.Errorf("set up Alertmanager: %w", err)
		}
		all = append(all, alertmanager.NewClient(address, client))
	}

	return all, nil
}

// NewClient builds the HTTP client for one instance. It signs its requests where Amazon needs that.
func (c alertmanagerConfig) NewClient(address string) (*http.Client, error) {
	client, err := NewHTTPClient(c.HTTP)
	if err != nil {
		return nil, err
	}

	client.Transport, err = calls.SignAWSRequests(client.Transport, address, c.SigV4)
	if err != nil {
		return nil, fmt.Errorf("sigv4: %w", err)
	}

	return client, nil
}

// NewHTTPClient builds a client that follows no redirect.
func NewHTTPClient(c source.HTTPClient) (*http.Client, error) {
	transport, err := c.NewRoundTripper()
	if err != nil {
		return nil, err
	}

	// Headers with secrets would go along to another host.
	refuseRedirect := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

	return &http.Client{Transport: transport, CheckRedirect: refuseRedirect}, nil
}
