package playbooks

import (
	"cmp"
	"slices"
	"strings"
	"time"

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
	card *openCard
}

// openCard is what an answer about the incident's own subject repeats.
type openCard struct {
	Message
	subject string
	class   diagnose.Class
}

// NewOpenIncident reads an incident off its card, so that the two can't disagree.
func NewOpenIncident(v View) OpenIncident {
	card := openCard{Root(v), primary(v).Subject, primary(v).Class}
	headline, m := splitTitle(card.Title)
	urgency := m.urgency()

	if v.isPlanned() { // a plan changes how the card looks, and not what was measured
		v.PlannedUntil = time.Time{}
		_, unplanned := splitTitle(Root(v).Title)
		urgency = unplanned.urgency()
	}

	return OpenIncident{ID: v.IncidentID, Headline: headline.String(), Urgency: urgency, mark: m, card: &card}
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
		list = append(list, Span{Text: cmp.Or(x.mark, marks[x.Urgency]).symbol + " "}, Span{Text: x.Headline, URL: x.URL})
	}

	if more := len(open) - maxListedIncidents; more > 0 {
		list = append(list, Span{Text: "; and " + say.Count(more) + " more (/kafka-diagnose list)"})
	}

	list = append(list, Span{Text: "."})
	headline, own := splitTitle(m.Title)
	worst, f := open[0], primary(v)
	isOwn := len(open) == 1 && worst.card != nil && worst.card.subject == findSubject(v, diagnose.Finding{})
	isSame := isOwn && worst.card.subject == f.Subject && worst.card.class == f.Class

	// The cause of a named error yields its headline and its step only to an outage of the subject.
	namesCause := v.Diagnosis.ErrorName.CanComeFrom(f.Class) && Urgency(f) != diagnose.NothingToDo
	isOutage := isOwn && worst.Urgency == diagnose.ActNow
	worse := worst.Urgency.Exceeds(own.urgency()) && (isOutage || !namesCause) && !isOthersCache(v, worst)

	switch {
	case isOwn && worse, isSame && worst.Urgency == own.urgency():
		card := worst.card
		m.Next, m.Command, m.Avoid = card.Next, card.Command, card.Avoid // only the thread knows which steps are done
		if worse {
			m.Title = card.Title
			m.Summary = card.Summary
		}

		m.Summary = joinSentences(m.Summary, Rich{{Text: "This is an "}, {Text: "open incident", URL: worst.URL}, {Text: "."}})
		if !isSame {
			m.Summary = joinSentences(m.Summary, T("This diagnosis alone: "+asSentence(headline.String())))
		}
	case worse:
		target := Clean(say.Upper(cmp.Or(findSubject(v, diagnose.Finding{}), "cluster "+v.Target.Cluster)), maxLine)
		m.Title = makeTitle(cmp.Or(worst.mark, marks[worst.Urgency]), target+" has "+count)
		m.Subject = nil
		m.Summary = slices.Concat(list[1:], T(" This diagnosis alone: "+asSentence(strings.TrimPrefix(headline.String(), target+": "))))
		m.Next = T("read " + say.Fitting(len(open), "its thread.", "their threads, worst first."))
		m.Command = ""
		m.Avoid = nil
	default:
		m.Summary = append(append(m.Summary, Span{Text: " "}), list...)
	}

	m.Text = buildNotification(v, *m)
}

// isOthersCache reports whether a broker was asked about, and the card that names it is open for another broker's cache.
func isOthersCache(v View, x OpenIncident) bool {
	if v.Target.Broker == nil || x.card == nil {
		return false
	}
	return x.card.class.Is(diagnose.FullCache) && x.card.subject != findSubject(v, diagnose.Finding{})
}

// describeEnded lists incidents by the titles of their cards, which say whether to follow up.
func describeEnded(ended []OpenIncident) []Detail {
	var lines []Rich
	for _, x := range first(maxListedIncidents, ended) {
		line := Rich{{Text: x.mark.symbol + " "}, {Text: x.Headline, URL: x.URL}}
		if x.mark.words != "" {
			line = append(line, dash, Span{Text: x.mark.words})
		}
		lines = append(lines, line)
	}

	if more := len(ended) - maxListedIncidents; more > 0 {
		lines = append(lines, T("and "+say.Count(more)+" more (/kafka-diagnose history)"))
	}

	var out details
	out.addList("Recent incidents", lines)

	return out
}
