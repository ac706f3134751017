package demo

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/service"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// stack plays one incident of the demo: the server as `serve` builds it, with a
// recording in Kafka's place and a double in Slack's.
type stack struct {
	scenario Scenario
	about    diagnose.Target
	clock    *Clock
	player   *Player
	slack    *slackdouble.Server
	service  *service.Service
	// onAlert hears that the alert fires or is resolved, before the bot does.
	onAlert func(at time.Time, words string)
	// stop ends the play, and returns once the bot's address is free.
	stop func()
}

// A scenario begins a little in the past and soon catches up, so that the first reply needn't be waited for.
const beginsAgo, catchesUpWithin = 30 * time.Second, 2 * time.Second

func newStack(p Scenario, listen, dir string, log *slog.Logger) (*stack, error) {
	rec, err := LoadRecording(p.Name)
	if err != nil {
		return nil, err
	}

	// Moved to the moment of the repair, the evictions that later checks remember would pass for new ones.
	rec.KeepsTimes = p.expect.Trigger() != ""
	t := &stack{scenario: p, about: rec.Snapshots[0].Target, clock: NewClock(beginsAgo, catchesUpWithin, p.repairTakes+p.heals+confirmsWithin)}
	t.onAlert = func(time.Time, string) {}
	t.player = NewPlayer(rec, t.clock.Now)

	// Nobody else on this machine knows the tokens.
	tokens := slack.Config{BotToken: secret.Text("xoxb-" + rand.Text()), AppToken: secret.Text("xapp-" + rand.Text())}
	t.slack, err = slackdouble.Start("127.0.0.1:0", slackdouble.Options{
		Stamp: t.clock.Now, BotToken: tokens.BotToken.Reveal(), AppToken: tokens.AppToken.Reveal(),
	})
	if err != nil {
		return nil, err
	}

	tokens.APIURL = t.slack.APIURL()
	tokens.Connections = 1
	if err := t.buildService(tokens, listen, filepath.Join(dir, rand.Text()+".db"), log); err != nil {
		t.slack.Close()
		return nil, err
	}

	return t, nil
}

// buildService builds the server.
func (t *stack) buildService(tokens slack.Config, listen, store string, log *slog.Logger) error {
	cfg := config.Default()
	cfg.Server.Listen = listen
	cfg.Server.Store = store
	cfg.Server.Channel = slackdouble.DefaultChannel
	cfg.Server.Clusters = []routing.Cluster{{Name: Cluster}}
	cfg.Server.Call.Who = []string{slackdouble.DefaultUser}
	cfg.Server.FirstVerdict = time.Minute // no card before the verdict, which comes at once
	words, err := playbooks.Default()
	if err != nil {
		return err
	}

	if cfg.Slack, err = tokens.Resolve(func(string) string { return "" }); err != nil {
		return err
	}

	t.service, err = service.New(cfg, &service.Clusters{}, words, prometheus.NewRegistry(), log, func(d *bot.Deps) {
		d.Collector = t.player
		d.Now = t.clock.Now
		d.Real = t.clock.Real
		d.Silencer = noSilencer{}
	})

	return err
}

// noSilencer stands in for an Alertmanager: the script sends all alerts itself.
type noSilencer struct{}

// Silence does nothing, and says that it worked.
func (noSilencer) Silence(context.Context, alertmanager.Silence, time.Time) error { return nil }

// ExpireSilences does the same.
func (noSilencer) ExpireSilences(context.Context, string) error { return nil }

// run plays until the context ends.
func (t *stack) run(ctx context.Context) error {
	defer t.slack.Close()

	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return t.service.Run(ctx) })
	g.Go(func() error { return t.playAlerts(ctx) })

	if err := g.Wait(); err != nil && !errors.Is(err, context.Canceled) {
		return err
	}

	return nil
}

// clearsAfter is how long the alert goes on firing when its cause is gone.
const clearsAfter = 6 * time.Second

// healsWithin is how soon the checks after a repair have been played.
const healsWithin = 6 * time.Second

// playAlerts has the alert fire, and end when the incident is over: by itself, or as soon as
// somebody says that the next step is done.
func (t *stack) playAlerts(ctx context.Context) error {
	if err := t.awaitReady(ctx); err != nil {
		return fmt.Errorf("wait for the server: %w", err)
	}

	started := t.clock.Now()
	t.onAlert(started, "alert fires: "+t.nameAlert())
	if err := t.sendAlert(ctx, started, time.Time{}); err != nil {
		return fmt.Errorf("send the alert: %w", err)
	}

	wait := t.scenario.heals
	if t.scenario.passes {
		if err := t.awaitWords(ctx, wording.TitleWhy); err != nil {
			return err
		}
	} else {
		if err := t.playRepair(ctx); err != nil {
			return err
		}
		wait = cmp.Or(t.scenario.lingers, clearsAfter)
	}

	t.clock.Spend(healsWithin)

	// The bot sleeps by the clock's earlier pace. A repeat of the alert wakes it.
	if err := t.sendAlert(ctx, started, time.Time{}); err != nil {
		return fmt.Errorf("repeat the alert: %w", err)
	}

	select {
	case <-time.After(t.clock.Real(wait)):
	case <-ctx.Done():
		return ctx.Err()
	}

	ended := t.clock.Now()
	t.onAlert(ended, "alert resolved: "+t.nameAlert())
	if err := t.sendAlert(ctx, started, ended); err != nil {
		return fmt.Errorf("end the alert: %w", err)
	}

	return nil
}

// playRepair goes on with the recordings of the repaired cluster, once the card has taken up a press of Done.
func (t *stack) playRepair(ctx context.Context) error {
	if err := t.slack.Wait(ctx, "a step that is done", t.hasTakenUpDone); err != nil {
		return err
	}

	t.clock.Skip(t.scenario.repairTakes)
	t.player.Fix()
	return nil
}

func (t *stack) hasTakenUpDone() bool {
	changeLog := t.slack.Journal(0)
	pressed := slices.IndexFunc(changeLog, func(e slackdouble.Entry) bool {
		return e.Kind == slackdouble.Clicked && strings.HasPrefix(e.Detail, "Done")
	})

	return pressed >= 0 && slices.ContainsFunc(changeLog[pressed:], func(e slackdouble.Entry) bool { return e.Kind == slackdouble.Edited })
}

// awaitWords waits until the bot has written them, in a new message or an edit.
func (t *stack) awaitWords(ctx context.Context, words string) error {
	return t.slack.Wait(ctx, strconv.Quote(words), func() bool {
		return slices.ContainsFunc(t.slack.Journal(0), func(e slackdouble.Entry) bool {
			return e.Message != nil && e.Message.Bot && strings.Contains(e.Message.Terminal(), words)
		})
	})
}

func (t *stack) awaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()

	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()

	for t.service.Server.Addr() == nil || !t.service.Receiver.Ready() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}

	return nil
}

// label is the expected class as the card's last line has it.
func (t *stack) label() string { return say.Cause(t.scenario.expect) }

func saysEnd(m *slackdouble.Message) bool {
	return strings.HasPrefix(m.Text, "Over") || strings.HasPrefix(m.Text, "Fixed") || strings.Contains(m.Text, ". Over. ")
}

// isLastCard reports whether a card has nothing more to say. One that is Over may yet become Fixed.
func (p Scenario) isLastCard(card *slackdouble.Message) bool {
	if p.showsFix {
		return strings.HasPrefix(card.Text, "Fixed")
	}
	return saysEnd(card) && !strings.Contains(card.Terminal(), string(diagnose.Provisional))
}

// askInThread mentions the bot under a card, and waits for its answer.
func (t *stack) askInThread(ctx context.Context, card *slackdouble.Message, question string) error {
	if _, err := t.slack.Mention(slackdouble.DefaultUser, card.Channel, card.TS, question); err != nil {
		return fmt.Errorf("ask in the thread: %w", err)
	}
	return t.slack.Wait(ctx, "an answer in the thread", func() bool {
		thread := t.slack.Thread(card.Channel, card.TS)
		return slices.IndexFunc(thread, func(m *slackdouble.Message) bool { return !m.Bot }) < len(thread)-1
	})
}

// verifyThread waits for the right verdict, presses Done where there is something to do, and
// waits for the end of the incident.
func (t *stack) verifyThread(ctx context.Context) error {
	var last string
	err := t.slack.Wait(ctx, "the diagnosis", func() bool {
		if cards := t.slack.Messages(slackdouble.DefaultChannel); len(cards) > 0 {
			last = cards[0].Terminal()
		}
		return strings.Contains(last, "playbook: "+t.label())
	})

	if err != nil {
		return fmt.Errorf("the expected cause was %q; the thread ends with: %s", t.label(), last)
	}

	card := t.slack.Messages(slackdouble.DefaultChannel)[0]

	// A person reads why before doing anything, too.
	if err := t.awaitWords(ctx, wording.TitleWhy); err != nil {
		return fmt.Errorf("the thread should say why: %w", err)
	}

	if !t.scenario.passes {
		if err := t.askInThread(ctx, card, sleepQuestion); err != nil {
			return err
		}
		if _, err := t.slack.Click(slackdouble.DefaultUser, card.Channel, card.TS, string(richtext.ActionDone)); err != nil {
			return fmt.Errorf("press Done: %w", err)
		}
	}

	err = t.slack.Wait(ctx, "the end", func() bool {
		thread := t.slack.Thread(card.Channel, card.TS)
		told := t.scenario.passes || slices.ContainsFunc(thread[1:], saysEnd) // only who has acted gets a reply
		return told && t.scenario.isLastCard(thread[0])
	})

	if err != nil {
		return fmt.Errorf("the thread should say that it's over: %w", err)
	}
	if n := len(t.slack.Messages(slackdouble.DefaultChannel)); n > 1 {
		return fmt.Errorf("%d roots were posted for one incident", n)
	}

	callsOnCall := func(remark string) bool { return strings.HasSuffix(remark, "mentions <@"+slackdouble.DefaultUser+">") }
	if wrong := slices.DeleteFunc(t.slack.Audit(), callsOnCall); len(wrong) > 0 {
		return fmt.Errorf("these calls break Slack's rules: %s", strings.Join(wrong, "; "))
	}

	return nil
}

// confirmsWithin is the time that the bot needs for a second healthy check, which turns a card green.
const confirmsWithin = 90 * time.Second
