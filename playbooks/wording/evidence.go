package wording

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The parts of a diagnosis as lines, for the thread, More and the answers to questions.

// alternativesLabel titles the other causes that a finding could have.
func alternativesLabel(finding diagnose.Finding) string {
	if finding.Class == diagnose.Undecided {
		return "It could be"
	}
	return "Less likely"
}

// decidesLabel titles what would make a finding certain: time, or an observation that tells its alternatives apart.
func decidesLabel(finding diagnose.Finding) string {
	if len(finding.Alternatives) == 0 && finding.Class != diagnose.Undecided {
		return "Still to be confirmed"
	}
	return "What decides"
}

func citationLines(citations []diagnose.Citation) []richtext.Rich {
	var lines []richtext.Rich
	for _, citation := range citations {
		lines = append(lines, citationLine(citation))
	}
	return lines
}

func citationLine(citation diagnose.Citation) richtext.Rich {
	line := richtext.T(richtext.Clean(citation.Value, richtext.MaxLine))

	return append(line, richtext.LinkTo(citation.Link, " ▸")...)
}

// sourcedCitationLines lists every citation with where it was read.
func sourcedCitationLines(citations []diagnose.Citation) []richtext.Rich {
	lines := citationLines(citations)
	for i, citation := range citations {
		if citation.Source != "" {
			source := richtext.Span{Text: richtext.Clean(citation.Source, richtext.MaxLine), Style: richtext.Code}
			lines[i] = append(lines[i], richtext.Span{Text: " — "}, source)
		}
	}

	return lines
}

// meaningLines says what the finding's class is, and what it costs.
func meaningLines(view View, finding diagnose.Finding) []richtext.Rich {
	var lines []richtext.Rich
	if entry, ok := diagnose.Lookup(finding.Class); ok {
		lines = append(lines, richtext.Rich{{Text: string(finding.Class), Style: richtext.Code}, {Text: ": " + richtext.AsSentence(entry.Meaning)}})
	}
	if view.Impact != "" {
		lines = append(lines, richtext.T(view.Impact))
	}

	return lines
}

// otherFindingLines lists all findings but the first.
func otherFindingLines(diagnosis diagnose.Diagnosis) []richtext.Rich {
	var lines []richtext.Rich
	for _, finding := range diagnosis.Findings[1:] {
		subject := richtext.Clean(finding.Subject, richtext.MaxName)
		summary := richtext.Clean(richtext.AsSentence(finding.Summary), richtext.MaxLine)

		lines = append(lines, richtext.Rich{
			{Text: richtext.Clean(finding.Headline, richtext.MaxName), Style: richtext.Bold},
			{Text: fmt.Sprintf(" (%s, %s): %s", subject, finding.Confidence, summary)},
		})
	}

	return lines
}

func alternativeLines(finding diagnose.Finding) []richtext.Rich {
	var lines []richtext.Rich
	for _, alternative := range finding.Alternatives {
		lines = append(lines, causeLine(alternative.Class, alternative.Because))
	}
	return lines
}

func ruledOutLines(causes []diagnose.RuledOut) []richtext.Rich {
	var lines []richtext.Rich
	for _, cause := range causes {
		lines = append(lines, causeLine(cause.Class, cause.Because))
	}
	return lines
}

// causeLine names a cause, with what speaks for or against it.
func causeLine(class diagnose.Class, because string) richtext.Rich {
	return richtext.Rich{{Text: NameClass(class), Style: richtext.Bold}, {Text: ": " + richtext.Clean(richtext.AsSentence(because), richtext.MaxLine)}}
}

// sentenceLines cleans each text, and makes it a sentence in a line of its own.
func sentenceLines(texts []string) []richtext.Rich {
	var lines []richtext.Rich
	for _, text := range texts {
		sentence := richtext.Clean(richtext.AsSentence(text), richtext.MaxLine)
		lines = append(lines, richtext.T(say.Upper(sentence)))
	}

	return lines
}

// blindSpotLines says of each source that told nothing why, and which causes that leaves open.
func blindSpotLines(diagnosis diagnose.Diagnosis) []richtext.Rich {
	var lines []richtext.Rich
	for _, spot := range diagnosis.BlindSpots {
		line := richtext.Rich{{Text: ReadingWords(spot), Style: richtext.Bold}, {Text: ": " + BlindWords(spot)}}
		if len(spot.LeavesOpen) > 0 {
			line = append(line, richtext.Span{Text: "; " + OpenWords(spot)})
		}

		line = append(line, richtext.Span{Text: "."})
		if spot.Detail != "" {
			detail := richtext.Clean(richtext.AsSentence(spot.Detail), richtext.MaxLine)
			line = append(line, richtext.Span{Text: " " + say.Upper(detail)})
		}

		lines = append(lines, line)
	}

	return lines
}

func classList(classes []diagnose.Class) string {
	names := make([]string, len(classes))
	for i, class := range classes {
		names[i] = string(class)
	}
	return strings.Join(names, ", ")
}

// blastLines lists the groups and topics that the trouble reaches.
func blastLines(blast diagnose.Blast) []richtext.Rich {
	var lines []richtext.Rich
	if len(blast.Groups) > 0 {
		label := say.Fitting(len(blast.Groups), "group: ", "groups: ")
		lines = append(lines, richtext.T(label+joinCleanNames(blast.Groups)))
	}
	if len(blast.Topics) > 0 {
		lines = append(lines, richtext.T(richtext.Count(len(blast.Topics), "topic")+": "+joinCleanNames(blast.Topics)))
	}
	if len(blast.Groups) > 0 && blast.LagRecords >= 0 {
		lines = append(lines, richtext.T("lag of these groups: "+say.Plural(blast.LagRecords, "record", "records")))
	}
	if blast.OtherGroups != "" {
		lines = append(lines, richtext.T(richtext.Clean(blast.OtherGroups, richtext.MaxLine)))
	}

	return lines
}

// NameClass returns a class's headline, or its id if the class is unknown.
func NameClass(c diagnose.Class) string {
	if e, ok := diagnose.Lookup(c); ok {
		return e.Headline
	}
	return string(c)
}

// ReadingWords names the section of a blind spot for people.
func ReadingWords(b diagnose.BlindSpot) string {
	return richtext.Clean(diagnose.Need(b.Reading).Words(), richtext.MaxName)
}

// openShown bounds the classes that a blind spot names: without a group's history
// a dozen are open, and the reader is on a phone. The JSON has all.
const openShown = 5

// OpenWords lists the classes that a blind spot leaves open.
func OpenWords(b diagnose.BlindSpot) string {
	more := ""
	open := b.LeavesOpen
	if n := len(open) - openShown; n > 1 {
		open, more = open[:openShown], fmt.Sprintf(" and %d more", n)
	}
	return "leaves open " + classList(open) + more
}

// BlindWords says how its reading ended. One that was read is a blind spot because
// it does not tell.
func BlindWords(b diagnose.BlindSpot) string {
	if b.Status == diagnose.StatusOK {
		return "not clear from what I read"
	}
	return b.Status.Words()
}
