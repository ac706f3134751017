package demo

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// printer writes alerts and what happens in Slack to a terminal, in their order.
type printer struct {
	out   io.Writer
	slack *slackdouble.Server

	mu     sync.Mutex
	teller *slackdouble.Teller
	// seen is the last entry of Slack's journal that was printed.
	seen int
}

func newPrinter(out io.Writer, slack *slackdouble.Server) *printer {
	return &printer{out: out, slack: slack, teller: slack.Teller(100)}
}

// follow prints every post and edit as it happens, up to the end of the context.
func (p *printer) follow(ctx context.Context) {
	for {
		changed := p.slack.Changed()
		ended := ctx.Err() != nil
		p.mu.Lock()
		p.printNews()
		p.mu.Unlock()

		if ended {
			return
		}

		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
}

// printAlert prints what Alertmanager is about to send, after all that came before it.
func (p *printer) printAlert(at time.Time, words string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.printNews()
	_, _ = fmt.Fprintf(p.out, "%s  Alertmanager · %s\n", at.UTC().Format(time.TimeOnly), words)
}

func (p *printer) printNews() {
	for _, e := range p.slack.Journal(p.seen) {
		p.seen = e.Seq
		if text := p.teller.Tell(e); text != "" {
			_, _ = fmt.Fprintln(p.out, text)
		}
	}
}
