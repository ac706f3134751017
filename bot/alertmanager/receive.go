package alertmanager

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strconv"
	"time"
)

// Sink keeps a delivery. It returns nil only when the delivery will survive a
// crash.
type Sink interface {
	OnAlerts(ctx context.Context, d Delivery) error
}

// Answered is told about every request: its HTTP code and how long it took.
type Answered func(code int, took time.Duration)

// Handler is the webhook's HTTP side.
type Handler struct {
	Sink     Sink
	Tokens   Tokens
	Bounds   Bounds
	Log      *slog.Logger
	Answered Answered
	// Reading has room for the requests whose bodies are read at once; each may take
	// several times its body in memory. nil = any number.
	Reading chan struct{}
}

// maxWait is how long a request waits for its turn to be read.
const maxWait = 10 * time.Second

// ServeHTTP answers 200 (on disk), 400 (not a webhook), 401, 405, 413 or 503
// (not kept: send again). Alertmanager repeats after 5xx only, so nothing that
// may succeed later is answered with 4xx.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	start := time.Now()
	code, text := h.serve(w, r)
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(code)

	if text != "" {
		_, _ = w.Write([]byte(text + "\n"))
	}
	if h.Answered != nil {
		h.Answered(code, time.Since(start))
	}
}

// serve takes a webhook in, and returns the status and the text of the answer.
func (h *Handler) serve(w http.ResponseWriter, r *http.Request) (int, string) {
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		return http.StatusMethodNotAllowed, "post an Alertmanager webhook here"
	}

	if !h.Tokens.Allow(r) {
		w.Header().Set("WWW-Authenticate", "Bearer")
		h.Log.Warn("webhook refused", "reason", "token", "code", http.StatusUnauthorized)
		return http.StatusUnauthorized,
			"the bearer token is missing or wrong: set http_config.authorization.credentials of the receiver"
	}

	delivery, err := h.read(w, r)
	if err != nil {
		return h.refuse(err)
	}

	fillInStarts(delivery.Alerts, time.Now().UTC())
	if err := h.Sink.OnAlerts(r.Context(), delivery); err != nil {
		h.Log.Error("webhook not kept", "error", err, "code", http.StatusServiceUnavailable, "alerts", len(delivery.Alerts))
		return http.StatusServiceUnavailable, "not stored, send it again"
	}

	return http.StatusOK, ""
}

// fillInStarts has alerts without a start begin on arrival. They would otherwise look older than any end, and
// could never fire a second time.
func fillInStarts(alerts []Alert, arrived time.Time) {
	for i, alert := range alerts {
		if alert.Firing && alert.StartsAt.IsZero() {
			alerts[i].StartsAt = arrived
		}
	}
}

var errBusy = errors.New("too many webhooks are read at once")

// read waits for a request's turn, and decodes its body.
func (h *Handler) read(w http.ResponseWriter, r *http.Request) (Delivery, error) {
	if h.Reading != nil {
		select {
		case h.Reading <- struct{}{}:
			defer func() { <-h.Reading }()
		case <-time.After(maxWait):
			return Delivery{}, errBusy
		case <-r.Context().Done():
			return Delivery{}, r.Context().Err()
		}
	}

	return Decode(http.MaxBytesReader(w, r.Body, h.Bounds.BodyBytes), h.Bounds)
}

// refuse logs why a body wasn't read, and returns the status and the text of the answer.
func (h *Handler) refuse(err error) (int, string) {
	var tooLarge *http.MaxBytesError
	var shape *ShapeError
	switch {
	case errors.As(err, &tooLarge):
		h.Log.Warn("webhook refused", "reason", "too_large",
			"code", http.StatusRequestEntityTooLarge, "limit_bytes", tooLarge.Limit)
		return http.StatusRequestEntityTooLarge, "the body is larger than " + strconv.FormatInt(tooLarge.Limit, 10) +
			" bytes: set max_alerts, or group by more labels"
	case errors.As(err, &shape):
		h.Log.Warn("webhook refused", "reason", "shape", "code", http.StatusBadRequest, "problem", shape.Problem)
		return http.StatusBadRequest, shape.Error()
	}

	// The connection broke: whoever sent it will send it again.
	h.Log.Warn("webhook not read", "error", err, "code", http.StatusServiceUnavailable)
	return http.StatusServiceUnavailable, "the body could not be read, send it again"
}
