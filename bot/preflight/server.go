package preflight

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// running is a server, as it answers on its own address.
type running struct {
	ready   string
	metrics scrape
	// locked says that it wants a password, and tells no more.
	locked bool
}

// running asks the bot on this machine, nil if there is none.
func (s Setup) running(ctx context.Context) *running {
	page, code := s.ask(ctx, "/-/healthy")
	if code == http.StatusUnauthorized && s.Bot.WebConfigFile != "" {
		return &running{locked: true}
	}

	if code != http.StatusOK || strings.TrimSpace(page) != "healthy" {
		return nil
	}

	r := &running{}
	r.ready, _ = s.ask(ctx, "/-/ready")
	r.ready, _, _ = strings.Cut(r.ready, "\nmentions: ") // checkAudiences asks Slack itself
	r.ready, _, _ = strings.Cut(r.ready, "\nunseen: ")   // the metrics tell
	page, _ = s.ask(ctx, "/metrics")
	r.metrics = parseScrape(page)

	return r
}

// ask reads a page of the address on which the bot listens, code 0 = no answer.
func (s Setup) ask(ctx context.Context, path string) (string, int) {
	host, port, err := net.SplitHostPort(s.Bot.Listen)
	if err != nil {
		return "", 0
	}

	if ip := net.ParseIP(host); host == "" || (ip != nil && ip.IsUnspecified()) {
		host = "127.0.0.1"
	}

	address := net.JoinHostPort(host, port) + path
	if s.Bot.WebConfigFile != "" {
		// Its certificate is for another name, and it is told nothing.
		own := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
		if page, code := read(ctx, own, "https://"+address); code != 0 {
			return page, code
		}
	}

	return read(ctx, http.DefaultClient, "http://"+address)
}

// checkServer proves that the bot can listen, or that it does.
func (s Setup) checkServer(ctx context.Context) []Result {
	f := &findings{about: "Server"}
	r := s.running(ctx)
	if r == nil {
		s.free(ctx, f)
		return f.all
	}

	if r.locked {
		f.add(Warning, "A server at "+s.Bot.Listen+" wants a password, so I can't see whether the bot is ready", "Open /-/ready there with the password, or send a test: kafka-oncall test-alert")
		return f.all
	}

	more := ""
	for _, line := range strings.Split(strings.TrimSpace(r.ready), "\n") {
		rest, ready := strings.CutPrefix(line, "ready")
		if !ready {
			f.add(Fault, "The running bot isn't healthy: "+strings.TrimPrefix(line, "but: "), "Its log says more.")
		}
		more += rest // a replica that stands by says so
	}

	if n := r.metrics.countRejectedWebhooks(); n > 0 {
		// They are counted from the start, and may have been fixed long ago.
		f.add(Warning, "The running bot has refused "+say.Count(n)+" webhooks since it started"+s.ago(r.metrics)+": their token was wrong or missing",
			"If that is fixed, fine. Else give Alertmanager's receiver the token of webhook.bearer_token_files (http_config.authorization.credentials_file).")
	}

	if len(f.all) == 0 {
		f.fine("the bot runs at " + s.Bot.Listen + more)
	}

	f.reportCoverage(r.metrics)
	return f.all
}

// ago says how long ago the bot started, if its metrics tell.
func (s Setup) ago(metrics scrape) string {
	at := metrics.sum("process_start_time_seconds", nil)
	if at == 0 {
		return ""
	}
	return " " + say.Ago(s.Now().Sub(time.Unix(int64(at), 0))) + " ago"
}

// free says whether the bot could start.
func (s Setup) free(ctx context.Context, f *findings) {
	if !store.IsPostgres(s.Bot.Store) && store.InUse(ctx, s.Bot.Store) {
		f.add(Fault, "Another process works with the database "+s.Bot.Store+", and doesn't listen at "+s.Bot.Listen, "Stop that bot, or give this one a file of its own (store).")
	}

	ln, err := (&net.ListenConfig{}).Listen(ctx, "tcp", s.Bot.Listen)
	if err == nil {
		_ = ln.Close()
		f.fine(s.Bot.Listen + " is free; the bot doesn't run yet")
		return
	}

	why := err
	var call *os.SyscallError
	if errors.As(err, &call) {
		why = call.Err
	}

	fix := "Set listen to an address of this machine."
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		fix = "Set listen to a free port, and the same one in the url of Alertmanager's receiver."
	case errors.Is(err, syscall.EACCES):
		fix = "Set listen to a port above 1023."
	}

	f.add(Fault, fmt.Sprintf("The bot can't listen at %s: %s", s.Bot.Listen, why), fix)
}
