package main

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

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
)

const anyPort = "127.0.0.1:0"

type demoFlags struct {
	scenario string
	once     bool
	listen   string
	page     string
	verbose  bool
}

func (a *app) demoCommand() *cobra.Command {
	var f demoFlags
	var names []string
	for _, p := range plays() {
		names = append(names, p.name)
	}
	c := &cobra.Command{
		Use:   "demo",
		Short: "See the whole thing work: no Kafka, Prometheus or Slack needed",
		Long: `Run the real bot in this process on incidents that were recorded on real
brokers, with a local page in Slack's place: open the threads, press the buttons,
type /kafka-diagnose. Nothing leaves this machine.

With --once it plays one incident in the terminal, from the alert to its end, and
exits 0 only if the right cause was named.`,
		Example: "  kafka-oncall demo\n  kafka-oncall demo --scenario poll-interval --once",
		Args:    noArgs("scenario"),
		RunE: func(c *cobra.Command, _ []string) error {
			if !onlyHere(f.page) {
				return usage("the demo is for this machine only: give --page an address such as 127.0.0.1:8080")
			}
			if !onlyHere(f.listen) {
				return usage("the demo is for this machine only: give --listen an address such as 127.0.0.1:8081")
			}
			p, err := findPlay(f.scenario)
			if err != nil {
				return err
			}
			ctx, stop := stoppable(c.Context())
			defer stop()
			return a.demo(ctx, p, f)
		},
	}
	c.Flags().StringVar(&f.scenario, "scenario", names[0], "incident to begin with: "+strings.Join(names, ", "))
	c.Flags().BoolVar(&f.once, "once", false, "play it once in the terminal, and end")
	c.Flags().StringVar(&f.listen, "listen", anyPort, "address of the webhook, metrics and health pages of the bot that plays --scenario")
	c.Flags().StringVar(&f.page, "page", anyPort, "address of the page")
	c.Flags().BoolVarP(&f.verbose, "verbose", "v", false, "print the bot's log")
	return c
}

func (a *app) demo(ctx context.Context, p play, f demoFlags) error {
	dir, err := os.MkdirTemp("", "kafka-oncall-demo-")
	if err != nil {
		return failed("make a folder for the demo: %w", err)
	}
	defer os.RemoveAll(dir)
	log := slog.New(slog.DiscardHandler)
	if f.verbose {
		log = newLogger(a.stderr, logConfig{Level: "debug", Format: "text"})
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	g, ctx := errgroup.WithContext(ctx)
	h := &house{dir: dir, log: log, out: a.stdout, ctx: ctx, group: g, listen: map[string]string{p.name: f.listen}, open: map[string]*theatre{}}
	if f.once {
		g.Go(func() error {
			defer stop()
			return h.once(ctx, p)
		})
	} else if err := h.showPage(ctx, f.page, p); err != nil {
		return err
	}
	if err := g.Wait(); err != nil && !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

// house has a theatre for each incident. One opens when somebody first asks for it.
type house struct {
	dir   string
	log   *slog.Logger
	out   io.Writer
	ctx   context.Context //nolint:containedctx // theatres outlive the request that opens them
	group *errgroup.Group
	// listen has the bots' addresses by scenario; the others take any port.
	listen map[string]string

	mu   sync.Mutex
	open map[string]*theatre
}

func (h *house) say(format string, args ...any) { _, _ = fmt.Fprintf(h.out, format, args...) }

// theatre returns the one that plays p.
func (h *house) theatre(p play) (*theatre, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if t := h.open[p.name]; t != nil {
		return t, nil
	}
	h.say("Playing: %s.\n", p.title)
	t, err := openTheatre(p, cmp.Or(h.listen[p.name], anyPort), h.dir, h.log)
	if err != nil {
		return nil, failed("play %s: %w", p.name, err)
	}
	h.open[p.name] = t
	h.group.Go(func() error { return t.run(h.ctx) })
	return t, nil
}

// showPage serves one page for each incident, and begins with first.
func (h *house) showPage(ctx context.Context, addr string, first play) error {
	ln, err := (&net.ListenConfig{}).Listen(ctx, "tcp", addr)
	if err != nil {
		return failed("open the page (without --page any free port will do): %w", err)
	}
	h.say("Open http://%s/ in a browser. Ctrl-C ends the demo.\n", ln.Addr())
	mux := http.NewServeMux()
	mux.Handle("GET /{$}", http.RedirectHandler("/"+first.name+"/", http.StatusFound))
	for _, p := range plays() {
		mux.Handle("/"+p.name+"/", http.StripPrefix("/"+p.name, h.stage(p)))
	}
	srv := &http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second}
	context.AfterFunc(ctx, func() { _ = srv.Close() })
	h.group.Go(func() error {
		if err := srv.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
			return failed("serve the page: %w", err)
		}
		return nil
	})
	t, err := h.theatre(first)                  // before anybody asks, so that the verdict is there
	if err == nil && t.awaitReady(ctx) == nil { // the theatre reports its own failure
		h.say("Its bot takes Alertmanager's webhooks at %s\n", t.webhookURL())
	}
	return err
}

// stage is the page of one incident, with a menu of them all.
func (h *house) stage(p play) http.Handler {
	front := slackdouble.Front{Intro: p.intro}
	for _, other := range plays() {
		front.Menu = append(front.Menu, slackdouble.Link{Text: other.title, URL: "/" + other.name + "/", Here: other.name == p.name})
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t, err := h.theatre(p)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		t.slack.Page(front).ServeHTTP(w, r)
	})
}

// once plays p to its end, does what the bot says, and prints the thread meanwhile.
func (h *house) once(ctx context.Context, p play) error {
	t, err := h.theatre(p)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	told := make(chan struct{})
	telling, stop := context.WithCancel(ctx)
	go func() { defer close(told); h.tell(telling, t) }()
	err = t.judge(ctx)
	stop()
	<-told
	if err == nil {
		h.say("\nAs expected: %s.\n", t.label())
	}
	return err
}

// tell prints every post and edit as it happens.
func (h *house) tell(ctx context.Context, t *theatre) {
	seen, teller := 0, t.slack.Teller(100)
	for {
		changed := t.slack.Changed()
		for _, e := range t.slack.Journal(seen) {
			seen = e.Seq
			if text := teller.Tell(e); text != "" {
				h.say("%s\n", text)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		}
	}
}
