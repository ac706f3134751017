// Package config reads and checks the configuration file.
package config

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/loki"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Config is the configuration file. Each component owns its own part; this
// File only puts them side by side. docs/config.reference.yaml shows every key.
type Config struct {
	// Server is the bot's part: its keys stand at the top of the file.
	Server bot.Config `yaml:",inline"`
	// StorePasswordFile holds PostgreSQL's password, where store is such a database.
	StorePasswordFile string `yaml:"store_password_file"`
	// ExternalURL is where Slack reaches this server without Socket Mode. Only check uses it.
	ExternalURL string        `yaml:"external_url"`
	Log         Log           `yaml:"log"`
	Webhook     webhookConfig `yaml:"webhook"`
	API         apiConfig     `yaml:"api"`
	Slack       slack.Config  `yaml:"slack"`
	Clusters    []Cluster     `yaml:"clusters"`
	// Alertmanager is asked whether an alert that is not heard of still fires, and told to
	// silence.
	Alertmanager alertmanagerConfig `yaml:"alertmanager"`
	// Limits are the thresholds of the rules.
	Limits diagnose.Limits `yaml:"limits"`
	// PlaybooksDir holds playbooks that replace or add to the built-in ones.
	PlaybooksDir string `yaml:"playbooks_dir"`
	// TeamsFile holds the teams, in place of this file.
	TeamsFile string       `yaml:"teams_file"`
	Reload    reloadConfig `yaml:"reload"`
	teamsDoc  *strictyaml.Document
	// isLocal says that it is for `serve --local`, and needsNoCluster that it is for a command that reads no Kafka.
	isLocal, needsNoCluster bool

	Doc *strictyaml.Document `yaml:"-"`
	// file is the configuration's own name, for problems and relative paths.
	File string `yaml:"-"`
}

// Log configures the server's own log.
type Log struct {
	// Level is debug, info, warn or error.
	Level string `yaml:"level"`
	// Format is json or text.
	Format string `yaml:"format"`
}

type webhookConfig struct {
	// BearerTokenFiles hold one token each; any of them may post, so that one
	// can replace another.
	BearerTokenFiles []string `yaml:"bearer_token_files"`
	// Open lets everybody post who reaches the port. Without it the server wants a
	// token, or an address that only this machine reaches.
	Open bool `yaml:"open"`
}

type apiConfig struct {
	// BearerTokenFiles hold one token each; any of them may ask. Without one the API is off.
	BearerTokenFiles []string `yaml:"bearer_token_files"`
}

// Cluster is one Kafka cluster.
type Cluster struct {
	// Name is the cluster's name in alerts and messages.
	Name       string           `yaml:"name"`
	Kafka      readkafka.Config `yaml:"kafka"`
	Prometheus prom.Config      `yaml:"prometheus"`
	// Loki is where logs are; without a url they are not read.
	Loki loki.Config `yaml:"loki"`
	// Connect is where Kafka Connect answers; without a url it is not asked.
	Connect connect.Config `yaml:"connect"`
	// Window is the span to judge, at least 1 min; fetch sessions are always
	// judged over at least 6 min.
	Window time.Duration `yaml:"window"`
	// Budget is the time for one diagnosis.
	Budget time.Duration `yaml:"budget"`
	// Channels are where commands about this cluster are taken; empty =
	// everywhere. A command there means this cluster.
	Channels []string `yaml:"channels"`
	// Groups say which groups are ignored, and how far behind they may be.
	Groups watch.GroupPolicies `yaml:"groups"`
	// Topics say which topics may fall silent without a card.
	Topics watch.TopicPolicies `yaml:"topics"`
	// Watch sets the pace of the background watcher of groups.
	Watch watchConfig `yaml:"watch"`
	// History bounds what is read of __consumer_offsets.
	History History `yaml:"history"`
}

// History bounds what is read of __consumer_offsets; 0 = the default.
type History struct {
	// MaxMB is the most that one diagnosis fetches.
	MaxMB int `yaml:"max_mb"`
	// OnDemand stops the server from following the topic.
	OnDemand bool `yaml:"on_demand"`
	// FollowKBPerSecond caps the following.
	FollowKBPerSecond int `yaml:"follow_kb_per_second"`
}

// FollowRate is the value for [watch.Config].
func (h History) FollowRate() int64 {
	if h.OnDemand {
		return -1
	}
	return int64(h.FollowKBPerSecond) * 1e3
}

// watchConfig is the pace of a watcher; 0 = its defaults.
type watchConfig struct {
	// Interval is the time between two lists of all groups.
	Interval time.Duration `yaml:"interval"`
	// Full is the longest time after which a group is described anew.
	Full time.Duration `yaml:"full"`
	// OpenThreads lets the bot open a thread for trouble that it finds itself.
	OpenThreads bool `yaml:"open_threads"`
}

// Environment variables that replace keys of the file.
const (
	EnvConfig       = "KAFKA_ONCALL_CONFIG"
	EnvListen       = "KAFKA_ONCALL_LISTEN"
	envExternalURL  = "KAFKA_ONCALL_EXTERNAL_URL"
	EnvStore        = "KAFKA_ONCALL_STORE"
	envChannel      = "KAFKA_ONCALL_CHANNEL"
	envPlaybooksDir = "KAFKA_ONCALL_PLAYBOOKS_DIR"
	EnvLogLevel     = "KAFKA_ONCALL_LOG_LEVEL"
)

// Default is the configuration before any file is read.
func Default() Config {
	return Config{
		Server:       bot.DefaultConfig(),
		Log:          Log{Level: "info", Format: "json"},
		Alertmanager: alertmanagerConfig{PostAlerted: true},
		Limits:       diagnose.DefaultLimits(),
	}
}

// maxConfigFile bounds the configuration file.
const maxConfigFile = 1 << 20

// Load reads a configuration file. The error holds every problem found,
// one a line, as file:line:column: key: what is wrong.
func Load(file string, getenv func(string) string) (Config, error) {
	return LoadEdited(file, getenv, func(*Config) error { return nil })
}

// LoadEdited is [Load] with a change, such as that of a flag, made before the checks.
func LoadEdited(file string, getenv func(string) string, edit func(*Config) error) (Config, error) {
	data, err := textfile.Read(file, maxConfigFile)
	if err != nil {
		return Config{}, fmt.Errorf("read the configuration: %w", err)
	}

	c := Default()
	c.File = file
	doc, ps := strictyaml.Decode(file, data, &c)

	if len(ps) > 0 {
		return c, playbooks.Problems(ps)
	}

	c.Doc = doc
	c.override(getenv)
	c.relativeTo(filepath.Dir(file))

	if err := edit(&c); err != nil {
		return c, err
	}

	for i := range c.Clusters {
		c.Clusters[i].WithDefaults()
		c.Clusters[i].Kafka, _ = c.Clusters[i].Kafka.Resolve() // check reports the error, with its place
		c.Server.Clusters = append(c.Server.Clusters, routing.Cluster{Name: c.Clusters[i].Name, Channels: c.Clusters[i].Channels, OpenThreads: c.Clusters[i].Watch.OpenThreads})
	}

	if c.Server.Channel == "" {
		c.Server.Channel = c.Slack.DefaultChannel
	}

	c.chooseOutlets(getenv)

	ps = c.loadTeams()
	if c.isLocal {
		c.Server.Teams = listLocalTeams(c.Server.Teams)
	}

	if ps = append(ps, c.check()...); len(ps) > 0 {
		return c, playbooks.Problems(ps)
	}

	return c, nil
}

// override puts the environment over the file.
func (c *Config) override(getenv func(string) string) {
	for key, target := range map[string]*string{
		EnvListen: &c.Server.Listen, envExternalURL: &c.ExternalURL, EnvStore: &c.Server.Store,
		envChannel: &c.Server.Channel, envPlaybooksDir: &c.PlaybooksDir, EnvLogLevel: &c.Log.Level,
	} {
		if v := getenv(key); v != "" {
			*target = v
		}
	}
}

// relativeTo makes the file names in the configuration relative to its folder,
// so that it works from wherever the program was started.
func (c *Config) relativeTo(dir string) {
	join := func(p *string) {
		if *p != "" && !filepath.IsAbs(*p) {
			*p = filepath.Join(dir, *p)
		}
	}

	for i := range c.Webhook.BearerTokenFiles {
		join(&c.Webhook.BearerTokenFiles[i])
	}

	for i := range c.API.BearerTokenFiles {
		join(&c.API.BearerTokenFiles[i])
	}

	join(&c.PlaybooksDir)
	join(&c.TeamsFile)
	join(&c.Server.WebConfigFile)
	join(&c.StorePasswordFile)
	c.Alertmanager.HTTP.SetDirectory(dir)
	join(&c.Slack.BotTokenFile)
	join(&c.Slack.AppTokenFile)
	join(&c.Slack.SigningSecretFile)

	for i := range c.Clusters {
		c.Clusters[i].Prometheus.HTTP.SetDirectory(dir)
		c.Clusters[i].Loki.HTTP.SetDirectory(dir)
		c.Clusters[i].Connect.HTTP.SetDirectory(dir)
		k := &c.Clusters[i].Kafka

		for _, p := range []*string{
			&k.CommandConfig, &k.TLS.CAFile, &k.TLS.CertFile, &k.TLS.KeyFile, &k.SASL.PasswordFile,
			&k.SASL.OAuth.TokenFile, &k.SASL.OAuth.CAFile, &k.SASL.OAuth.ClientSecretFile,
		} {
			join(p)
		}
	}
}

// ReadTokens reads files that hold one token each.
func ReadTokens(files []string) ([]secret.Text, error) {
	var tokens []secret.Text
	for _, f := range files {
		b, err := textfile.Read(f, textfile.MaxSecret)
		if err != nil {
			return nil, err
		}

		t := strings.TrimSpace(string(b))
		if t == "" {
			return nil, fmt.Errorf("%s is empty", f)
		}

		tokens = append(tokens, secret.Text(t))
	}

	return tokens, nil
}

// StorePassword reads the database's password; without a file there is none, and PostgreSQL's
// own variables count.
func (c Config) StorePassword() (secret.Text, error) {
	if c.StorePasswordFile == "" {
		return "", nil
	}

	b, err := textfile.Read(c.StorePasswordFile, textfile.MaxSecret)
	if err != nil {
		return "", fmt.Errorf("read the database's password: %w", err)
	}

	return secret.Text(strings.TrimSpace(string(b))), nil
}

// WithDefaults fills in the window and the budget.
func (c *Cluster) WithDefaults() {
	if c.Window == 0 {
		c.Window = 10 * time.Minute
	}
	if c.Budget == 0 {
		c.Budget = 10 * time.Second
	}
}

// Cluster picks a cluster by name; the only one needs none.
func (c Config) Cluster(name string) (Cluster, error) {
	var names []string
	for _, x := range c.Clusters {
		if x.Name == name || (name == "" && len(c.Clusters) == 1) {
			return x, nil
		}
		names = append(names, x.Name)
	}

	if name == "" {
		return Cluster{}, fmt.Errorf("name a cluster with --cluster: %s", strings.Join(names, ", "))
	}

	return Cluster{}, fmt.Errorf("there is no cluster %q in %s%s; it has: %s", name, c.File, say.DidYouMean(name, names), strings.Join(names, ", "))
}

// IsProblems tells a faulty file from one that cannot be read.
func IsProblems(err error) bool {
	var ps playbooks.Problems
	return errors.As(err, &ps)
}
