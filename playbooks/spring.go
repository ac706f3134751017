package playbooks

import (
	"cmp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// listSpringProperties returns Spring Boot's names for the settings that steps give a value. The forms with
// "properties" work in every version, and override the short ones, such as max-poll-records.
func (v values) listSpringProperties() map[string]string {
	prefix := cmp.Or(v.readerKind().SpringPrefix, "spring.kafka.consumer.properties.")

	properties := map[string]string{}
	for _, setting := range consumerSettings {
		properties[setting] = prefix + setting
	}

	return properties
}

// fitToSpring says a step's diff in Spring Boot's properties, for a client that is known to be Spring.
func (st step) fitToSpring(facts values) step {
	if !facts.isSpring() || len(st.diff) == 0 {
		return st
	}

	words := libraryWording{terms: facts.listSpringProperties(), always: true}
	isCommandFromDiff := st.command.skeleton() == st.diff.joinAddedSettings().skeleton()

	st.diff = st.diff.said(words)
	if isCommandFromDiff {
		st.command = st.diff.joinAddedSettings()
	}

	return st
}

func (v values) isSpring() bool { return v["framework"].Text == "spring" }

// mayBeSpring holds for any Java client with a poll loop of its own: to a broker, Spring's consumer is Java's.
func (v values) mayBeSpring() bool {
	return v.mayBeLibrary(isJava) && !v.readerKind().RunsPollLoop
}

// describeSpringProperty says the lines of a consumer's configuration for Spring Boot. It is empty for any other command.
func (v values) describeSpringProperty(command string) richtext.Rich {
	properties := v.listSpringProperties()

	var sentence richtext.Rich
	before := "With Spring Boot: "

	for line := range strings.SplitSeq(command, "\n") {
		m := richtext.Assignment.FindStringSubmatch(line)
		if m == nil || properties[m[1]] == "" {
			return nil
		}

		sentence = append(sentence, richtext.Span{Text: before}, richtext.Span{Text: properties[m[1]] + "=" + m[2], Style: richtext.Code})
		before = " and "
	}

	return append(sentence, richtext.Span{Text: "."})
}

// noteSpringProperty adds the property to a step for a client that is known to be Spring, so that the card has it.
func noteSpringProperty(s *richtext.Step, v values) {
	if property := v.describeSpringProperty(s.View.Command); v.isSpring() && len(property) > 0 {
		s.View.Note, s.View.Text = richtext.JoinSentences(s.View.Note, property), richtext.JoinSentences(s.View.Text, property)
		s.Text = richtext.WithAddresses(s.View.Text)
	}
}
