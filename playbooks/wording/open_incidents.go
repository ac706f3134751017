package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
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
	richtext.Message
	subject string
	class   diagnose.Class
}

// NewOpenIncident reads an incident off its card, so that the two can't disagree.
func NewOpenIncident(v View) OpenIncident {
	v.lacksButtons = true
	finding := primary(v)
	card := openCard{Message: Card(v), subject: finding.Subject, class: finding.Class}

	title := ReadTitle(v)
	_, shown := splitTitle(card.Title)

	return OpenIncident{ID: v.IncidentID, Headline: title.Headline, Urgency: title.Urgency, mark: shown, card: &card}
}

// findMark returns the mark on the incident's card, or that of its urgency if it wasn't read off a card.
func (o OpenIncident) findMark() mark { return cmp.Or(o.mark, marks[o.Urgency]) }

// addOpenIncidents names the target's open incidents in an answer. If one is more urgent than the
// answer, it takes the headline: one diagnosis can miss what a thread has followed for long.
func addOpenIncidents(answer *richtext.Message, view View) {
	open := view.OpenIncidents
	if len(open) == 0 {
		return
	}

	finding := primary(view)
	_, answerMark := splitTitle(answer.Title)
	worst := open[0]

	isAboutTarget := len(open) == 1 && worst.card != nil && worst.card.subject == nameTarget(view.Target)
	hasSameVerdict := isAboutTarget && worst.card.subject == finding.Subject && worst.card.class == finding.Class

	// The cause of a named error yields its headline and its step only to an outage of the target.
	// A harmless cause also yields to any outage, and to a card about that target or that error.
	errorName := view.Diagnosis.ErrorName
	isOtherCause := func(o OpenIncident) bool { return o.card == nil || errorName.CanComeFrom(o.card.class) }
	outweighsHarmless := isAboutTarget || worst.Urgency == diagnose.ActNow || slices.ContainsFunc(open, isOtherCause)
	isOutweighed := Urgency(finding) == diagnose.NothingToDo && outweighsHarmless

	explainsError := errorName.CanComeFrom(finding.Class) && !isOutweighed
	isTargetsOutage := isAboutTarget && worst.Urgency == diagnose.ActNow
	mayLead := (isTargetsOutage || !explainsError) && !isOthersCache(view, worst)

	// Trouble that somebody has planned looks in an answer as it does on its card.
	isPlanned := isAboutTarget && worst.card.subject == finding.Subject && worst.mark.symbol == greySymbol
	standsForAnswer := isPlanned && worst.Urgency == answerMark.urgency()
	incidentLeads := mayLead && (worst.Urgency.Exceeds(answerMark.urgency()) || standsForAnswer)

	switch {
	case isAboutTarget && incidentLeads, hasSameVerdict && worst.Urgency == answerMark.urgency():
		repeatIncident(answer, worst, incidentLeads, hasSameVerdict)
	case incidentLeads && view.Diagnosis.ErrorName != "" && finding.Class == diagnose.Quiet:
		leadWithAbsentError(answer, open)
	case incidentLeads:
		leadWithIncidents(answer, view)
	default:
		label := richtext.Span{Text: say.Upper(countIncidents(open)) + ": "}
		answer.Summary = richtext.AddParagraph(answer.Summary, append(richtext.Rich{label}, listIncidents(open)...))
	}

	answer.Text = buildNotification(view, *answer)
}

// repeatIncident gives an answer the step of its target's only incident, because only the thread knows which steps
// are done. An incident that leads gives its title and summary too.
func repeatIncident(answer *richtext.Message, incident OpenIncident, leads, hasSameVerdict bool) {
	ownHeadline := answer.Headline().String()
	card := incident.card

	answer.Next, answer.Step = card.Next, card.Step
	answer.Command = card.Command
	answer.Diff = card.Diff
	answer.Avoid = card.Avoid
	answer.Outcomes = card.Outcomes
	if leads {
		answer.Title = card.Title
		answer.Summary = card.Summary
	}

	link := richtext.Rich{{Text: "This is an "}, {Text: "open incident", URL: incident.URL}, {Text: "."}}
	if !hasSameVerdict {
		link = richtext.JoinSentences(link, richtext.T("This diagnosis alone: "+richtext.AsSentence(ownHeadline)))
	}

	answer.Summary = richtext.AddParagraph(answer.Summary, link)
}

// leadWithIncidents makes an answer a list of its target's open incidents, which its own headline follows.
func leadWithIncidents(answer *richtext.Message, view View) {
	open := view.OpenIncidents
	target := cmp.Or(nameTarget(view.Target), "cluster "+view.Target.Cluster)
	target = richtext.Clean(say.Upper(target), richtext.MaxLine)
	ownHeadline := strings.TrimPrefix(answer.Headline().String(), target+": ")

	answer.Title = makeTitle(open[0].findMark(), target+" has "+countIncidents(open))
	answer.Subject = nil
	answer.Summary = slices.Concat(listIncidents(open), richtext.T(" This diagnosis alone: "+richtext.AsSentence(ownHeadline)))
	pointToThreads(answer, open)
}

// leadWithAbsentError first says that the error which was asked about wasn't found. The urgency is the incidents'.
func leadWithAbsentError(answer *richtext.Message, open []OpenIncident) {
	answer.Title = makeTitle(open[0].findMark(), answer.Headline().String()+", but "+countIncidents(open))
	answer.Summary = richtext.AddParagraph(answer.Summary, slices.Concat(richtext.T("Still open: "), listIncidents(open)))
	pointToThreads(answer, open)
}

func pointToThreads(answer *richtext.Message, open []OpenIncident) {
	answer.Next = richtext.T("read " + say.Fitting(len(open), "its thread.", "their threads, worst first."))
	answer.Step = nil
	answer.Command = ""
	answer.Diff = ""
	answer.Avoid = nil
	answer.Outcomes = nil
}

func countIncidents(open []OpenIncident) string {
	return say.Plural(len(open), "open incident", "open incidents")
}

// listIncidents names open incidents in a sentence, each with its symbol and a link to its thread.
func listIncidents(open []OpenIncident) richtext.Rich {
	var line richtext.Rich
	for i, incident := range richtext.First(maxListedIncidents, open) {
		if i > 0 {
			line = append(line, richtext.Span{Text: "; "})
		}
		line = append(line, richtext.Span{Text: incident.findMark().symbol + " "}, richtext.Span{Text: incident.Headline, URL: incident.URL})
	}

	if more := len(open) - maxListedIncidents; more > 0 {
		line = append(line, richtext.Span{Text: "; and " + say.Count(more) + " more (/kafka-diagnose list)"})
	}

	return append(line, richtext.Span{Text: "."})
}

// isOthersCache reports whether a broker was asked about, and the incident that names it is open for another broker's
// cache.
func isOthersCache(view View, incident OpenIncident) bool {
	if view.Target.Broker == nil || incident.card == nil {
		return false
	}
	return incident.card.class.Is(diagnose.FullCache) && incident.card.subject != nameTarget(view.Target)
}

// describeEnded lists incidents by the titles of their cards, which say whether to follow up.
func describeEnded(ended []OpenIncident) []richtext.Detail {
	var lines []richtext.Rich
	for _, incident := range richtext.First(maxListedIncidents, ended) {
		line := richtext.Rich{{Text: incident.mark.symbol + " "}, {Text: incident.Headline, URL: incident.URL}}
		if incident.mark.words != "" {
			line = append(line, richtext.TitleDash, richtext.Span{Text: incident.mark.words})
		}
		lines = append(lines, line)
	}

	if more := len(ended) - maxListedIncidents; more > 0 {
		lines = append(lines, richtext.T("and "+say.Count(more)+" more (/kafka-diagnose history)"))
	}

	var sections details
	sections.addList("Recent incidents", lines)
	return sections
}
