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
	headline, m := splitTitle(Root(v).Title)
	return OpenIncident{ID: v.IncidentID, Headline: headline.String(), Urgency: m.urgency(), mark: m}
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
	headline, own := splitTitle(m.Title)
	if worst := open[0]; worst.Urgency.Exceeds(own.urgency()) {
		target := Clean(say.Upper(cmp.Or(about(v, diagnose.Finding{}), "cluster "+v.Target.Cluster)), maxLine)
		m.Title, m.Subject = headed(cmp.Or(worst.mark, marks[worst.Urgency]), target+" has "+count), nil
		m.Summary = slices.Concat(list[1:], T(" This diagnosis alone: "+sentence(strings.TrimPrefix(headline.String(), target+": "))))
		m.Next, m.Command, m.Avoid = T("read "+say.Fitting(len(open), "its thread.", "their threads, worst first.")), "", nil
	} else {
		m.Summary = append(append(m.Summary, Span{Text: " "}), list...)
	}
	m.Text = oneLine(v, *m)
}

// describeEnded lists incidents by the titles of their cards, which say whether to follow up.
func describeEnded(ended []OpenIncident) []Detail {
	var lines []Rich
	for _, x := range first(maxListedIncidents, ended) {
		lines = append(lines, Rich{{Text: x.mark.symbol + " "}, {Text: x.Headline, URL: x.URL}, {Text: " — " + x.mark.words}})
	}
	if more := len(ended) - maxListedIncidents; more > 0 {
		lines = append(lines, T("and "+say.Count(more)+" more (/kafka-diagnose history)"))
	}
	var out details
	out.list("Recent incidents", lines)
	return out
}
