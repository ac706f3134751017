package alertmanager

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strconv"
	"strings"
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

func (h *Handler) serve(w http.ResponseWriter, r *http.Request) (int, string) {
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		return http.StatusMethodNotAllowed, "post an Alertmanager webhook here"
	}

	if !h.Tokens.Allow(r) {
		w.Header().Set("WWW-Authenticate", "Bearer")
		h.Log.Warn("webhook refused", "reason", "token", "code", http.StatusUnauthorized)
		return http.StatusUnauthorized, "the bearer token is missing or wrong: set http_config.authorization.credentials of the receiver"
	}

	d, err := h.read(w, r)
	if err != nil {
		return h.refuse(err)
	}

	if err := h.Sink.OnAlerts(r.Context(), d); err != nil {
		h.Log.Error("webhook not kept", "error", err, "code", http.StatusServiceUnavailable, "alerts", len(d.Alerts))
		return http.StatusServiceUnavailable, "not stored, send it again"
	}

	return http.StatusOK, ""
}

var errBusy = errors.New("too many webhooks are read at once")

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

func (h *Handler) refuse(err error) (int, string) {
	var big *http.MaxBytesError
	var shape *ShapeError
	switch {
	case errors.As(err, &big):
		h.Log.Warn("webhook refused", "reason", "too_large", "code", http.StatusRequestEntityTooLarge, "limit_bytes", big.Limit)
		return http.StatusRequestEntityTooLarge, "the body is larger than " + strconv.FormatInt(big.Limit, 10) +
			" bytes: set max_alerts, or group by more labels"
	case errors.As(err, &shape):
		h.Log.Warn("webhook refused", "reason", "shape", "code", http.StatusBadRequest, "problem", shape.Problem)
		return http.StatusBadRequest, shape.Error()
	}

	// The connection broke: whoever sent it will send it again.
	h.Log.Warn("webhook not read", "error", err, "code", http.StatusServiceUnavailable)
	return http.StatusServiceUnavailable, "the body could not be read, send it again"
}

// Tokens are the bearer tokens that may post. Several stand side by side while
// one replaces another. Only digests are kept: the value cannot be printed.
type Tokens struct{ digests [][sha256.Size]byte }

// NewTokens takes the tokens' texts; empty ones are left out.
func NewTokens(texts []string) Tokens {
	var t Tokens
	for _, s := range texts {
		if s = strings.TrimSpace(s); s != "" {
			t.digests = append(t.digests, sha256.Sum256([]byte(s)))
		}
	}
	return t
}

// Required reports whether a token is asked for at all.
func (t Tokens) Required() bool { return len(t.digests) > 0 }

// Allow reports whether a request carries one of the tokens. The time it takes
// does not depend on how much of a token was right.
func (t Tokens) Allow(r *http.Request) bool {
	if !t.Required() {
		return true
	}

	scheme, text, found := strings.Cut(r.Header.Get("Authorization"), " ")
	if !found || !strings.EqualFold(scheme, "Bearer") {
		return false
	}

	got := sha256.Sum256([]byte(strings.TrimSpace(text)))
	ok := 0
	for _, want := range t.digests {
		ok |= subtle.ConstantTimeCompare(got[:], want[:])
	}

	return ok == 1
}

// Delivery is one webhook, bounded. Its JSON form is what the inbox stores.
type Delivery struct {
	Receiver string `json:"receiver"`
	// GroupKey holds the route's matchers and the group labels: one alert that
	// passes two routes arrives with two keys.
	GroupKey string `json:"group_key"`
	// Reason is notification_reason, empty before Alertmanager 0.32.
	Reason string `json:"reason,omitempty"`
	// ExternalURL is where the sender says its own pages are.
	ExternalURL string `json:"external_url,omitempty"`
	// Truncated counts the members that the sender cut (max_alerts).
	Truncated int     `json:"truncated,omitempty"`
	Alerts    []Alert `json:"alerts"`
	Cut       Cut     `json:"cut,omitzero"`
	// Grafana says that Grafana Alerting sent it.
	Grafana bool `json:"grafana,omitempty"`
}

// Repeat says that nothing has changed: the sender only reminds. Before Alertmanager 0.32
// nobody says so.
func (d Delivery) Repeat() bool { return d.Reason == "repeat interval elapsed" }

// Alert is one member of a delivery, with its own status: the status of the
// delivery says "firing" while any member fires.
type Alert struct {
	Fingerprint  string            `json:"fingerprint"`
	Firing       bool              `json:"firing"`
	Labels       map[string]string `json:"labels"`
	Annotations  map[string]string `json:"annotations,omitempty"`
	StartsAt     time.Time         `json:"starts_at"`
	EndsAt       time.Time         `json:"ends_at,omitzero"`
	GeneratorURL string            `json:"generator_url,omitempty"`
}

// Name is the alert's name.
func (a Alert) Name() string { return a.Labels["alertname"] }

// Expression is what Prometheus' link to the alert's graph says that it measures,
// empty where there is none. Whoever may post an alert can write it.
func (a Alert) Expression() string {
	u, err := url.Parse(a.GeneratorURL)
	if err != nil {
		return ""
	}
	return u.Query().Get("g0.expr")
}

// Decode reads one webhook. Errors are a *ShapeError, or what the reader
// returned (for example *http.MaxBytesError).
func Decode(r io.Reader, b Bounds) (Delivery, error) {
	d := decoding{dec: json.NewDecoder(r), bounds: b}
	if err := d.object(); err != nil {
		return Delivery{}, d.explain(err)
	}

	if err := d.check(); err != nil {
		return Delivery{}, err
	}

	d.out.Grafana = d.version == grafanaVersion
	return d.out, nil
}

// grafanaVersion is what Grafana Alerting calls the same shape.
const grafanaVersion = "1"

type decoding struct {
	dec       *json.Decoder
	bounds    Bounds
	out       Delivery
	version   string
	sawAlerts bool
}

func (d *decoding) object() error {
	if err := d.delim('{', "the body is not a JSON object"); err != nil {
		return err
	}

	for d.dec.More() {
		t, err := d.dec.Token()
		if err != nil {
			return err
		}

		if err := d.field(t.(string)); err != nil {
			return err
		}
	}

	if _, err := d.dec.Token(); err != nil {
		return err
	}
	if _, err := d.dec.Token(); !errors.Is(err, io.EOF) {
		return &ShapeError{"there is more after the JSON object"}
	}

	return nil
}

func (d *decoding) field(name string) error {
	switch name {
	case "version":
		return d.text(name, &d.version, 16)
	case "receiver":
		return d.text(name, &d.out.Receiver, 256)
	case "groupKey":
		return d.text(name, &d.out.GroupKey, 4096)
	case "notification_reason":
		return d.text(name, &d.out.Reason, 64)
	case "externalURL":
		return d.text(name, &d.out.ExternalURL, 2048)
	case "truncatedAlerts":
		return d.value(name, "a number", &d.out.Truncated)
	case "alerts":
		return d.alerts()
	default:
		return d.skip()
	}
}

func (d *decoding) alerts() error {
	d.sawAlerts = true
	if err := d.delim('[', `field "alerts" is not a list`); err != nil {
		return err
	}

	for n := 0; d.dec.More(); n++ {
		var w wireAlert
		if err := d.dec.Decode(&w); err != nil {
			return d.memberError(n, err)
		}

		if err := d.member(n, w); err != nil {
			return err
		}
	}

	_, err := d.dec.Token()
	return err
}

func (d *decoding) member(n int, w wireAlert) error {
	if w.Status != "firing" && w.Status != "resolved" {
		return &ShapeError{fmt.Sprintf("alerts[%d].status is neither firing nor resolved", n)}
	}
	if len(w.Labels) == 0 {
		return &ShapeError{fmt.Sprintf("alerts[%d] has no labels", n)}
	}

	firing := w.Status == "firing"
	switch {
	case len(d.out.Alerts) < d.bounds.Members:
		d.out.Alerts = append(d.out.Alerts, d.bounds.alert(w, &d.out.Cut))
	case firing:
		d.out.Cut.MembersFiring++
	default:
		d.out.Cut.MembersResolved++
	}

	return nil
}

func (d *decoding) check() error {
	switch {
	case d.version == "" && !d.sawAlerts:
		return &ShapeError{`fields "version" and "alerts" are missing`}
	case d.version != "4" && d.version != grafanaVersion:
		return &ShapeError{fmt.Sprintf(`field "version" is %q, not "4" (or Grafana's "1")`, d.version)}
	case len(d.out.Alerts) == 0:
		return &ShapeError{`field "alerts" is missing or empty`}
	case d.out.Truncated < 0:
		return &ShapeError{`field "truncatedAlerts" is negative`}
	}

	return nil
}

// wireAlert is a member as it is sent.
type wireAlert struct {
	Status       string    `json:"status"`
	Labels       wirePairs `json:"labels"`
	Annotations  wirePairs `json:"annotations"`
	StartsAt     time.Time `json:"startsAt"`
	EndsAt       time.Time `json:"endsAt"`
	GeneratorURL string    `json:"generatorURL"`
	Fingerprint  string    `json:"fingerprint"`
}

func (b Bounds) alert(w wireAlert, c *Cut) Alert {
	a := Alert{
		Fingerprint: w.Fingerprint,
		Firing:      w.Status == "firing",
		StartsAt:    moment(w.StartsAt),
	}

	// While firing endsAt is 0001-01-01T00:00:00Z, or the moment at which
	// Alertmanager would give up: neither is an end.
	if !a.Firing {
		a.EndsAt = moment(w.EndsAt)
	}
	if !plainID(a.Fingerprint) {
		a.Fingerprint = fingerprint(w.Labels)
	}

	a.Labels = b.pairs(w.Labels, b.Labels, b.LabelBytes, &c.Labels, c)
	a.Annotations = b.pairs(w.Annotations, b.Annotations, b.AnnotationBytes, &c.Annotations, c)
	if len(w.GeneratorURL) <= urlBytes && webURL(w.GeneratorURL) {
		a.GeneratorURL = w.GeneratorURL
	}

	return a
}
