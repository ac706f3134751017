package cardtest

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

// Ask reads a plainly typed question in the thread of an incident about a subject, such as "group orders".
func Ask(text, subject string) []question.Question {
	about := diagnose.ParseSubject(subject)

	var words []question.Word
	for _, typed := range strings.Fields(strings.ToLower(strings.ReplaceAll(text, "'", ""))) {
		word := question.Word{Text: strings.TrimRight(typed, "?,."), Asks: strings.HasSuffix(typed, "?")}
		word.Ends = word.Text != typed

		if word.Text == about.Name {
			word.Text = question.Named(about.Kind)
		}
		words = append(words, word)
	}

	return question.Read(words, question.Place{InThread: true, About: about.Kind}).Sure
}
