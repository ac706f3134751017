package bot

import (
	"crypto/rand"
	"encoding/base32"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// Config is the server's part of the configuration file.
type Config struct {
	// Listen is the address of the HTTP server; "" = none (see Server.Handler).
	Listen string `yaml:"listen"`
	// WebConfigFile holds TLS and passwords for that address, as Prometheus' own servers
	// take them; "" = neither.
	WebConfigFile string `yaml:"web_config_file"`
	// Store is the database file, or the address of a PostgreSQL database.
	Store string `yaml:"store"`
	// StorePassword is the password for PostgreSQL.
	StorePassword secret.Text `yaml:"-"`
	// Config says where things go.
	routing.Config `yaml:",inline"`
	// WorkspaceURL makes links to messages, for example https://acme.slack.com. "" asks Slack.
	WorkspaceURL string `yaml:"workspace_url"`
	// Card is the user's own layout of an incident's card; see playbooks.ParseLayout.
	Card string `yaml:"card"`
	// Links rewrites the beginning of links in alerts: Prometheus often gives
	// itself a name that only its own host knows.
	Links map[string]string `yaml:"links"`
	// LinkHosts are the hosts that links in alerts may lead to, with their subdomains. The hosts that Links leads to
	// are allowed anyway. Anybody may have written an alert's link, and in the bot's message it looks like the bot's own.
	LinkHosts []string `yaml:"link_hosts"`
	// RunbookURL is the address of the user's copy of docs/classes. Pages link to it, and so do the cards of
	// shipped alerts.
	RunbookURL string `yaml:"runbook_url"`
	// Commands are shown in every step with their remedy, such as "restart-consumer". [playbooks.ReviewCommand] checks one.
	Commands map[string]string `yaml:"commands"`
	// WebhookTokens are the bearer tokens that may post alerts; none = open.
	WebhookTokens []secret.Text `yaml:"-"`
	// APITokens are the bearer tokens that may ask over HTTP; none = nobody may.
	APITokens []secret.Text       `yaml:"-"`
	Bounds    alertmanager.Bounds `yaml:"bounds"`
	// Rights say who may press which button.
	Rights routing.Rights `yaml:"rights"`
	// Incident holds the times of an incident's life.
	Incident incident.Policy `yaml:"incident"`
	// FirstVerdict is how long a new card waits for the first verdict before it is posted.
	FirstVerdict time.Duration `yaml:"first_verdict"`
	// CheckTimeout bounds one diagnosis; Parallel is how many run at once.
	CheckTimeout time.Duration `yaml:"look_timeout"`
	Parallel     int           `yaml:"parallel"`
	// JoinCommands is the time within which a person's repeated command joins the one under way.
	JoinCommands time.Duration `yaml:"join_commands"`
	// KeepEvidence is the number of evidence files kept per incident; Retention
	// is how long closed incidents are kept.
	KeepEvidence int           `yaml:"keep_evidence"`
	Retention    time.Duration `yaml:"retention"`
	// MaxNewThreads is how many incidents get a thread within ten minutes, and
	// MaxOpenIncidents how many are kept that are not closed. Alerts beyond them
	// are counted in one thread of their channel.
	MaxNewThreads    int `yaml:"max_new_threads"`
	MaxOpenIncidents int `yaml:"max_open_incidents"`
	// MaxInbox is how many deliveries may wait; beyond it the webhook answers 503.
	MaxInbox int64 `yaml:"max_inbox"`
	// MaxStoreBytes bounds the database file, 0 = the disk. When it is full the
	// webhook answers 503 until the clean-up has made room.
	MaxStoreBytes int64 `yaml:"max_store_bytes"`
	// LateAfter is the delay from which a message says that it is late.
	LateAfter time.Duration `yaml:"late_after"`
	// StopTimeout bounds a graceful stop.
	StopTimeout time.Duration `yaml:"stop_timeout"`
}

// DefaultConfig returns the documented defaults.
func DefaultConfig() Config {
	return Config{
		Listen:           ":8080",
		Store:            "kafka-oncall.db",
		Bounds:           alertmanager.DefaultBounds(),
		Config:           routing.Config{Labels: alertmanager.DefaultMapping(), Call: routing.Call{Again: 15 * time.Minute}},
		Incident:         incident.DefaultPolicy(),
		FirstVerdict:     5 * time.Second,
		CheckTimeout:     15 * time.Second,
		Parallel:         4,
		JoinCommands:     15 * time.Second,
		KeepEvidence:     20,
		Retention:        30 * 24 * time.Hour,
		MaxNewThreads:    20,
		MaxOpenIncidents: 500,
		MaxInbox:         50_000,
		MaxStoreBytes:    4 << 30,
		LateAfter:        30 * time.Second,
		StopTimeout:      10 * time.Second,
	}
}

// Validate says what is missing or cannot work.
func (c Config) Validate() error {
	var errs []error
	if c.Channel == "" && !c.WithoutSlack {
		errs = append(errs, errors.New("channel: name the Slack channel for alerts"))
	}

	if c.Store == "" {
		errs = append(errs, errors.New("store: name the database file"))
	}
	if err := store.CheckAddress(c.Store); err != nil {
		errs = append(errs, fmt.Errorf("store: %w", err))
	}

	if c.Parallel < 1 {
		errs = append(errs, fmt.Errorf("parallel: %d diagnoses at once is not enough, use at least 1", c.Parallel))
	}
	if c.CheckTimeout <= 0 {
		errs = append(errs, errors.New("look_timeout: must be above 0, for example 15s"))
	}
	if c.MaxNewThreads < 1 {
		errs = append(errs, errors.New("max_new_threads: must be at least 1, or no alert gets a thread"))
	}
	if c.MaxOpenIncidents < 1 {
		errs = append(errs, errors.New("max_open_incidents: must be at least 1, or no alert gets a thread"))
	}

	for i, route := range c.Routes {
		errs = append(errs, validateRoute(fmt.Sprintf("routes[%d]", i), route)...)
	}

	errs = append(errs, validateCall("call.who", c.Call.Who)...)
	errs = append(errs, c.validateTeams()...)
	errs = append(errs, validateRights(c.Rights)...)

	for i, host := range c.LinkHosts {
		if host == "" || strings.ContainsAny(host, "/:* ") {
			errs = append(errs, fmt.Errorf("link_hosts[%d]: %q is not a host's name, for example wiki.example.com", i, host))
		}
	}

	if err := paging.CheckRunbookURL(c.RunbookURL); err != nil {
		errs = append(errs, fmt.Errorf("runbook_url: %w", err))
	}

	for i, cluster := range c.Clusters {
		if cluster.Name == "" {
			errs = append(errs, fmt.Errorf("clusters[%d]: needs a name", i))
		}
	}

	if len(c.Incident.CheckTimes) > 0 && !slices.IsSorted(c.Incident.CheckTimes) {
		errs = append(errs, errors.New("incident.looks: must be in ascending order"))
	}

	return errors.Join(errs...)
}

// newID makes an incident id: 50 random bits in ten lower-case characters.
func newID() string {
	var random [7]byte
	_, _ = rand.Read(random[:])

	encoded := base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(random[:])
	return strings.ToLower(encoded)[:10]
}
