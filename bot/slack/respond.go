package slack

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// A response URL works five times within 30 minutes, and like a webhook once a
// second.
const (
	responseUses  = 5
	responseLife  = 30 * time.Minute
	responseEvery = time.Second
)

// ResponseOptions say where an answer shows. The zero value is a new private
// answer.
type ResponseOptions struct {
	// InChannel makes the answer visible to everyone in the channel.
	InChannel bool
	// ReplaceOriginal replaces the message that the command or button belongs
	// to; DeleteOriginal removes it and says nothing.
	ReplaceOriginal bool
	DeleteOriginal  bool
}

// Responder answers commands and clicks through their response URL. It works in
// channels that the bot is not in. It is safe for concurrent use.
type Responder struct {
	client  *http.Client
	host    string
	log     *slog.Logger
	metrics *Metrics
	natives natives

	mu   sync.Mutex
	urls map[string]*responseURL
}

// responseURL is what is known of one URL.
type responseURL struct {
	// failures counts the tries in a row that failed on Slack's side.
	failures int
	// layout is that of the next try.
	layout answerLayout
	*gate
	uses  int
	first time.Time
}

// NewResponder makes a responder; log and metrics may be nil.
func NewResponder(cfg Config, log *slog.Logger, metrics *Metrics) *Responder {
	if metrics == nil {
		metrics = NewMetrics(nil)
	}
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}

	return &Responder{client: cfg.httpClient(), host: ownHost(cfg), log: log, metrics: metrics, urls: map[string]*responseURL{}}
}

// Respond sends m to the URL. ErrGone says that the URL is used up (five uses,
// 30 minutes); the caller then has the Web API. Errors never hold the URL, which
// is a credential. With the URL of a [Click] or a [Shortcut], the answer shows where the person is.
func (r *Responder) Respond(ctx context.Context, to string, m richtext.Message, o ResponseOptions) error {
	to, at := cutPlace(to)
	if err := r.trusted(to); err != nil {
		return err
	}

	changesOriginal := o.ReplaceOriginal || o.DeleteOriginal
	isSharedWithChannel := at.channelToo && o.InChannel

	switch {
	case at.thread == "", changesOriginal, isSharedWithChannel:
		return r.respondIn(ctx, to, "", m, o)
	case at.channelToo:
		err := r.respondIn(ctx, to, "", m, o)
		if err == nil {
			_ = r.respondIn(ctx, to, at.thread, m, o) // counted; a retry would repeat the first one
		}
		return err
	}

	err := r.respondIn(ctx, to, at.thread, m, o)
	if errors.Is(err, ErrRefused) || errors.Is(err, ErrNoThreads) || ErrorCode(err) == "thread_not_found" {
		return r.respondIn(ctx, to, "", m, o)
	}

	return err
}

// respondIn uses the URL once, for a thread or, without one, for the channel.
func (r *Responder) respondIn(ctx context.Context, to, thread string, m richtext.Message, o ResponseOptions) error {
	state := r.state(to)
	start := time.Now()
	err := state.enter(ctx)
	r.metrics.wait(methodRespond, time.Since(start))
	if err != nil {
		return notSent("waiting to answer", err)
	}
	defer state.leave()

	if state.uses >= responseUses || time.Since(state.first) > responseLife {
		return fmt.Errorf("answering through the response URL: it is used up: %w", ErrGone)
	}
	if !r.natives.wanted() {
		m = inText(m)
	}

	answer := body(state.layout.render(m), o)
	answer.Thread = thread

	err = r.send(ctx, to, answer)
	if err == nil {
		r.noteTaken(ctx, state, m)
	} else {
		err = state.simplifyAfter(err, m, thread)
	}

	state.free = time.Now().Add(responseEvery)
	if !errors.Is(err, ErrIntercepted) { // if it did count, Slack will say used_url
		state.uses++
	}

	r.metrics.call(methodRespond, err)
	return err
}

// trusted lets an answer go to Slack only (or to the server that stands in for
// it): the URL comes in over the socket, and the message must not go elsewhere.
func (r *Responder) trusted(to string) error {
	if leadsTo(to, r.host, "hooks.slack.com", "hooks.slack-gov.com") {
		return nil
	}
	return fmt.Errorf("answering through the response URL: it does not lead to Slack: %w", ErrRefused)
}

// state returns what is known of a URL and forgets URLs that are too old to work.
func (r *Responder) state(to string) *responseURL {
	r.mu.Lock()
	defer r.mu.Unlock()

	now := time.Now()
	for u, s := range r.urls {
		if now.Sub(s.first) > 2*responseLife {
			delete(r.urls, u)
		}
	}

	s := r.urls[to]
	if s == nil {
		s = &responseURL{gate: newGate(), first: now}
		r.urls[to] = s
	}

	return s
}

// responseBody is what a response URL takes.
type responseBody struct {
	Type    string           `json:"response_type,omitempty"`
	Replace bool             `json:"replace_original"`
	Delete  bool             `json:"delete_original,omitempty"`
	Thread  string           `json:"thread_ts,omitempty"`
	Text    string           `json:"text,omitempty"`
	Blocks  []slackapi.Block `json:"blocks,omitempty"`
	Links   *bool            `json:"unfurl_links,omitempty"`
	Media   *bool            `json:"unfurl_media,omitempty"`
}

func body(m rendered, o ResponseOptions) responseBody {
	if o.DeleteOriginal {
		return responseBody{Delete: true}
	}

	no := false
	b := responseBody{Type: "ephemeral", Replace: o.ReplaceOriginal, Text: m.text, Blocks: m.blocks, Links: &no, Media: &no}
	if o.InChannel {
		b.Type = "in_channel"
	}

	return b
}

func (r *Responder) send(ctx context.Context, to string, b responseBody) error {
	payload, err := json.Marshal(b)
	if err != nil {
		return fmt.Errorf("encoding an answer: %w", err)
	}

	req, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(payload))
	if err != nil {
		return fmt.Errorf("answering through the response URL: it is no URL: %w", ErrRefused)
	}

	req.Header.Set("Content-Type", "application/json; charset=utf-8")
	resp, err := r.client.Do(req)
	if err != nil {
		return classifyNetwork("answering through the response URL", err)
	}
	defer func() { _ = resp.Body.Close() }()

	text, _ := io.ReadAll(io.LimitReader(resp.Body, 4096))
	return r.answer(resp, string(text))
}

// answer reads what came back: "ok" or {"ok":true}, or an error word with any
// status.
func (r *Responder) answer(resp *http.Response, text string) error {
	const doing = "answering through the response URL"
	word := cmp.Or(parseResult([]byte(text)), plainResult.FindString(strings.TrimSpace(text)))
	switch {
	case resp.StatusCode == http.StatusOK && (word == "ok" || text == ""):
		return nil
	case resp.StatusCode == http.StatusTooManyRequests:
		seconds, _ := strconv.Atoi(resp.Header.Get("Retry-After"))
		r.metrics.rateLimited.WithLabelValues(methodRespond).Inc()
		return classify(doing, &slackapi.RateLimitedError{RetryAfter: time.Duration(seconds) * time.Second})
	case word == "":
		return classifyStatus(doing, resp.StatusCode)
	case word == "used_url" || word == "expired_url" || resp.StatusCode == http.StatusNotFound:
		return fmt.Errorf("%s: %s: %w", doing, clip(sanitize(word), 60), ErrGone)
	case resp.StatusCode == http.StatusOK:
		return classifyWord(doing, slackapi.SlackErrorResponse{Err: word})
	case resp.StatusCode < http.StatusInternalServerError && resp.StatusCode != http.StatusRequestTimeout:
		return &wordError{doing: doing, word: clip(sanitize(word), 60), kind: ErrRefused}
	}

	return classifyStatus(doing, resp.StatusCode)
}
