package bot

import (
	"errors"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/httpapi"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// askEvery is how often an Asker is asked about the alerts of an incident.
const askEvery = 10 * time.Minute

// Deps are the server's neighbours. Collector, Poster, Responder and Playbooks
// must be there. With Config.WithoutSlack, Pagers replace Poster and Responder.
type Deps struct {
	Collector env.Collector
	// Limits are the thresholds by which evidence is judged.
	Limits    diagnose.Limits
	Poster    outbox.Poster
	Responder outbox.Responder
	Playbooks *playbooks.Set
	// Asker may be nil: then an incident whose alerts are no longer heard of ends as "unknown".
	Asker check.Asker
	// Silencer, Forms and People may be nil: then nothing is silenced, no form opened, and
	// nobody known to be in a user group.
	Silencer check.Silencer
	Forms    chat.Forms
	People   routing.People
	// Pagers get the incidents that Config.Incident.Paging names.
	Pagers []paging.Pager
	// MCP is served at /mcp to those who have a token of the API, and Reload at /-/reload; nil = not.
	MCP    http.Handler
	Reload func() error
	// Files may be nil: then only the text of messages is read.
	Files check.Files
	// BrokerOf resolves a scrape instance to a broker id; may be nil.
	BrokerOf func(cluster, instance string) (int32, bool)
	// Inventory tells by which names alerts may refer to a cluster; may be nil.
	Inventory func(cluster string) diagnose.Inventory
	// Requests takes commands and clicks over HTTP; nil = they come another way.
	Requests http.Handler
	// Connected reports whether commands and clicks arrive; nil = yes.
	Connected func() bool
	Ready     []httpapi.Check
	Log       *slog.Logger
	// Registry gets the metrics and is served on /metrics; nil = a new one.
	Registry *prometheus.Registry
	// Now, NewID and Classify are replaced in tests.
	Now      func() time.Time
	NewID    func() string
	Classify func(diagnose.Evidence, diagnose.Limits) diagnose.Diagnosis
	// Real returns how long d on the clock of Now really takes; nil = as long. The
	// demo plays faster than the clock on the wall.
	Real func(d time.Duration) time.Duration
}

func (d Deps) validate(cfg Config) error {
	canPage := len(d.Pagers) > 0 && cfg.Incident.Paging != incident.PageNone
	if cfg.WithoutSlack && !canPage {
		return errors.New("without Slack, incidents must be posted to Alertmanager")
	}

	canPost := cfg.WithoutSlack || (d.Poster != nil && d.Responder != nil)
	if d.Collector == nil || !canPost || d.Playbooks == nil {
		return errors.New("a collector, a poster, a responder and playbooks are needed")
	}

	return nil
}

func (d Deps) withDefaults() Deps {
	if d.Log == nil {
		d.Log = slog.New(slog.DiscardHandler)
	}
	if d.Registry == nil {
		d.Registry = prometheus.NewRegistry()
	}
	if d.Now == nil {
		d.Now = func() time.Time { return time.Now().UTC() }
	}
	if d.NewID == nil {
		d.NewID = newID
	}
	if d.Classify == nil {
		d.Classify = rules.Classify
	}
	if d.Real == nil {
		d.Real = func(wait time.Duration) time.Duration { return wait }
	}
	if d.Connected == nil {
		d.Connected = func() bool { return true }
	}

	return d
}

// The server finds these by type assertions, so a changed signature would switch a feature off silently.
var (
	_ outbox.Identified      = (*slack.Sender)(nil)
	_ outbox.DuplicateFinder = (*slack.Sender)(nil)
	_ chat.Uploader          = (*slack.Sender)(nil)
	_ chat.Zoned             = (*slack.People)(nil)
	_ check.SilenceLister    = alertmanager.Instances(nil)
	_ check.SilenceExpirer   = alertmanager.Instances(nil)
)
