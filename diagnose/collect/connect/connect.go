// Package connect reads the state of connectors from Kafka Connect's REST API. It sends
// only GET, and never asks for a connector's configuration, which holds passwords.
package connect

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// Source names Connect in a reading.
const Source = "connect: GET /connectors?expand=status"

// maxBody holds the traces of some thousand failed tasks.
const maxBody = 32 << 20

// Client asks any worker of one Connect cluster. It is safe for concurrent use.
type Client struct {
	base *url.URL
	http *http.Client
}

// Config says where a cluster's Kafka Connect is. The zero value means: nowhere.
type Config struct {
	// URL is the REST API of any worker, with path prefix if there is one.
	URL string `yaml:"url"`
	// HTTP is the same client block as Prometheus'.
	HTTP source.HTTPClient `yaml:"http_client"`
}

// New checks the configuration, and does not connect. Its error names the wrong key.
func New(cfg Config) (*Client, error) {
	if cfg.URL == "" {
		return nil, errors.New("url: missing; give the address of a worker, for example http://connect:8083")
	}

	base, err := source.CheckURL("url", cfg.URL, true)
	if err != nil {
		return nil, err
	}

	client, _, err := source.NewHTTPClient(cfg.HTTP, maxBody)
	if err != nil {
		return nil, err
	}

	return &Client{base, client}, nil
}

type state string

const (
	running state = "RUNNING"
	failed  state = "FAILED"
	paused  state = "PAUSED"
	stopped state = "STOPPED"
)

// instance is a connector or a task on its worker.
type instance struct {
	ID     int    `json:"id"`
	State  state  `json:"state"`
	Worker string `json:"worker_id"`
	Trace  string `json:"trace"`
}

type status struct {
	Type      diagnose.ConnectorType `json:"type"`
	Connector instance               `json:"connector"`
	Tasks     []instance             `json:"tasks"`
}

// Read lists the connectors that don't run. With a topic it also asks each failed one, and each paused source, whether it uses that.
func (c *Client) Read(ctx context.Context, topic string) diagnose.Connect {
	var all map[string]struct {
		Status status `json:"status"`
	}
	list := c.base.JoinPath("connectors")
	list.RawQuery = "expand=status"

	if err := c.get(ctx, list, &all); err != nil {
		return diagnose.Connect{Reading: explainError(err)}
	}

	out := diagnose.Connect{Reading: diagnose.Reading{Status: diagnose.StatusOK}, Connectors: len(all)}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if all[name].Status.Connector.State == "" {
			return diagnose.Connect{Reading: explainError(errNotConnect)}
		}

		s := all[name].Status
		found, hasFailed := s.findFailure(name)
		if hasFailed {
			out.Failed = append(out.Failed, found)
		}

		if s.Connector.State == paused || s.Connector.State == stopped {
			out.Paused = append(out.Paused, diagnose.PausedConnector{Name: name, Type: s.Type})
		} else if !hasFailed && (s.Connector.State != running || found.RunningTasks < found.Tasks) {
			out.Unsettled = append(out.Unsettled, name)
		}
	}

	if topic != "" {
		c.markUsers(ctx, &out, topic)
	}

	return out
}

// markUsers asks the failed connectors first: there may be too many paused ones for the time that is left.
func (c *Client) markUsers(ctx context.Context, out *diagnose.Connect, topic string) {
	for i, x := range out.Failed {
		topics, err := c.ListTopics(ctx, x.Name)
		if err != nil {
			out.Status, out.Error = diagnose.StatusPartial, "the topics of a failed connector are unknown: "+explainError(err).Error
		}
		out.Failed[i].UsesTopic = slices.Contains(topics, topic)
	}

	for i, x := range out.Paused {
		if x.Type == diagnose.SourceConnector {
			topics, _ := c.ListTopics(ctx, x.Name) // without them, its topic's silence only lacks a reason
			out.Paused[i].UsesTopic = slices.Contains(topics, topic)
		}
	}
}

func (s status) findFailure(name string) (diagnose.FailedConnector, bool) {
	out := diagnose.FailedConnector{Name: name, Type: s.Type, Tasks: len(s.Tasks)}
	first := s.Connector
	slices.SortFunc(s.Tasks, func(a, b instance) int { return cmp.Compare(a.ID, b.ID) })

	for _, task := range slices.Backward(s.Tasks) {
		switch task.State {
		case running:
			out.RunningTasks++
		case failed:
			out.FailedTasks++
			first = task
		case paused, stopped:
		}
	}

	out.Task, out.Worker, out.InConverter = first.ID, first.Worker, failedInConverter(first.Trace)
	out.Exception, out.Pattern = findRootCause(first.Trace), findKnownError(first.Trace)

	return out, first.State == failed
}

// ListTopics returns those that a connector has used. It needs topic tracking (KIP-558), which is on by default.
func (c *Client) ListTopics(ctx context.Context, name string) ([]string, error) {
	var answer map[string]struct {
		Topics []string `json:"topics"`
	}
	err := c.get(ctx, c.base.JoinPath("connectors", url.PathEscape(name), "topics"), &answer)
	return answer[name].Topics, err
}

var errNotConnect = errors.New("the answer is not that of Kafka Connect 2.3 or newer")

type statusError int

func (e statusError) Error() string { return fmt.Sprintf("Connect answered with status %d", int(e)) }

func (c *Client) get(ctx context.Context, u *url.URL, into any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), http.NoBody)
	if err != nil {
		return err
	}

	resp, err := c.http.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	if resp.StatusCode != http.StatusOK {
		return statusError(resp.StatusCode)
	}
	if err := json.NewDecoder(resp.Body).Decode(into); err != nil {
		return errors.Join(errNotConnect, err)
	}

	return nil
}

// explainError repeats neither the address nor the answer: both may hold secrets.
func explainError(err error) diagnose.Reading {
	r := diagnose.Reading{Status: diagnose.StatusFailed, Hint: "check connect.url, and that the worker runs"}
	var code statusError
	var large *source.BodyTooLargeError

	switch {
	case errors.As(err, &code):
		r.Error = code.Error()
		if code == http.StatusUnauthorized || code == http.StatusForbidden {
			r.Status = diagnose.StatusForbidden
			r.Hint = "check connect.http_client"
		}
	case errors.As(err, &large):
		r.Error = "Connect's " + large.Error()
		r.Hint = ""
	case errors.Is(err, context.DeadlineExceeded):
		r.Status = diagnose.StatusTimeout
		r.Error = "Connect didn't answer in time"
	case errors.Is(err, errNotConnect):
		r.Error = errNotConnect.Error()
	default:
		r.Status = diagnose.StatusUnreachable
		r.Error = "Connect can't be reached: " + calls.ClassifyNetError(err).Error()
		if calls.ClassifyNetError(err) == calls.BadCertificate {
			r.Hint = "check connect.http_client.tls_config"
		}
	}

	return r
}
