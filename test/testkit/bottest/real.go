package bottest

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// Silencer stands in for Alertmanager: it keeps silences, and knows what fires.
type Silencer struct {
	Made   []alertmanager.Silence
	Refuse error
	Firing bool
	Deaf   bool
}

// Silence keeps a silence.
func (k *Silencer) Silence(_ context.Context, s alertmanager.Silence, _ time.Time) error {
	if k.Refuse == nil {
		k.Made = append(k.Made, s)
	}
	return k.Refuse
}

// StillFiring answers as Alertmanager does about its alerts.
func (k *Silencer) StillFiring(_ context.Context, fps []string) (incident.Asked, error) {
	if !k.Firing || k.Deaf {
		return incident.Asked{Known: !k.Deaf}, nil
	}
	a := incident.Asked{Known: true, Firing: fps}
	for _, s := range k.Made {
		for _, fp := range fps {
			if s.Ends.After(time.Now()) {
				a.Muted = append(a.Muted, incident.Suppressed{Fingerprint: fp, By: s.By, Until: s.Ends})
			}
		}
	}
	return a, nil
}

// Private is the last thing that one person was told.
func (r *Real) Private(user string) *slackdouble.Message {
	r.T.Helper()
	all := r.Double.PrivateTo(user, slackdouble.DefaultChannel)
	if len(all) == 0 {
		r.T.Fatalf("%s was told nothing; log:\n%s", user, r.Log)
	}
	return all[len(all)-1]
}

// Press presses a button of a message and lets its answer come.
func (r *Real) Press(user string, m *slackdouble.Message, button string) {
	r.T.Helper()
	if _, err := r.Double.Click(user, m.Channel, m.TS, button); err != nil {
		r.T.Fatal(err)
	}
	Pass(2 * time.Second)
}

// Open presses a button behind More and returns the form.
func (r *Real) Open(user, button string) *slackdouble.Modal {
	r.T.Helper()
	r.Press(user, r.Double.Messages(slackdouble.DefaultChannel)[0], "More")
	r.Press(user, r.Private(user), button)
	m := r.Double.Modal(user)
	if m == nil {
		r.T.Fatalf("no form is open; last told: %s; log:\n%s", r.Private(user).Text, r.Log)
	}
	return m
}

// Submit fills in the form that is open.
func (r *Real) Submit(user string, values map[string]string) {
	r.T.Helper()
	if _, err := r.Double.Submit(user, values); err != nil {
		r.T.Fatal(err)
	}
	Pass(3 * time.Second)
}

// LastReply is the newest line of the first thread.
func (r *Real) LastReply() string {
	card := r.Double.Messages(slackdouble.DefaultChannel)[0]
	all := r.Double.Thread(card.Channel, card.TS)
	return all[len(all)-1].Text
}

// Real is a server with the real Slack packages against the strict double.
type Real struct {
	*Rig
	Double *slackdouble.Server
	socket context.CancelFunc
	// am may be nil: no Alertmanager is configured.
	Alertmanager *Silencer
	// collector may be nil: then it is the oracle.
	Collector env.Collector
}

// NewReal has the double's default workspace.
func NewReal(t *testing.T) *Real {
	t.Helper()
	return NewRealWith(t, slackdouble.Options{})
}

// NewRealWith has the app's real manifest in a workspace of the test's choice.
func NewRealWith(t *testing.T, o slackdouble.Options) *Real {
	t.Helper()
	manifest, err := os.ReadFile(evidencetest.RepoPath("deploy/slack/manifest.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	o.Manifest = manifest
	d, err := slackdouble.StartInMemory(o)
	if err != nil {
		t.Fatal(err)
	}
	r := &Real{Rig: NewRig(t), Double: d}
	r.Config.Channel, r.Config.Fallback = slackdouble.DefaultChannel, ""
	return r
}

// Up starts the server and its socket, as cmd does.
func (r *Real) Up() {
	r.T.Helper()
	set, err := playbooks.Default()
	if err != nil {
		r.T.Fatal(err)
	}
	log := slog.New(slog.NewTextHandler(&locked{w: r.Log}, nil))
	cfg := slack.Config{
		BotToken: slackdouble.DefaultBotToken, AppToken: slackdouble.DefaultAppToken, DefaultChannel: r.Config.Channel,
		APIURL: r.Double.APIURL(), Dial: r.Double.Dial(), Connections: 1, Timeout: 10 * time.Second,
	}
	var socket *slack.Socket
	sender := slack.NewSender(cfg, log, nil)
	deps := bot.Deps{
		Collector: r.Oracle, Classify: r.Oracle.Classify, Poster: sender, Responder: slack.NewResponder(cfg, log, nil), Playbooks: set, Log: log,
		Forms: sender, People: slack.NewPeople(cfg, nil), Files: slack.NewFiles(cfg), NewID: func() string { r.ids++; return fmt.Sprintf("inc%d", r.ids) },
		Asker: r.Asker, Connected: func() bool { return socket.Ready() },
	}
	if r.Alertmanager != nil {
		deps.Silencer, deps.Asker = r.Alertmanager, r.Alertmanager
	}
	if r.Collector != nil {
		deps.Collector = r.Collector
	}
	r.Server, err = bot.New(r.Config, deps)
	if err != nil {
		r.T.Fatal(err)
	}
	socket = slack.NewSocket(cfg, r.Server, log, nil)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() { defer close(ended); _ = socket.Run(ctx) }()
	r.socket = func() { cancel(); <-ended }
	r.Begin()
}

// Down stops the socket and the server.
func (r *Real) Down() {
	r.socket()
	r.Stop()
}

// Close ends everything and asks the double what it thinks.
func (r *Real) Close() {
	r.Down()
	r.Double.Close()
	for _, v := range r.Double.Audit() {
		asked := slices.ContainsFunc(r.Config.Call.Who, func(who string) bool { return strings.HasSuffix(v, "the text mentions <@"+who+">") })
		if !asked {
			r.T.Errorf("the double complains: %s", v)
		}
	}
	for _, m := range r.Double.UnusedFaults() {
		r.T.Errorf("a fault of %s was never met", m)
	}
	for _, secret := range []string{slackdouble.DefaultBotToken, slackdouble.DefaultAppToken, "/response/"} {
		if strings.Contains(r.Log.String(), secret) {
			r.T.Errorf("%q stands in the log", secret)
		}
	}
}

// Shown prints the channel: cards by their text, replies indented.
func (r *Real) Shown() string {
	var b strings.Builder
	for _, m := range r.Double.Messages(slackdouble.DefaultChannel) {
		if m.ThreadTS != "" {
			continue
		}
		b.WriteString(firstWords(m) + "\n")
		for _, reply := range r.Double.Thread(m.Channel, m.TS)[1:] {
			b.WriteString("  ")
			if reply.Broadcast {
				b.WriteString("! ")
			}
			b.WriteString(firstWords(reply) + "\n")
		}
	}
	return b.String()
}

// SayUrgency has every diagnosis find one cause, with figures that grow each minute.
func (r *Real) SayUrgency(u diagnose.Urgency) {
	r.Oracle.Change(func(o *Oracle) {
		o.Say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
			d := NewDiagnosis(diagnose.ProcessGone, diagnose.Confirmed)
			d.Findings[0].Urgency, d.Findings[0].Headline = u, fmt.Sprintf("%d records wait", time.Now().Unix()/60)
			d.Findings[0].Summary = d.Findings[0].Headline + "." // a card keeps the headline of an eviction
			return d, nil
		}
	})
}

// OpenCard starts the server, with anna on call, and returns the card of a first alert.
func (r *Real) OpenCard(u diagnose.Urgency) *slackdouble.Message {
	r.Config.Call = routing.Call{Who: []string{slackdouble.DefaultUser}, Again: 15 * time.Minute}
	r.SayUrgency(u)
	r.Up()
	r.Post(Webhook(Lagging("orders")))
	Pass(10 * time.Second)
	return r.Double.Messages(slackdouble.DefaultChannel)[0]
}

// KeepMentions returns the messages that mention somebody.
func KeepMentions(all []*slackdouble.Message) []*slackdouble.Message {
	return slices.DeleteFunc(all, func(m *slackdouble.Message) bool {
		return !strings.HasSuffix(m.Text, " <@"+slackdouble.DefaultUser+">")
	})
}

// SilenceList is an Alertmanager that knows no alert, and these silences.
type SilenceList struct {
	Silencer
	InForce alertmanager.Silences
}

// Silences returns those in force.
func (l *SilenceList) Silences(context.Context) (alertmanager.Silences, error) {
	return l.InForce, nil
}
