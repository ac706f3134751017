package alertmanager

import (
	"context"
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Silences are those in force at Alertmanager. It never sees what the bot's watcher reports,
// so the bot matches them itself.
type Silences struct{ active []activeSilence }

type activeSilence struct {
	Ends   time.Time `json:"endsAt"`
	By     string    `json:"createdBy"`
	Status struct {
		State string `json:"state"`
	} `json:"status"`
	Matchers []silenceMatcher `json:"matchers"`
}

type silenceMatcher struct {
	Matcher
	Regex bool `json:"isRegex"`
	// Equal is missing before Alertmanager 0.22, which had no other kind.
	Equal *bool `json:"isEqual"`
}

// Silences lists the silences in force.
func (c *Client) Silences(ctx context.Context) (Silences, error) {
	var all []activeSilence
	err := c.list(ctx, "silences", &all)
	return Silences{slices.DeleteFunc(all, func(s activeSilence) bool { return s.Status.State != "active" })}, err
}

// Find returns the longest silence that fits these labels; its Until is zero where none does.
func (s Silences) Find(fingerprint string, labels map[string]string) (m incident.Muted) {
	for _, x := range s.active {
		if x.Ends.After(m.Until) && !slices.ContainsFunc(x.Matchers, func(m silenceMatcher) bool { return !m.fits(labels[m.Name]) }) {
			m = incident.Muted{Fingerprint: fingerprint, By: playbooks.Clean(x.By, maxBy), Until: x.Ends}
		}
	}
	return m
}

func (m silenceMatcher) fits(value string) bool {
	same := value == m.Value
	if m.Regex {
		var err error
		if same, err = regexp.MatchString("^(?:"+m.Value+")$", value); err != nil {
			return false
		}
	}
	return same == (m.Equal == nil || *m.Equal)
}
