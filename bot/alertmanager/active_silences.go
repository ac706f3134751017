package alertmanager

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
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

	active := slices.DeleteFunc(all, func(silence activeSilence) bool { return silence.Status.State != "active" })
	return Silences{active}, err
}

// watcherLabels are those that the watcher's reports may have. A site's own alerts have more, such as env, with values
// that the bot doesn't know.
var watcherLabels = []string{"alertname", "cluster", "severity", "group", "topic"}

// Find returns the longest silence that fits these labels; its Until is zero where none does. A silence that names a
// label which the bot doesn't know never fits: env!="prod" isn't meant for whatever lacks env.
func (s Silences) Find(fingerprint string, labels map[string]string) (muted incident.Suppressed) {
	for _, silence := range s.active {
		if silence.Ends.After(muted.Until) && silence.fits(labels) && silence.findUnknownLabel(labels) == "" {
			muted = incident.Suppressed{
				Fingerprint: fingerprint,
				By:          richtext.Clean(silence.By, maxNameLength),
				Until:       silence.Ends,
			}
		}
	}

	return muted
}

// ListUnknownLabels finds the silences that Find passes over only because of an unknown label: they would fit if it
// were empty. It returns that label by each silence's id.
func (s Silences) ListUnknownLabels(labels map[string]string) map[string]string {
	byID := map[string]string{}
	for _, silence := range s.active {
		if name := silence.findUnknownLabel(labels); name != "" && silence.fits(labels) {
			byID[silence.ID] = name
		}
	}

	return byID
}

// FindForPage returns the longest silence on an alert that the bot has posted, other than those that it made for that
// incident.
func (s Silences) FindForPage(incidentID string, labels map[string]string) incident.Suppressed {
	others := s.without(func(silence activeSilence) bool { return silence.isMadeFor(incidentID) })
	return others.Find("", labels)
}

// FindEnd returns until when Alertmanager silences an alert that has exactly these labels, zero if it doesn't.
func (s Silences) FindEnd(labels map[string]string) (end time.Time) {
	for _, silence := range s.active {
		if silence.Ends.After(end) && silence.fits(labels) {
			end = silence.Ends
		}
	}

	return end
}

// WithoutThoseSparing leaves out the silences that exclude an alertname, as alertname!="KafkaIncident" does.
func (s Silences) WithoutThoseSparing(alertname string) Silences {
	excludesIt := func(matcher silenceMatcher) bool {
		return matcher.Name == "alertname" && matcher.isNegative() && !matcher.fits(alertname)
	}
	return s.without(func(silence activeSilence) bool { return slices.ContainsFunc(silence.Matchers, excludesIt) })
}

// without returns a copy that lacks some of the silences.
func (s Silences) without(leaveOut func(activeSilence) bool) Silences {
	return Silences{slices.DeleteFunc(slices.Clone(s.active), leaveOut)}
}

// HasMadeFor reports whether a silence that the bot made for an incident is in force.
func (s Silences) HasMadeFor(incidentID string) bool {
	return slices.ContainsFunc(s.active, func(silence activeSilence) bool { return silence.isMadeFor(incidentID) })
}

func (s activeSilence) isMadeFor(incidentID string) bool {
	return strings.HasSuffix(s.Comment, MarkSilence(incidentID))
}

func (s activeSilence) fits(labels map[string]string) bool {
	return !slices.ContainsFunc(s.Matchers, func(m silenceMatcher) bool { return !m.fits(labels[m.Name]) })
}

// findUnknownLabel returns a label on whose value it depends whether the silence fits, "" if there is none.
func (s activeSilence) findUnknownLabel(labels map[string]string) string {
	for _, matcher := range s.Matchers {
		_, hasLabel := labels[matcher.Name]
		fitsAny := matcher.Regex && matcher.Value == ".*" && matcher.fits("")
		if !hasLabel && !fitsAny && !slices.Contains(watcherLabels, matcher.Name) {
			return matcher.Name
		}
	}

	return ""
}

func (m silenceMatcher) fits(value string) bool {
	matches := value == m.Value
	if m.Regex {
		var err error
		matches, err = regexp.MatchString("^(?:"+m.Value+")$", value)
		if err != nil {
			return false
		}
	}

	if m.isNegative() {
		return !matches
	}

	return matches
}

// isNegative reports whether the matcher is one with != or !~.
func (m silenceMatcher) isNegative() bool { return m.Equal != nil && !*m.Equal }
