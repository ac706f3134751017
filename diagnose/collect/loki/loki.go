// Package loki reads log lines from Loki and recognises what they say.
package loki

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// Config says where a cluster's logs are. The zero value means: nowhere.
type Config struct {
	// URL is the Loki API's base, with path prefix if there is one.
	URL string `yaml:"url"`
	// HTTP is the same client block as Prometheus'; a tenant goes into
	// http_headers (X-Scope-OrgID).
	HTTP source.HTTPClient `yaml:"http_client"`
	// Queries are LogQL log queries, at most five. In double-quoted strings
	// {{group}}, {{broker}}, {{pod}} and {{cluster}} stand for the question's
	// values, escaped; {{group_re}} and so on for use in a regular expression. A
	// query whose value the question does not have is left out. One with
	// {{member_pod}} or {{member_namespace}} runs for each pod that lost a member.
	Queries []string `yaml:"queries"`
	// MaxLines bounds each query's lines; 0 = 5000, the default limit of Loki.
	MaxLines int `yaml:"max_lines"`
	// MaxBodyBytes bounds one answer; 0 = 16 MiB.
	MaxBodyBytes int64 `yaml:"max_body_bytes"`
}

const (
	maxLokiQueries   = 5
	defaultLokiLines = 5000
	mostLokiLines    = 50000
	defaultLokiBody  = 16 << 20
	// logMargin is how far before the window lines are read: a poll limit of five
	// minutes began that much before the drop, and its rebalance before that.
	logMargin = 10 * time.Minute
)

// Client reads log lines through Loki's query_range API. It is safe for concurrent
// use.
type Client struct {
	cfg    Config
	base   *url.URL
	client *http.Client
}

// New checks the configuration and prepares the client. It does not connect.
// Its error names each wrong key.
func New(cfg Config) (*Client, error) {
	base, err := source.CheckURL("url", cfg.URL, true)
	errs := []error{err}
	if len(cfg.Queries) == 0 || len(cfg.Queries) > maxLokiQueries {
		errs = append(errs, fmt.Errorf(`queries: wants 1 to %d LogQL queries, for example {namespace="kafka"} |= "{{group}}"`, maxLokiQueries))
	}

	cfg.Queries = slices.Clone(cfg.Queries)
	for i, q := range cfg.Queries {
		cfg.Queries[i] = spacedPlaceholder.ReplaceAllString(q, "{{$1}}")
		if err := checkLogQL(cfg.Queries[i]); err != nil {
			errs = append(errs, fmt.Errorf("queries[%d]: %w", i, err))
		}
	}

	if cfg.MaxLines < 0 || cfg.MaxLines > mostLokiLines {
		errs = append(errs, fmt.Errorf("max_lines: must be 0 to %d", mostLokiLines))
	}
	if cfg.MaxBodyBytes < 0 {
		errs = append(errs, errors.New("max_body_bytes: must not be negative"))
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}

	if cfg.MaxLines == 0 {
		cfg.MaxLines = defaultLokiLines
	}
	if cfg.MaxBodyBytes == 0 {
		cfg.MaxBodyBytes = defaultLokiBody
	}

	client, _, err := source.NewHTTPClient(cfg.HTTP, cfg.MaxBodyBytes)
	if err != nil {
		return nil, err
	}

	return &Client{cfg: cfg, base: base, client: client}, nil
}

// placeholder is a value of the question in a query.
var placeholder = regexp.MustCompile(`\{\{(\w*)\}\}`)

var placeholders = []string{"group", "broker", "pod", "cluster", memberPod, memberNamespace}

// spacedPlaceholder matches only known names, since Loki's own templates have such braces too, as in {{ __line__ }}.
var spacedPlaceholder = regexp.MustCompile(`\{\{ *((?:` + strings.Join(placeholders, "|") + `)(?:_re)?) *\}\}`)

// The placeholders for the pod of a lost member.
const (
	memberPod       = "member_pod"
	memberNamespace = "member_namespace"
)

// checkLogQL checks what substitution relies on: a stream selector at the start,
// known placeholders, each of them inside a double-quoted string, and those in a
// regular expression escaped for it. Loki checks the rest.
func checkLogQL(q string) error {
	if !strings.HasPrefix(strings.TrimSpace(q), "{") || strings.HasPrefix(strings.TrimSpace(q), "{{") {
		return errors.New(`must begin with a stream selector, for example {namespace="kafka"}`)
	}
	if len(q) > 2000 {
		return errors.New("is longer than 2000 characters")
	}

	for _, m := range placeholder.FindAllStringSubmatchIndex(q, -1) {
		name := strings.TrimSuffix(q[m[2]:m[3]], "_re")
		if !slices.Contains(placeholders, name) {
			return fmt.Errorf("{{%s}} is not known; there are {{%s}}, each also with _re", q[m[2]:m[3]], strings.Join(placeholders, "}}, {{"))
		}

		quoted, pattern := quotedAt(q, m[0])
		if !quoted {
			return fmt.Errorf("{{%s}} must be inside a double-quoted string", q[m[2]:m[3]])
		}

		// A group may be called .*, and a question about it would read everybody's lines.
		if pattern && name == q[m[2]:m[3]] {
			return fmt.Errorf("{{%s}} is in a regular expression; write {{%s_re}} there", name, name)
		}
	}

	return nil
}

// quotedAt says whether a place is inside a double-quoted string, and whether
// that string is a regular expression.
func quotedAt(q string, at int) (quoted, pattern bool) {
	in := byte(0)
	for i := 0; i < at; i++ {
		switch c := q[i]; {
		case in == '"' && c == '\\':
			if i++; i == at {
				return false, false // it would undo the escape of a quote in the value
			}
		case in == 0 && (c == '"' || c == '`'):
			in = c
		case c == in:
			in = 0
		case in != 0:
		case c == '~':
			pattern = true
		case strings.IndexByte("=!|,", c) >= 0:
			pattern = false // another operator; "or" goes on with the last one
		}
	}

	return in == '"', pattern
}

// placeholderValues are what the question binds.
func placeholderValues(q diagnose.Request) map[string]string {
	v := map[string]string{"group": q.Target.Group, "cluster": q.Target.Cluster}
	if q.Target.Broker != nil {
		v["broker"] = strconv.Itoa(int(*q.Target.Broker))
	}

	if q.Trigger != nil {
		v["pod"] = q.Trigger.Labels["pod"]
	}

	return v
}

// bind puts values into a query; ok is false when one is missing.
func bind(q string, values map[string]string) (string, bool) {
	complete := true
	out := placeholder.ReplaceAllStringFunc(q, func(m string) string {
		name := m[2 : len(m)-2]
		base := strings.TrimSuffix(name, "_re")
		v := values[base]

		if v == "" {
			complete = false
			return m
		}

		if base != name {
			v = regexp.QuoteMeta(v)
		}

		quoted := strconv.Quote(v)
		return quoted[1 : len(quoted)-1]
	})

	return out, complete
}

// answer is the part of query_range's answer that is used.
type answer struct {
	Data struct {
		ResultType string `json:"resultType"`
		Result     []struct {
			Stream map[string]string `json:"stream"`
			Values [][2]string       `json:"values"`
		} `json:"result"`
	} `json:"data"`
}

// statusError is an answer that is not 200. tooMany says that Loki refuses as
// many lines as were asked for.
type statusError struct {
	code    int
	tooMany bool
}

func (e *statusError) Error() string { return "status " + strconv.Itoa(e.code) }

var errNoStreams = errors.New("the query does not return log lines")

// direction says from which end of a span Loki returns lines, if it has more than are asked for.
type direction string

const (
	newestFirst direction = "backward"
	oldestFirst direction = "forward"
)

// query returns the lines of a span in the order of time.
func (l *Client) query(ctx context.Context, query string, from, to time.Time, order direction) ([]entry, error) {
	u := l.base.JoinPath("loki/api/v1/query_range")
	u.RawQuery = url.Values{
		"query": {query}, "start": {strconv.FormatInt(from.UnixNano(), 10)}, "end": {strconv.FormatInt(to.UnixNano(), 10)},
		"limit": {strconv.Itoa(l.cfg.MaxLines)}, "direction": {string(order)},
	}.Encode()

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), http.NoBody)
	if err != nil {
		return nil, err
	}

	resp, err := l.client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	if resp.StatusCode != http.StatusOK {
		b, _ := io.ReadAll(io.LimitReader(resp.Body, 2000))
		return nil, &statusError{resp.StatusCode, bytes.Contains(b, []byte("max entries limit"))}
	}

	var a answer
	if err := json.NewDecoder(resp.Body).Decode(&a); err != nil {
		return nil, err
	}

	if a.Data.ResultType != "streams" {
		return nil, errNoStreams
	}

	return a.lines(l.cfg.MaxLines, order), nil
}

// entry is a line, with the pod or host of its stream.
type entry struct {
	at           time.Time
	origin, text string
	// namespace and container are empty unless the origin is a pod.
	namespace, container string
}

// containerMark divides a pod's name from its container's. Kubernetes allows it in neither.
const containerMark = "#"

// nameLog names the log that a line belongs to. Each container has its own, or a sidecar's lines would fill the
// consumer's silences.
func (e entry) nameLog() string {
	if e.container == "" {
		return e.origin
	}
	return e.origin + containerMark + e.container
}

func (a answer) lines(most int, order direction) []entry {
	var all []entry
	for _, r := range a.Data.Result {
		pod := cmp.Or(r.Stream["pod"], r.Stream["pod_name"], r.Stream["k8s_pod_name"])
		origin := cmp.Or(pod, r.Stream["instance"], r.Stream["host"])

		var namespace, container string
		if pod != "" {
			namespace = cmp.Or(r.Stream["namespace"], r.Stream["namespace_name"], r.Stream["k8s_namespace_name"])
			container = cmp.Or(r.Stream["container"], r.Stream["container_name"], r.Stream["k8s_container_name"])
		}

		for _, v := range r.Values {
			if n, err := strconv.ParseInt(v[0], 10, 64); err == nil && len(all) < most {
				all = append(all, entry{time.Unix(0, n).UTC(), origin, v[1], namespace, container})
			}
		}
	}

	if order == newestFirst {
		slices.Reverse(all) // lines with the same stamp keep the order in which they were written
	}

	slices.SortStableFunc(all, func(a, b entry) int { return a.at.Compare(b.at) })
	return all
}

func failure(status diagnose.Status, text, hint string) diagnose.Reading {
	return diagnose.Reading{Status: status, Error: text, Hint: hint}
}

// explainError sorts an error; no address is in its words.
func explainError(err error) diagnose.Reading {
	var status *statusError
	var large *source.BodyTooLargeError
	var syntax *json.SyntaxError

	switch {
	case errors.As(err, &status):
		return explainStatus(status)
	case errors.As(err, &large):
		return failure(diagnose.StatusFailed, "the answer is larger than max_body_bytes", "narrow loki.queries")
	case errors.Is(err, errNoStreams):
		return failure(diagnose.StatusFailed, err.Error(), "loki.queries wants log queries, not metric queries")
	case errors.Is(err, io.ErrUnexpectedEOF):
		return failure(diagnose.StatusFailed, "the answer broke off", "ask again; a proxy may bound answers or their time")
	case errors.As(err, &syntax):
		return failure(diagnose.StatusFailed, "the answer is not Loki's", "check loki.url")
	case errors.Is(err, context.DeadlineExceeded):
		return failure(diagnose.StatusTimeout, "no answer in time", "")
	case errors.Is(err, context.Canceled):
		return failure(diagnose.StatusSkipped, "stopped before it was read", "")
	}

	return failure(diagnose.StatusUnreachable, "Loki cannot be reached: "+calls.ClassifyNetError(err).Error(), "check loki.url and http_client")
}

func explainStatus(e *statusError) diagnose.Reading {
	text := "Loki answered with status " + strconv.Itoa(e.code)
	switch {
	case e.code >= 300 && e.code < 400:
		return failure(diagnose.StatusFailed, text+", which leads to another address", "write that address into loki.url; passwords don't follow to another host")
	case e.code == http.StatusUnauthorized, e.code == http.StatusForbidden:
		return failure(diagnose.StatusForbidden, text, "check loki.http_client; a tenant goes into http_headers as X-Scope-OrgID")
	case e.tooMany:
		return failure(diagnose.StatusFailed, text, "lower loki.max_lines to Loki's max_entries_limit_per_query")
	case e.code == http.StatusBadRequest:
		return failure(diagnose.StatusFailed, text, "Loki refuses a query of loki.queries; try it in its own interface")
	case e.code == http.StatusNotFound:
		return failure(diagnose.StatusFailed, text, "check loki.url; the path /loki/api/v1/query_range is added to it")
	case e.code == http.StatusTooManyRequests:
		return failure(diagnose.StatusFailed, text, "Loki limits its queries; narrow loki.queries, and ask again later")
	case e.code == http.StatusGatewayTimeout:
		return failure(diagnose.StatusTimeout, text, "narrow loki.queries: more labels in the selector, a line filter")
	case e.code >= 500:
		return failure(diagnose.StatusUnreachable, text, "Loki or the proxy before it is in trouble; ask again later")
	}

	return failure(diagnose.StatusFailed, text, "")
}
