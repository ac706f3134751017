package routing

import (
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Settings are the configuration with what is built from it. The fields mean what they do in bot.Config.
// A reload replaces them as a whole, and nobody changes them.
type Settings struct {
	Config
	Rights Rights

	Playbooks *playbooks.Set
	// Layout is nil for the usual one.
	Layout *playbooks.Layout
	// Mapping is the compiled form of Labels.
	Mapping alertmanager.Mapping

	WorkspaceURL string
	Links        map[string]string
	LinkHosts    []string
	RunbookURL   string

	WebhookTokens []secret.Text
	APITokens     []secret.Text
	Bounds        alertmanager.Bounds

	Incident         incident.Policy
	MaxNewThreads    int
	MaxOpenIncidents int

	FirstVerdict time.Duration
	CheckTimeout time.Duration
	Parallel     int
	JoinCommands time.Duration
	LateAfter    time.Duration

	KeepEvidence int
	Retention    time.Duration
	// IsShared says that the database is PostgreSQL, so that there may be another replica.
	IsShared bool
}

// CurrentSettings holds the settings in force.
type CurrentSettings = atomic.Pointer[Settings]

// Rights name the user groups that may press a button, by their ids. A button without
// a group is everybody's.
type Rights struct {
	Acknowledge  []string `yaml:"acknowledge"`
	Done         []string `yaml:"done"`
	Look         []string `yaml:"look"`
	Silence      []string `yaml:"silence"`
	WrongVerdict []string `yaml:"wrong_verdict"`
}

// LinksTo reports whether a link in an alert may lead to a host: that of one of Links, or one in a domain of LinkHosts.
func (s *Settings) LinksTo(host string) bool {
	for _, link := range s.Links {
		parsed, err := url.Parse(link)
		if err != nil || parsed.Hostname() == "" {
			continue
		}
		if strings.EqualFold(parsed.Hostname(), host) {
			return true
		}
	}

	host = strings.ToLower(host)
	return slices.ContainsFunc(s.LinkHosts, func(domain string) bool {
		domain = strings.ToLower(domain)
		return host == domain || strings.HasSuffix(host, "."+domain)
	})
}
