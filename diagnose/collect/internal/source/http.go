package source

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/common/config"
)

// Transport bounds each answer's size, tries once more where that can help, and
// counts. The client library does none of the three.
type Transport struct {
	next    http.RoundTripper
	maxBody int64
	// Pause is the wait before the second attempt where the server names none.
	Pause time.Duration

	Requests, Retries, Bytes atomic.Uint64
}

// NewHTTPClient is the client for Prometheus and for Loki.
func NewHTTPClient(cfg config.HTTPClientConfig, maxBody int64) (*http.Client, *Transport, error) {
	if cfg.String() == (config.HTTPClientConfig{}).String() {
		cfg = config.DefaultHTTPClientConfig
	}

	rt, err := NewRoundTripper(cfg)
	if err != nil {
		return nil, nil, fmt.Errorf("http_client: %w", err)
	}

	t := &Transport{next: rt, maxBody: maxBody, Pause: retryPause}
	return &http.Client{Transport: t, CheckRedirect: func(req *http.Request, via []*http.Request) error {
		// The transport adds headers with secrets to every request. So nothing may
		// lead it to another host, or away from TLS.
		from := via[0].URL
		home := req.URL.Hostname() == from.Hostname() && (req.URL.Scheme == "https" || from.Scheme == "http")
		if !cfg.FollowRedirects || !home || len(via) >= 3 {
			return http.ErrUseLastResponse
		}

		return nil
	}}, t, nil
}

// retryPause is short: the on-call waits, and a restarting proxy either is back
// or is not. maxRetryAfter is the longest Retry-After that is honoured; beyond
// it the first answer counts.
const (
	retryPause    = 250 * time.Millisecond
	maxRetryAfter = 2 * time.Second
)

// Call collects what the client library does not hand out.
type Call struct {
	// Status is the last HTTP status, 0 without an answer.
	Status int
}

type callKey struct{}

// WithCall returns a context whose request reports to the Call.
func WithCall(ctx context.Context) (context.Context, *Call) {
	c := &Call{}
	return context.WithValue(ctx, callKey{}, c), c
}

// RoundTrip implements [http.RoundTripper].
func (t *Transport) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := t.once(req)
	if err != nil || !worthRetry(resp.StatusCode) {
		return resp, err
	}

	pause, ok := t.retryAfter(resp)
	again, cloned := cloneRequest(req)
	if !ok || !cloned {
		return resp, nil
	}

	timer := time.NewTimer(pause)
	defer timer.Stop()

	select {
	case <-req.Context().Done():
		return resp, nil
	case <-timer.C:
	}

	_ = resp.Body.Close() // the first answer is thrown away
	t.Retries.Add(1)

	return t.once(again)
}

func (t *Transport) once(req *http.Request) (*http.Response, error) {
	t.Requests.Add(1)
	resp, err := t.next.RoundTrip(req)
	if err != nil {
		return nil, err
	}

	if c, ok := req.Context().Value(callKey{}).(*Call); ok {
		c.Status = resp.StatusCode
	}

	resp.Body = &boundedBody{ReadCloser: resp.Body, left: t.maxBody, limit: t.maxBody, total: &t.Bytes}
	return resp, nil
}

func worthRetry(status int) bool {
	return status == http.StatusTooManyRequests || status == http.StatusBadGateway || status == http.StatusServiceUnavailable
}

func (t *Transport) retryAfter(resp *http.Response) (time.Duration, bool) {
	h := resp.Header.Get("Retry-After")
	if h == "" {
		return t.Pause, true
	}

	s, err := strconv.Atoi(h)
	if err != nil || s < 0 {
		return t.Pause, true // an HTTP date: not worth reading a clock for
	}

	d := time.Duration(s) * time.Second
	return d, d <= maxRetryAfter
}

func cloneRequest(req *http.Request) (*http.Request, bool) {
	again := req.Clone(req.Context())
	if req.Body == nil {
		return again, true
	}

	if req.GetBody == nil {
		return nil, false
	}

	body, err := req.GetBody()
	if err != nil {
		return nil, false
	}

	again.Body = body
	return again, true
}

// BodyTooLargeError says that an answer was cut because of its size.
type BodyTooLargeError struct{ Limit int64 }

func (e *BodyTooLargeError) Error() string {
	return fmt.Sprintf("answer is larger than %d bytes", e.Limit)
}

// boundedBody fails once more than limit bytes come, so that a truncated answer
// cannot be taken for a whole one.
type boundedBody struct {
	io.ReadCloser
	left, limit int64
	total       *atomic.Uint64
}

func (b *boundedBody) Read(p []byte) (int, error) {
	if int64(len(p)) > b.left+1 {
		p = p[:b.left+1]
	}

	n, err := b.ReadCloser.Read(p)
	b.total.Add(uint64(n))
	b.left -= int64(n)

	if b.left < 0 {
		return 0, &BodyTooLargeError{Limit: b.limit}
	}

	return n, err
}
