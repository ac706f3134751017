package slack

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"strings"
	"time"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// Environment variables that hold the tokens when neither the config nor a
// file does.
const (
	EnvBotToken = "SLACK_BOT_TOKEN"
	EnvAppToken = "SLACK_APP_TOKEN"
	// EnvSigningSecret holds the signing secret.
	EnvSigningSecret = "SLACK_SIGNING_SECRET"
)

// Config is what the package needs to know. The yaml names are part of the
// product's config file.
type Config struct {
	// BotToken (xoxb-…) posts, edits and reads. AppToken (xapp-…) opens the
	// socket; without it there are no commands and no buttons. They are for
	// programs; configuration files use the files or the environment.
	BotToken     secret.Text `yaml:"-"`
	BotTokenFile string      `yaml:"bot_token_file"`
	AppToken     secret.Text `yaml:"-"`
	AppTokenFile string      `yaml:"app_token_file"`
	// SigningSecret is for those who may not open sockets: Slack then sends commands and
	// clicks over HTTP, to this server's /slack/.
	SigningSecret     secret.Text `yaml:"-"`
	SigningSecretFile string      `yaml:"signing_secret_file"`
	// CurrentSecrets, if set, is asked at each use in place of the three above, so that they can change.
	CurrentSecrets func() Secrets `yaml:"-" json:"-"`
	// DefaultChannel is the id of the channel for alerts that no route names.
	DefaultChannel string `yaml:"default_channel"`
	// AllowTeams are other workspaces or organisations, by their ids, whose people may ask and
	// press buttons too. Channels may be shared with other companies.
	AllowTeams []string `yaml:"allow_teams"`
	// APIURL replaces https://slack.com/api/ in tests and in the demo.
	APIURL string `yaml:"api_url"`
	// Connections is how many sockets are held at once, 1 to 4, 2 if zero: when
	// one reconnects, the other still takes commands.
	Connections int `yaml:"connections"`
	// Replicas: others are meant to be connected with the same app.
	Replicas bool `yaml:"-"`
	// Timeout bounds one call of the Web API; 10 s if zero.
	Timeout time.Duration `yaml:"timeout"`
	// Dial replaces the network in tests; nil in production.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error) `yaml:"-" json:"-"`
}

// Secrets are those of a [Config].
type Secrets struct{ BotToken, AppToken, SigningSecret secret.Text }

// Secrets returns those that hold now.
func (c Config) Secrets() Secrets {
	if c.CurrentSecrets != nil {
		return c.CurrentSecrets()
	}
	return Secrets{c.BotToken, c.AppToken, c.SigningSecret}
}

const (
	defaultTimeout     = 10 * time.Second
	defaultConnections = 2
	maxConnections     = 4
	// maxTokenFile bounds a token file; a token has about 100 bytes.
	maxTokenFile = 4096
)

// Resolve returns the config with tokens read from their files or, if neither
// is given, from the environment (lookup is os.Getenv), and with defaults
// filled in. Errors name the field and the file, never the token.
func (c Config) Resolve(lookup func(string) string) (Config, error) {
	var err error
	if c.BotToken, err = token("bot_token", c.BotToken, c.BotTokenFile, lookup(EnvBotToken)); err != nil {
		return c, err
	}

	if c.AppToken, err = token("app_token", c.AppToken, c.AppTokenFile, lookup(EnvAppToken)); err != nil {
		return c, err
	}
	if c.SigningSecret, err = token("signing_secret", c.SigningSecret, c.SigningSecretFile, lookup(EnvSigningSecret)); err != nil {
		return c, err
	}
	if c.Connections == 0 {
		c.Connections = defaultConnections
	}

	if c.Timeout == 0 {
		c.Timeout = defaultTimeout
	}

	return c, nil
}

func token(field string, given secret.Text, file, env string) (secret.Text, error) {
	switch {
	case given != "" && file != "":
		return "", fmt.Errorf("slack: both %s and %s_file are set; keep one", field, field)
	case given != "":
		return given, nil
	case file != "":
		return tokenFile(field, file)
	}

	return secret.Text(strings.TrimSpace(env)), nil
}

func tokenFile(field, file string) (secret.Text, error) {
	b, err := textfile.Read(file, maxTokenFile)
	if err != nil {
		return "", fmt.Errorf("slack: reading %s_file: %w", field, err)
	}
	return secret.Text(strings.TrimSpace(string(b))), nil
}

// channelID is how Slack writes ids of channels, private channels and direct
// messages.
var channelID = regexp.MustCompile(`^[CGD][A-Z0-9]{2,30}$`)

// teamID is how Slack writes ids of workspaces and of whole organisations.
var teamID = regexp.MustCompile(`^[TE][A-Z0-9]{2,30}$`)

// Validate reports every mistake in a resolved config, joined.
func (c Config) Validate() error {
	var errs []error
	if c.BotToken == "" {
		errs = append(errs, fmt.Errorf("slack: no bot token; set bot_token_file or %s (it starts with xoxb-)", EnvBotToken))
	} else if !strings.HasPrefix(c.BotToken.Reveal(), "xoxb-") {
		errs = append(errs, errors.New("slack: bot_token does not start with xoxb-; take “Bot User OAuth Token” from the app's page OAuth & Permissions"))
	}

	if c.AppToken != "" && !strings.HasPrefix(c.AppToken.Reveal(), "xapp-") {
		errs = append(errs, errors.New("slack: app_token does not start with xapp-; create an app-level token with connections:write on the app's page Basic Information"))
	}
	if c.AppToken != "" && c.SigningSecret != "" {
		errs = append(errs, errors.New("slack: signing_secret and app_token are both set; keep the app token for Socket Mode, or the secret for HTTP"))
	}
	if err := CheckChannel(c.DefaultChannel); c.DefaultChannel != "" && err != nil {
		errs = append(errs, fmt.Errorf("slack: default_channel: %w", err))
	}

	for i, t := range c.AllowTeams {
		if !teamID.MatchString(t) {
			errs = append(errs, fmt.Errorf("slack: allow_teams[%d]: %q is not a workspace's id like T0123ABCD; the log names the id of whoever is refused", i, clip(t, 60)))
		}
	}

	if c.Connections < 0 || c.Connections > maxConnections {
		errs = append(errs, fmt.Errorf("slack: connections is %d; allowed are 1 to %d (Slack ends the eleventh of an app)", c.Connections, maxConnections))
	}

	return errors.Join(errs...)
}

// CheckChannel says whether s is a channel id. Names are refused: edits and
// history need the id, and a channel can be renamed.
func CheckChannel(s string) error {
	if channelID.MatchString(s) {
		return nil
	}
	return fmt.Errorf("%q is not a channel id like C0123ABCD; in Slack open the channel's details, the id is at the bottom", clip(s, 60))
}

// httpClient is one client per use, so that a hanging call of one cannot use up
// the connections of another.
func (c Config) httpClient() *http.Client {
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.MaxIdleConnsPerHost = 4
	if c.Dial != nil {
		t.DialContext = c.Dial
		t.Proxy = nil
	}

	timeout := c.Timeout
	if timeout == 0 {
		timeout = defaultTimeout
	}

	return &http.Client{Transport: t, Timeout: timeout, CheckRedirect: noRedirect}
}

// noRedirect keeps a token or a message from following a redirect elsewhere.
func noRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// clientSource makes clients that have the current tokens, and share their connections.
type clientSource struct {
	connections apiClient
	secrets     func() Secrets
}

func (c Config) client() *clientSource {
	base := strings.TrimSuffix(cmp.Or(c.APIURL, slackapi.APIURL), "/") + "/"
	return &clientSource{apiClient{client: c.httpClient(), base: base}, c.Secrets}
}

func (c *clientSource) get() *slackapi.Client {
	s := c.secrets()
	return slackapi.New(s.BotToken.Reveal(),
		slackapi.OptionHTTPClient(c.connections),
		slackapi.OptionAppLevelToken(s.AppToken.Reveal()),
		slackapi.OptionAPIURL(c.connections.base),
	)
}
