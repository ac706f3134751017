package slack

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"sync"
	"time"

	slackapi "github.com/slack-go/slack"
)

// RequestPath is below which Slack's requests come: events, commands and interactivity.
const RequestPath = "/slack/"

// Requests receives over HTTP what a [Socket] receives over Socket Mode, for those who
// may not open one. Whoever knows the signing secret is Slack.
type Requests struct {
	*intake
	// handlers is the context of handlers, once something is taken.
	mu       sync.RWMutex
	taking   bool
	handlers context.Context
}

// NewRequests makes a receiver; it takes nothing before Run. metrics may be nil.
func NewRequests(cfg Config, handler Handler, log *slog.Logger, metrics *Metrics) *Requests {
	return &Requests{intake: newIntake(cfg, handler, log, metrics)}
}

// Ready says whether requests are taken.
func (r *Requests) Ready() bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.taking
}

func (r *Requests) open(handlers context.Context, taking bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.handlers = handlers
	r.taking = taking
}

// Run takes requests until ctx ends, once it is known whose people may ask. It fails if
// Slack refuses the token.
func (r *Requests) Run(ctx context.Context) error {
	handlers, finish := handling(ctx)
	defer finish(r.intake)

	for backoff := minBackoff; ; backoff = min(2*backoff, maxBackoff) {
		err := r.learnHome(ctx)
		if err == nil {
			break
		}
		if errors.Is(err, ErrAuth) {
			return err
		}
		if sleepUntil(ctx, time.Now().Add(backoff)) != nil {
			return nil
		}
	}

	r.open(handlers, true)
	<-ctx.Done()
	r.open(handlers, false)

	return nil
}

// ServeHTTP implements http.Handler.
func (r *Requests) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	e, code, err := r.read(w, req)
	if err != nil {
		r.log.Warn("a request that isn't Slack's was refused", "path", clip(sanitize(req.URL.Path), 80), "error", err)
		http.Error(w, http.StatusText(code), code)
		return
	}

	var hello struct{ Type, Challenge string }
	if e.Type == typeEvent && json.Unmarshal(e.Payload, &hello) == nil && hello.Type == "url_verification" {
		w.Header().Set("Content-Type", "text/plain")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		_, _ = io.WriteString(w, clip(hello.Challenge, 1000))
		return
	}

	r.mu.RLock()
	defer r.mu.RUnlock()

	ack := func(answer *slackapi.ViewSubmissionResponse) error {
		if answer != nil {
			w.Header().Set("Content-Type", "application/json")
			return json.NewEncoder(w).Encode(answer)
		}

		w.WriteHeader(http.StatusOK)
		return http.NewResponseController(w).Flush()
	}

	if !r.taking || !r.take(r.handlers, e, ack) {
		http.Error(w, "not now", http.StatusServiceUnavailable)
	}
}

// read checks who sent a request, and makes an envelope of it. Only what was signed is
// read: the body. Slack sends nothing in the address.
func (r *Requests) read(w http.ResponseWriter, req *http.Request) (e envelope, code int, err error) {
	if req.Method != http.MethodPost {
		return e, http.StatusMethodNotAllowed, errors.New("it isn't a POST")
	}
	if req.URL.RawQuery != "" {
		return e, http.StatusBadRequest, errors.New("it has a query")
	}

	check, err := slackapi.NewSecretsVerifier(req.Header, r.cfg.Secrets().SigningSecret.Reveal())
	if err != nil {
		return e, http.StatusUnauthorized, err
	}

	body, err := io.ReadAll(http.MaxBytesReader(w, req.Body, maxEnvelope))
	if err != nil {
		return e, http.StatusRequestEntityTooLarge, errors.New("its body is too large, or ended early")
	}

	_, _ = check.Write(body) // a hash takes everything
	if err := check.Ensure(); err != nil {
		return e, http.StatusUnauthorized, err
	}

	switch req.URL.Path {
	case RequestPath + "events":
		return envelope{Type: typeEvent, Payload: body}, 0, nil
	case RequestPath + "commands", RequestPath + "interactivity":
		form, err := url.ParseQuery(string(body))
		if err != nil {
			return e, http.StatusBadRequest, errors.New("its body is no form")
		}

		if req.URL.Path == RequestPath+"interactivity" {
			return envelope{Type: typeInteractive, Payload: json.RawMessage(form.Get("payload"))}, 0, nil
		}

		return envelope{Type: typeCommand, Payload: fields(form)}, 0, nil
	}

	return e, http.StatusNotFound, errors.New("there is nothing")
}

// fields are a form as the socket has them.
func fields(form url.Values) json.RawMessage {
	flat := map[string]string{}
	for k := range form {
		flat[k] = form.Get(k)
	}
	body, _ := json.Marshal(flat) // strings always encode
	return body
}
