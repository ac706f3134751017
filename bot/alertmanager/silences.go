package alertmanager

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Silences are those in force at Alertmanager. It never sees what the bot's watcher reports,
// so the bot matches them itself.
type Silences struct{ active []activeSilence }

type activeSilence struct {
	ID      string    `json:"id"`
	Ends    time.Time `json:"endsAt"`
	By      string    `json:"createdBy"`
	Comment string    `json:"comment"`
	Status  struct {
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

// watcherLabels are those that the watcher's reports may have. A site's own alerts have more, such as env, with values that
// the bot doesn't know.
var watcherLabels = []string{"alertname", "cluster", "severity", "group", "topic"}

// Find returns the longest silence that fits these labels; its Until is zero where none does. One that names a label which the
// bot doesn't know never fits: env!="prod" isn't meant for whatever lacks env.
func (s Silences) Find(fingerprint string, labels map[string]string) (m incident.Muted) {
	for _, x := range s.active {
		if x.Ends.After(m.Until) && x.fits(labels) && x.findUnknownLabel(labels) == "" {
			m = incident.Muted{Fingerprint: fingerprint, By: playbooks.Clean(x.By, maxBy), Until: x.Ends}
		}
	}
	return m
}

// ListUnknownLabels returns, by the ids of the silences that would fit if a missing label were empty, the label for which Find
// passes them over.
func (s Silences) ListUnknownLabels(labels map[string]string) map[string]string {
	out := map[string]string{}
	for _, x := range s.active {
		if name := x.findUnknownLabel(labels); name != "" && x.fits(labels) {
			out[x.ID] = name
		}
	}
	return out
}

// FindForPage returns the longest silence on an alert that the bot has posted, other than those that it made for that incident.
func (s Silences) FindForPage(incidentID string, labels map[string]string) incident.Muted {
	return Silences{slices.DeleteFunc(slices.Clone(s.active), func(x activeSilence) bool { return x.isMadeFor(incidentID) })}.Find("", labels)
}

// WithoutThoseSparing leaves out the silences that exclude an alertname, as alertname!="KafkaIncident" does.
func (s Silences) WithoutThoseSparing(alertname string) Silences {
	excludesIt := func(m silenceMatcher) bool {
		isNegative := m.Equal != nil && !*m.Equal
		return m.Name == "alertname" && isNegative && !m.fits(alertname)
	}
	sparesIt := func(x activeSilence) bool { return slices.ContainsFunc(x.Matchers, excludesIt) }

	return Silences{slices.DeleteFunc(slices.Clone(s.active), sparesIt)}
}

// HasMadeFor reports whether a silence that the bot made for an incident is in force.
func (s Silences) HasMadeFor(incidentID string) bool {
	return slices.ContainsFunc(s.active, func(x activeSilence) bool { return x.isMadeFor(incidentID) })
}

func (x activeSilence) isMadeFor(incidentID string) bool {
	return strings.HasSuffix(x.Comment, MarkSilence(incidentID))
}

func (x activeSilence) fits(labels map[string]string) bool {
	return !slices.ContainsFunc(x.Matchers, func(m silenceMatcher) bool { return !m.fits(labels[m.Name]) })
}

// findUnknownLabel returns a label on whose value it depends whether the silence fits, "" if there is none.
func (x activeSilence) findUnknownLabel(labels map[string]string) string {
	for _, m := range x.Matchers {
		_, has := labels[m.Name]
		fitsAny := m.Regex && m.Value == ".*" && m.fits("")
		if !has && !fitsAny && !slices.Contains(watcherLabels, m.Name) {
			return m.Name
		}
	}

	return ""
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
