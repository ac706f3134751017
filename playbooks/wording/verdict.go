package wording

import (
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Verdict is what a card or an answer says, for programs. It is read off the message, so that the two can't disagree.
type Verdict struct {
	Urgency  diagnose.Urgency `json:"urgency,omitempty"`
	Headline string           `json:"headline,omitempty"`
	// Next is what to do, in words.
	Next string `json:"next,omitempty"`
	// Step is the playbook's step that Next tells. It is nil where Next says something else, such as to wait.
	Step *richtext.Step `json:"-"`
}

// Title is the headline and the colour of a card.
type Title struct {
	Urgency  diagnose.Urgency
	Headline string
}

// ReadTitle returns the title of an incident's card. The view needs no steps for that.
func ReadTitle(view View) Title {
	headline, shown := splitTitle(buildTitleAlone(view))

	if view.isPlanned() { // a plan changes how the card looks, and not what was measured
		view.PlannedUntil = time.Time{}
		_, shown = splitTitle(buildTitleAlone(view))
	}

	return Title{Urgency: shown.urgency(), Headline: headline.String()}
}

// ReadCard returns what an incident's card says.
func ReadCard(view View) Verdict {
	incident := NewOpenIncident(view)

	return Verdict{
		Urgency:  incident.Urgency,
		Headline: incident.Headline,
		Next:     formatNext(incident.card.Message),
		Step:     incident.card.Step,
	}
}

// ReadAnswer returns what [Answer] says, after it has weighed the view's open incidents against its diagnosis.
func ReadAnswer(view View) Verdict {
	answer := richtext.WithTimes(buildAnswer(view), view.now())

	verdict := Verdict{
		Urgency:  ReadUrgency(answer),
		Headline: answer.Headline().String(),
		Next:     formatNext(answer),
		Step:     answer.Step,
	}
	if len(view.OpenIncidents) == 0 {
		return verdict
	}

	worst := view.OpenIncidents[0]
	if _, shown := splitTitle(answer.Title); shown.symbol == worst.findMark().symbol {
		verdict.Urgency = worst.Urgency // planned work is grey, whatever was measured
	}

	return verdict
}

// ReadUrgency returns the urgency that a message's colour stands for. It is unknown for one without a colour.
func ReadUrgency(message richtext.Message) diagnose.Urgency {
	return mark{symbol: strings.TrimSpace(message.Title[0].Text)}.urgency()
}

func formatNext(message richtext.Message) string {
	return say.Upper(richtext.WithAddresses(message.Next))
}
