package alertmanager

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Client asks Alertmanager's API v2. The HTTP client carries authentication
// and TLS. Errors never hold the URL: it may carry a password.
type Client struct {
	base string
	http *http.Client
}

// NewClient takes the base URL, for example http://alertmanager:9093.
func NewClient(base string, c *http.Client) *Client {
	return &Client{base: strings.TrimRight(base, "/"), http: c}
}

// Active is an alert that Alertmanager holds.
type Active struct {
	Fingerprint string
	// SilencedBy are the ids of silences. Inhibited says that another alert keeps it quiet.
	SilencedBy []string
	Inhibited  bool
	// tellsIntervals says that this Alertmanager knows mutedBy: 0.28 and later.
	tellsIntervals bool
}

// maxListBytes bounds the answer: 20,000 alerts of about 800 bytes.
const maxListBytes = 16 << 20

// Alerts lists the alerts that Alertmanager holds as firing, silenced and
// inhibited ones included: those send no webhook and are not resolved.
func (c *Client) Alerts(ctx context.Context) ([]Active, error) {
	var wire []struct {
		Fingerprint string `json:"fingerprint"`
		Status      struct {
			SilencedBy  []string `json:"silencedBy"`
			InhibitedBy []string `json:"inhibitedBy"`
			MutedBy     []string `json:"mutedBy"`
		} `json:"status"`
	}

	if err := c.list(ctx, "alerts", &wire); err != nil {
		return nil, err
	}

	active := make([]Active, 0, len(wire))
	for _, alert := range wire {
		active = append(active, Active{
			Fingerprint:    alert.Fingerprint,
			SilencedBy:     alert.Status.SilencedBy,
			Inhibited:      len(alert.Status.InhibitedBy) > 0,
			tellsIntervals: alert.Status.MutedBy != nil,
		})
	}

	return active, nil
}

// made is what StillFiring reads of a silence: who made it, and until when.
type made struct {
	ID   string    `json:"id"`
	Ends time.Time `json:"endsAt"`
	By   string    `json:"createdBy"`
}

// list reads one of the API's lists.
func (c *Client) list(ctx context.Context, what string, into any) error {
	doing := "asking Alertmanager for its " + what
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.base+"/api/v2/"+what, nil)
	if err != nil {
		return errors.New(doing + ": the configured URL is not valid")
	}

	resp, err := c.http.Do(req)
	if err != nil {
		return fmt.Errorf("%s: %w", doing, explainRequestError(err))
	}
	defer resp.Body.Close()

	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: it answered %d", doing, resp.StatusCode)
	}

	decoder := json.NewDecoder(io.LimitReader(resp.Body, maxListBytes))
	if err := decoder.Decode(into); err != nil {
		return fmt.Errorf("%s: the answer is not a list of %s: %w", doing, what, err)
	}

	return nil
}

// explainRequestError names why a request failed, without the URL that net/http puts around an error.
func explainRequestError(err error) error {
	if errors.Is(err, context.Canceled) {
		return context.Canceled
	}
	if credentials, ok := errors.AsType[*calls.AWSCredentialsError](err); ok {
		return fmt.Errorf("the request can't be signed: %w", credentials)
	}

	return calls.ExplainNetError(err)
}

// StillFiring tells which of the fingerprints Alertmanager still holds, and which of them
// it keeps quiet about: until when and who wanted that, or in which time interval.
func (c *Client) StillFiring(ctx context.Context, fingerprints []string) (incident.Asked, error) {
	active, err := c.Alerts(ctx)
	if err != nil {
		return incident.Asked{}, err
	}

	// Silences and groups are read only once an alert needs them. Groups that can't be read mute nothing: better a
	// mention too many, and silences still count.
	var silences []made
	listGroups := sync.OnceValue(func() (groups []alertGroup) {
		if err := c.list(ctx, "alerts/groups", &groups); err != nil {
			return nil
		}
		return groups
	})

	asked := incident.Asked{Known: true}
	for _, alert := range active {
		if !slices.Contains(fingerprints, alert.Fingerprint) {
			continue
		}

		asked.Firing = append(asked.Firing, alert.Fingerprint)

		if len(alert.SilencedBy) > 0 && silences == nil {
			if err := c.list(ctx, "silences", &silences); err != nil {
				return incident.Asked{}, err
			}
		}

		muted := findLongestSilence(alert, silences)
		isSilencedOrInhibited := alert.Inhibited || !muted.Until.IsZero()

		if alert.tellsIntervals && !isSilencedOrInhibited {
			interval := findMutingInterval(listGroups(), alert.Fingerprint)
			muted.Interval = richtext.Clean(interval, maxNameLength)
		}
		if isSilencedOrInhibited || muted.Interval != "" {
			asked.Muted = append(asked.Muted, muted)
		}
	}

	return asked, nil
}

// findLongestSilence returns until when, and by whom, an alert is silenced. Until is zero if it isn't.
func findLongestSilence(alert Active, silences []made) incident.Suppressed {
	muted := incident.Suppressed{Fingerprint: alert.Fingerprint}
	for _, silence := range silences {
		if slices.Contains(alert.SilencedBy, silence.ID) && silence.Ends.After(muted.Until) {
			muted.By = richtext.Clean(silence.By, maxNameLength)
			muted.Until = silence.Ends
		}
	}

	return muted
}

// maxNameLength bounds the name of whoever made a silence, and of a time interval.
const maxNameLength = 80
