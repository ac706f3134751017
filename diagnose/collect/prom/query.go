package prom

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// answer is one query's result: matrix for a range selector, vector for an
// instant query.
type answer struct {
	reading diagnose.Reading
	matrix  model.Matrix
	vector  model.Vector
}

// ask sends one instant query. The reading of the answer carries no text from
// the server and no address; both go to the log.
func (p *Client) ask(ctx context.Context, query string, at time.Time) answer {
	ctx, c := source.WithCall(ctx)
	began := time.Now()
	value, warnings, err := p.runQuery(ctx, query, at)

	if part, ok := errors.AsType[*partError](err); ok {
		c.Status = part.status
	}

	a := answer{reading: diagnose.Reading{
		Status: diagnose.StatusOK, AsOf: at.UTC(), DurationMS: time.Since(began).Milliseconds(), Source: "prometheus: " + query,
	}}
	if err != nil {
		a.reading.Status, a.reading.Error, a.reading.Hint = explain(err, c.Status)
		p.log.Warn("prometheus query failed", "query", query, "http_status", c.Status, "status", string(a.reading.Status), "error", err)
		return a
	}

	switch v := value.(type) {
	case model.Matrix:
		a.matrix = v
	case model.Vector:
		a.vector = v
	default:
		a.reading.Status = diagnose.StatusFailed
		a.reading.Error = "Prometheus answered with an unexpected type of result"
		return a
	}

	if len(warnings) > 0 {
		a.reading.Status = diagnose.StatusPartial
		a.reading.Error = fmt.Sprintf("Prometheus answered with %d warning(s): a part of the data may be missing", len(warnings))
		a.reading.Hint = "Under Thanos, one of its stores may be down. `kafka-oncall check` quotes the warning."
		p.log.Warn("prometheus query has warnings", "query", query, "warnings", strings.Join(warnings, "; "))
	}

	return a
}

// explain turns an error into a status with a text that is safe to show: the
// library's texts contain the whole URL, and a proxy's page is part of them.
func explain(err error, status int) (diagnose.Status, string, string) {
	var big *source.BodyTooLargeError
	var apiErr *v1.Error
	var aws *calls.AWSCredentialsError

	switch {
	case errors.As(err, &aws):
		return diagnose.StatusFailed, "The request to Prometheus can't be signed: " + aws.Error(), say.Upper(calls.AWSHint) + "."
	case errors.As(err, &big):
		return diagnose.StatusFailed, fmt.Sprintf("The answer of Prometheus is larger than %d MiB", big.Limit>>20),
			"Narrow prometheus.selector, or raise prometheus.max_body_bytes."
	case errors.As(err, &apiErr):
		return explainAPI(apiErr, status)
	case isTimeout(err):
		return diagnose.StatusTimeout, "Prometheus did not answer in time", ""
	}

	return explainTransport(err)
}

func isTimeout(err error) bool {
	var ne net.Error
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) || (errors.As(err, &ne) && ne.Timeout())
}

func explainAPI(e *v1.Error, status int) (diagnose.Status, string, string) {
	code := "HTTP " + strconv.Itoa(status)
	switch {
	case e.Type == v1.ErrTimeout, e.Type == v1.ErrCanceled, status == http.StatusGatewayTimeout,
		strings.Contains(e.Detail, `"errorType":"timeout"`):
		return diagnose.StatusTimeout, "Prometheus gave up on the query because it took too long", ""
	case status >= 300 && status < 400:
		return diagnose.StatusFailed, "The configured address leads to another one (" + code + ")", "Write that address into prometheus.url. Passwords don't follow to another host."
	case status == http.StatusUnauthorized && strings.Contains(e.Detail, "no org id"):
		return diagnose.StatusForbidden, "Mimir wants a tenant (" + code + ", no org id)", "Set X-Scope-OrgID under prometheus.http_client.http_headers."
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return diagnose.StatusForbidden, "Prometheus refused access (" + code + ")", "Check prometheus.http_client (basic_auth, authorization, tls_config)."
	case status == http.StatusBadGateway, status == http.StatusServiceUnavailable:
		return diagnose.StatusUnreachable, "Prometheus is not available (" + code + ", asked twice)", ""
	case status == http.StatusTooManyRequests:
		return diagnose.StatusFailed, "Prometheus or its proxy takes no more queries just now (" + code + ")", ""
	case status == http.StatusNotFound:
		return diagnose.StatusFailed, "There is no Prometheus API at the configured address (" + code + ")", "Check prometheus.url and its path."
	case e.Type == v1.ErrExec && strings.Contains(e.Msg, "too many samples"):
		return diagnose.StatusFailed, "The query needs more samples than Prometheus allows", "Narrow prometheus.selector, or raise --query.max-samples."
	case e.Type == v1.ErrExec && strings.Contains(e.Msg, "err-mimir-max-"):
		return diagnose.StatusFailed, "The query exceeds a limit of your Mimir tenant", "Narrow prometheus.selector, or raise the limit that Mimir's log names."
	case e.Type == v1.ErrBadResponse && status < 300:
		return diagnose.StatusFailed, "The answer does not come from a Prometheus API (a proxy's page?)", "Check prometheus.url and prometheus.http_client."
	case e.Type == v1.ErrBadData, e.Type == v1.ErrExec:
		return diagnose.StatusFailed, "Prometheus could not run the query (" + string(e.Type) + ")", ""
	}

	return diagnose.StatusFailed, "Prometheus answered with an error (" + code + ")", ""
}

func explainTransport(err error) (diagnose.Status, string, string) {
	const unreached = "No connection to Prometheus"

	switch kind := calls.ClassifyNetError(err); kind {
	case calls.Refused, calls.NoConnection:
		return diagnose.StatusUnreachable, unreached, ""
	case calls.BadCertificate, calls.TLSRefused:
		return diagnose.StatusUnreachable, unreached + ": " + kind.Error(), "Check prometheus.http_client.tls_config."
	case calls.Broken:
		return diagnose.StatusUnreachable, "The request to Prometheus failed", "The log has the details."
	default:
		return diagnose.StatusUnreachable, unreached + ": " + kind.Error(), "Check prometheus.url."
	}
}

// link opens the selector in Prometheus' own page, as a graph that ends at `at`
// and reaches back rng. Empty without an external URL.
func (p *Client) link(sel selector, at time.Time, rng time.Duration) string {
	return p.graph(sel.String(), at, rng)
}

// graph opens an expression in the same way.
func (p *Client) graph(expr string, at time.Time, rng time.Duration) string {
	if p.set.external == nil {
		return ""
	}

	u := *p.set.external
	u.Path = path.Join("/", u.Path, "graph")
	u.RawQuery = url.Values{
		"g0.expr": {expr}, "g0.tab": {"0"},
		"g0.range_input": {model.Duration(rng).String()},
		"g0.end_input":   {at.UTC().Format("2006-01-02 15:04:05")},
	}.Encode()

	return u.String()
}
