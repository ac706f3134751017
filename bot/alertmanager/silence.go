package alertmanager

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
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
		wire.Matchers = append(wire.Matchers, matcher{Matcher: m, Regex: false, Equal: true})
	}

	body, err := json.Marshal(wire)
	if err != nil {
		return fmt.Errorf("%s: %w", doing, err)
	}

	return c.send(ctx, doing, http.MethodPost, "silences", body)
}

// MarkSilence returns how the comment of a silence ends that the bot makes for an incident. Silences have no labels of
// their own to mark them with.
func MarkSilence(incidentID string) string { return "(kafka-oncall, incident " + incidentID + ")" }

// ExpireSilences ends the silences that bear an incident's mark.
func (c *Client) ExpireSilences(ctx context.Context, incidentID string) error {
	silences, err := c.Silences(ctx)
	if err != nil {
		return err
	}

	for _, silence := range silences.active {
		if !silence.isMadeFor(incidentID) {
			continue
		}

		path := "silence/" + url.PathEscape(silence.ID)
		if err := c.send(ctx, "ending a silence in Alertmanager", http.MethodDelete, path, nil); err != nil {
			return err
		}
	}

	return nil
}

// refusedError is a request that Alertmanager has refused, with its own reason.
type refusedError struct {
	code int
	why  string
}

func (e *refusedError) Error() string {
	return fmt.Sprintf("it answered %d: %s", e.code, e.why)
}

// Safe words the error for the person who asked.
func (e *refusedError) Safe() string {
	if e.code == http.StatusBadRequest && e.why != "" {
		return "Alertmanager refused it: " + strings.TrimSuffix(e.why, ".") + "."
	}
	return fmt.Sprintf("Alertmanager refused it with status %d.", e.code)
}

// readRefusal returns the error for an answer other than 200, with the reason that its body gives.
func readRefusal(resp *http.Response) error {
	const maxReasonBytes = 300
	body, _ := io.ReadAll(io.LimitReader(resp.Body, maxReasonBytes))

	var why string
	if err := json.Unmarshal(body, &why); err != nil {
		why = "" // a page of some proxy
	}

	return &refusedError{code: resp.StatusCode, why: why}
}
