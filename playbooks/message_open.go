package playbooks

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxListedIncidents is how many open incidents an answer names.
const maxListedIncidents = 5

// OpenIncident is an incident as its card shows it.
type OpenIncident struct {
	ID       string           `json:"id"`
	Headline string           `json:"headline"`
	Urgency  diagnose.Urgency `json:"urgency"`
	// URL leads to its thread, if that is known.
	URL string `json:"url,omitempty"`

	mark mark
}

// NewOpenIncident reads an incident off its card, so that the two can't disagree.
func NewOpenIncident(v View) OpenIncident {
	headline, m, urgency := splitTitle(Root(v).Title)
	return OpenIncident{ID: v.IncidentID, Headline: headline, Urgency: urgency, mark: m}
}

// splitTitle takes apart what headed has made. A time in the headline may have become a span of its own.
func splitTitle(title Rich) (headline string, m mark, urgency diagnose.Urgency) {
	end := 2
	for end < len(title) && !strings.HasPrefix(title[end].Text, " — ") {
		end++
	}
	m = mark{strings.TrimSpace(title[0].Text), strings.TrimPrefix(title[end:].String(), " — ")}
	urgency = diagnose.UrgencyUnknown
	for u, known := range marks {
		if known.symbol == m.symbol {
			urgency = u
		}
	}
	return title[1:end].String(), m, urgency
}

// addOpenIncidents names the target's open incidents. If one is more urgent than the
// answer, it takes the headline: one diagnosis can miss what a thread has followed for long.
func addOpenIncidents(m *Message, v View) {
	open := v.OpenIncidents
	if len(open) == 0 {
		return
	}
	count := say.Plural(len(open), "open incident", "open incidents")
	list := T(say.Upper(count) + ": ")
	for i, x := range first(maxListedIncidents, open) {
		if i > 0 {
			list = append(list, Span{Text: "; "})
		}
		list = append(list, Span{Text: marks[x.Urgency].symbol + " "}, Span{Text: x.Headline, URL: x.URL})
	}
	if more := len(open) - maxListedIncidents; more > 0 {
		list = append(list, Span{Text: "; and " + say.Count(more) + " more (/kafka-diagnose list)"})
	}
	list = append(list, Span{Text: "."})
	headline, _, urgency := splitTitle(m.Title)
	if worst := open[0]; worst.Urgency.Exceeds(urgency) {
		target := Clean(say.Upper(cmp.Or(about(v, diagnose.Finding{}), "cluster "+v.Target.Cluster)), maxName)
		m.Title, m.Subject = headed(cmp.Or(worst.mark, marks[worst.Urgency]), target+" has "+count), nil
		m.Summary = slices.Concat(list[1:], T(" This diagnosis alone: "+sentence(strings.TrimPrefix(headline, target+": "))))
		m.Next, m.Command, m.Avoid = T("read "+say.Fitting(len(open), "its thread.", "their threads, worst first.")), "", nil
	} else {
		m.Summary = append(append(m.Summary, Span{Text: " "}), list...)
	}
	m.Text = oneLine(v, *m)
}
