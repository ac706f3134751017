package alertmanager

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/internal/shippedrule"
)

// Matcher is a label that has to have this value.
type Matcher struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// String is the form that people know from Alertmanager.
func (m Matcher) String() string { return fmt.Sprintf("%s=%q", m.Name, m.Value) }

// Silence keeps alerts quiet that all matchers fit.
type Silence struct {
	Matchers []Matcher `json:"matchers"`
	Ends     time.Time `json:"ends"`
	By       string    `json:"by"`
	Comment  string    `json:"comment"`
}

// Silence creates a silence that begins now. An error with a method Safe says what
// Alertmanager didn't like.
func (c *Client) Silence(ctx context.Context, s Silence, now time.Time) error {
	const doing = "creating a silence in Alertmanager"
	type matcher struct {
		Matcher
		Regex bool `json:"isRegex"`
		Equal bool `json:"isEqual"`
	}

	wire := struct {
		Matchers []matcher `json:"matchers"`
		Starts   time.Time `json:"startsAt"`
		Ends     time.Time `json:"endsAt"`
		By       string    `json:"createdBy"`
		Comment  string    `json:"comment"`
	}{Starts: now, Ends: s.Ends, By: s.By, Comment: s.Comment}

	for _, m := range s.Matchers {
		wire.Matchers = append(wire.Matchers, matcher{m, false, true})
	}

	body, err := json.Marshal(wire)
	if err != nil {
		return fmt.Errorf("%s: %w", doing, err)
	}

	return c.send(ctx, doing, http.MethodPost, "silences", body)
}

// MarkSilence is how the comment of a silence ends that the bot makes for an incident. Silences have no labels of their own.
func MarkSilence(incidentID string) string { return "(kafka-oncall, incident " + incidentID + ")" }

// ExpireSilences ends the silences that bear an incident's mark.
func (c *Client) ExpireSilences(ctx context.Context, incidentID string) error {
	silences, err := c.Silences(ctx)
	for _, s := range silences.active {
		if err == nil && s.isMadeFor(incidentID) {
			err = c.send(ctx, "ending a silence in Alertmanager", http.MethodDelete, "silence/"+url.PathEscape(s.ID), nil)
		}
	}
	return err
}

// refused is Alertmanager's own reason.
type refused struct {
	code int
	why  string
}

func (e *refused) Error() string {
	return fmt.Sprintf("it answered %d: %s", e.code, e.why)
}

// Safe is for the person who asked.
func (e *refused) Safe() string {
	if e.code == http.StatusBadRequest && e.why != "" {
		return "Alertmanager refused it: " + strings.TrimSuffix(e.why, ".") + "."
	}
	return fmt.Sprintf("Alertmanager refused it with status %d.", e.code)
}

func refusal(resp *http.Response) error {
	const most = 300
	text, _ := io.ReadAll(io.LimitReader(resp.Body, most))
	var why string
	if json.Unmarshal(text, &why) != nil {
		why = "" // a page of some proxy
	}
	return &refused{code: resp.StatusCode, why: why}
}

// Identify returns what tells an alert from those about anything else: its name, its
// cluster, and what it is about. It is empty where that can't be told; then a silence
// would keep others quiet, too.
func (m Mapping) Identify(a incident.Alert) []Matcher {
	// The cluster may have been found by any label of a selector, and the group by a client.
	about := slices.Concat(m.Cluster, m.Group, []string{"connector"})
	if !slices.Contains(m.configured, First(a.Labels, m.Cluster)) {
		for _, c := range m.listCandidates() {
			for _, selector := range c.Selectors {
				about = slices.AppendSeq(about, maps.Keys(selector))
			}
		}
	}

	if First(a.Labels, m.Group) == "" {
		about = append(about, "client_id")
	}

	switch a.Subject.Kind {
	case incident.SubjectTopic:
		about = append(about, m.Topic...)
	case incident.SubjectBroker, incident.SubjectInstance:
		for _, names := range [][]string{m.Broker, m.Volume, m.Pod, m.Instance} {
			if First(a.Labels, names) != "" {
				about = append(about, names...)
				break
			}
		}
	case incident.SubjectGroup, incident.SubjectCluster, incident.SubjectChannel, incident.SubjectConnector:
	}

	var out []Matcher
	for _, name := range about {
		if v := a.Labels[name]; v != "" {
			out = append(out, Matcher{name, v})
		}
	}

	if len(out) == 0 {
		// Nothing says what it is about, so only this very alert is meant.
		for name, v := range a.Labels {
			if name != "alertname" && name != shippedrule.Label && v != "" {
				out = append(out, Matcher{name, v})
			}
		}
	}

	slices.SortFunc(out, func(x, y Matcher) int { return strings.Compare(x.Name, y.Name) })
	out = slices.Compact(append([]Matcher{{"alertname", a.Labels["alertname"]}}, out...))
	if !a.IsAtAlertmanager() || out[0].Value == "" || slices.ContainsFunc(out, func(x Matcher) bool { return strings.HasSuffix(x.Value, cutMark) }) {
		return nil
	}

	return out
}
