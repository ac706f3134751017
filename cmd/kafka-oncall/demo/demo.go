// Package demo plays recorded incidents through the real bot, with a local page in Slack's place.
package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/service"
)

// AnyPort is a free port on loopback.
const AnyPort = "127.0.0.1:0"

// purpose says in one sentence what the demo shows.
const purpose = "A Slack bot for Apache Kafka: an alert arrives or somebody types /kafka-diagnose, and it names the cause and the playbook's next step."

// Options are the flags of `kafka-oncall demo`.
type Options struct {
	Scenario string
	Once     bool
	Listen   string
	Page     string
	Verbose  bool
}

// Run plays p once, or serves the page until the context ends.
func Run(ctx context.Context, p Scenario, f Options, stdout, stderr io.Writer) error {
	dir, err := os.MkdirTemp("", "kafka-oncall-demo-")
	if err != nil {
		return fmt.Errorf("make a folder for the demo: %w", err)
	}
	defer os.RemoveAll(dir)

	log := slog.New(slog.DiscardHandler)
	if f.Verbose {
		log = service.NewLogger(stderr, config.Log{Level: "debug", Format: "text"})
	}

	ctx, stop := context.WithCancel(ctx)
	defer stop()

	g, ctx := errgroup.WithContext(ctx)
	d := &demo{dir: dir, log: log, out: stdout, ctx: ctx, group: g, listen: map[string]string{p.Name: f.Listen}, open: map[string]*stack{}}
	if f.Once {
		g.Go(func() error {
			defer stop()
			return d.playOnce(ctx, p)
		})
	} else if err := d.showPage(ctx, f.Page, p); err != nil {
		return err
	}

	if err := g.Wait(); err != nil && !errors.Is(err, context.Canceled) {
		return err
	}

	return nil
}

// demo has a stack for each incident. One opens when somebody first asks for it.
type demo struct {
	dir   string
	log   *slog.Logger
	out   io.Writer
	ctx   context.Context //nolint:containedctx // stacks outlive the request that opens them
	group *errgroup.Group
	// listen has the bots' addresses by scenario; the others take any port.
	listen map[string]string

	mu   sync.Mutex
	open map[string]*stack
}

func (d *demo) printf(format string, args ...any) { _, _ = fmt.Fprintf(d.out, format, args...) }

// readingTime is how long the page takes for an incident that waits for no button.
const readingTime = 3 * time.Minute

// startStack returns the one that plays p, on the page.
func (d *demo) startStack(p Scenario) (*stack, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	if t := d.open[p.Name]; t != nil {
		return t, nil
	}

	d.printf("Playing: %s.\n", p.Title)
	t, err := d.newStack(p)
	if err != nil {
		return nil, err
	}

	if p.passes {
		t.clock.SlowDown(readingTime)
	}

	ctx, cancel := context.WithCancel(d.ctx)
	ended := make(chan struct{})
	t.stop = func() {
		cancel()
		<-ended
	}

	d.open[p.Name] = t
	d.group.Go(func() error {
		defer close(ended)
		return t.run(ctx)
	})

	return t, nil
}

// stopStack ends the one that plays p, so that the next request for its page starts it anew.
func (d *demo) stopStack(p Scenario) {
	d.mu.Lock()
	defer d.mu.Unlock()

	if t := d.open[p.Name]; t != nil {
		t.stop()
		delete(d.open, p.Name)
	}
}

func (d *demo) newStack(p Scenario) (*stack, error) {
	t, err := newStack(p, cmp.Or(d.listen[p.Name], AnyPort), d.dir, d.log)
	if err != nil {
		return nil, fmt.Errorf("play %s: %w", p.Name, err)
	}

	return t, nil
}

// showPage serves one page for each incident, and begins with first.
func (d *demo) showPage(ctx context.Context, addr string, first Scenario) error {
	ln, err := (&net.ListenConfig{}).Listen(ctx, "tcp", addr)
	if err != nil {
		return fmt.Errorf("open the page (without --page any free port will do): %w", err)
	}

	d.printf("Open http://%s/ in a browser. Ctrl-C ends the demo.\n", ln.Addr())
	mux := http.NewServeMux()
	mux.Handle("GET /{$}", http.RedirectHandler("/"+first.Name+"/", http.StatusFound))

	for _, p := range Scenarios() {
		mux.Handle("/"+p.Name+"/", http.StripPrefix("/"+p.Name, d.pageHandler(p)))
	}

	srv := &http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second}
	context.AfterFunc(ctx, func() { _ = srv.Close() })
	d.group.Go(func() error {
		if err := srv.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
			return fmt.Errorf("serve the page: %w", err)
		}
		return nil
	})

	t, err := d.startStack(first)               // before anybody asks, so that the verdict is there
	if err == nil && t.awaitReady(ctx) == nil { // the stack reports its own failure
		d.printf("Its bot takes Alertmanager's webhooks at %s\n", t.webhookURL())
	}

	return err
}

// pageHandler is the page of one incident.
func (d *demo) pageHandler(p Scenario) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t, err := d.startStack(p)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}

		front := t.front()
		front.Restart = func() { d.stopStack(p) }
		t.slack.Page(front).ServeHTTP(w, r)
	})
}

const sleepQuestion = "can I go back to sleep?"

// front is what the page says beside the channel, with a menu of all incidents.
func (t *stack) front() slackdouble.Front {
	p := t.scenario
	front := slackdouble.Front{
		Purpose: purpose, Intro: p.story, DoneHint: p.hint, Alert: t.nameAlert(), OpensThread: true,
		Commands: []string{"/kafka-diagnose " + p.question}, Mentions: []string{sleepQuestion, "is data lost?", "is it fixed?"},
	}
	if p.passes {
		front.Intro += " This one ends by itself, after about two minutes here."
	}

	for _, other := range Scenarios() {
		front.Menu = append(front.Menu, slackdouble.Link{Text: other.Title, Note: other.cause, URL: "/" + other.Name + "/", Here: other.Name == p.Name})
	}

	return front
}

// playOnce plays p to its end, does what the bot says, and prints the thread meanwhile.
func (d *demo) playOnce(ctx context.Context, p Scenario) error {
	t, err := d.newStack(p)
	if err != nil {
		return err
	}

	d.printf("%s\n\nPlaying: %s.\n%s\nThe bot is real, Kafka is a recording, and minutes pass in seconds. anna is on call.\n\n",
		strings.Replace(purpose, ", and ", ",\nand ", 1), p.Title, p.story)
	printer := newPrinter(d.out, t.slack)
	t.onAlert = printer.printAlert
	d.group.Go(func() error { return t.run(d.ctx) })

	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()

	var printing sync.WaitGroup
	printing.Go(func() { printer.follow(ctx) })

	err = t.verifyThread(ctx)

	cancel()
	printing.Wait()

	if err == nil {
		d.printf("\nAs expected: %s.\n", t.label())
	}

	return err
}
