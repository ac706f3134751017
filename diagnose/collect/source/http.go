package source

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-retryablehttp"
	"github.com/prometheus/common/config"
)

// Transport bounds each answer's size, and counts. Prometheus' client library does neither.
type Transport struct {
	next    http.RoundTripper
	maxBody int64

	Requests, Retries, Bytes atomic.Uint64
}

// NewHTTPClient is the client for Prometheus and for Loki.
func NewHTTPClient(cfg HTTPClient, maxBody int64) (*http.Client, *Transport, error) {
	if cfg.String() == (config.HTTPClientConfig{}).String() {
		cfg.HTTPClientConfig = config.DefaultHTTPClientConfig
	}

	rt, err := cfg.NewRoundTripper()
	if err != nil {
		return nil, nil, fmt.Errorf("http_client: %w", err)
	}

	t := &Transport{next: rt, maxBody: maxBody}
	return &http.Client{Transport: retryOnce(t), CheckRedirect: func(req *http.Request, via []*http.Request) error {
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

const (
	// retryPause is short: the on-call waits, and a restarting proxy either is back or is not.
	retryPause = 250 * time.Millisecond
	// maxRetryAfter is the longest Retry-After that is honoured. Beyond it, the first answer counts.
	maxRetryAfter = 2 * time.Second
)

var retriedStatuses = []int{http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable}

// retryOnce repeats a request that a busy or restarting server has turned away.
func retryOnce(t *Transport) http.RoundTripper {
	// Redirects are left to the outer client, which knows where the secrets may go.
	noRedirects := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

	return &retryablehttp.RoundTripper{Client: &retryablehttp.Client{
		HTTPClient:   &http.Client{Transport: t, CheckRedirect: noRedirects},
		RetryMax:     1,
		RetryWaitMin: retryPause,
		RetryWaitMax: retryPause,
		Backoff:      retryablehttp.DefaultBackoff,
		CheckRetry:   shouldRetry,
		PrepareRetry: func(*http.Request) error { t.Retries.Add(1); return nil },
		ErrorHandler: retryablehttp.PassthroughErrorHandler,
	}}
}

// shouldRetry refuses a pause that outlasts the deadline, since a timeout would then hide the server's answer.
func shouldRetry(ctx context.Context, resp *http.Response, err error) (bool, error) {
	if err != nil || !slices.Contains(retriedStatuses, resp.StatusCode) {
		return false, err
	}

	pause := retryablehttp.DefaultBackoff(retryPause, retryPause, 0, resp)
	deadline, hasDeadline := ctx.Deadline()
	endsInTime := !hasDeadline || pause < time.Until(deadline)

	return pause <= maxRetryAfter && endsInTime, nil
}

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
