package playbooks

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// springProperties are Spring Boot's names for the settings that steps give a value. The forms with
// "properties" work in every version.
var springProperties = map[string]string{
	"max.poll.records":     "spring.kafka.consumer.max-poll-records",
	"max.poll.interval.ms": "spring.kafka.consumer.properties.max.poll.interval.ms",
	"session.timeout.ms":   "spring.kafka.consumer.properties.session.timeout.ms",
}

func (v values) isSpring() bool { return v["framework"].text == "spring" }

// mayBeSpring holds for any Java client: to a broker, Spring's consumer is Java's own.
func (v values) mayBeSpring() bool {
	lib := libraryOf(v)
	return lib == "" || lib == diagnose.LibraryJava
}

// describeSpringProperty says the lines of a consumer's configuration for Spring Boot. It is empty for any other command.
func describeSpringProperty(command string) Rich {
	var sentence Rich
	before := "With Spring Boot: "

	for line := range strings.SplitSeq(command, "\n") {
		m := assignment.FindStringSubmatch(line)
		if m == nil || springProperties[m[1]] == "" {
			return nil
		}

		sentence = append(sentence, Span{Text: before}, Span{Text: springProperties[m[1]] + "=" + m[2], Style: Code})
		before = " and "
	}

	return append(sentence, Span{Text: "."})
}

// noteSpringProperty adds the property to a step for a client that is known to be Spring, so that the card has it.
func (s *Step) noteSpringProperty(v values) {
	if property := describeSpringProperty(s.View.Command); v.isSpring() && len(property) > 0 {
		s.View.Note, s.View.Text = joinSentences(s.View.Note, property), joinSentences(s.View.Text, property)
		s.Text = s.View.Text.withAddresses()
	}
}

// springDetail is what an answer tells a client that is known to be Spring, unless its step has the property.
func springDetail(v View) (out details) {
	if v.Step != nil && len(describeSpringProperty(v.Step.View.Command)) == 0 {
		out.addList(headingSpring, readParagraphs(v.spring))
	}
	return out
}
