package playbooks

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Replies answers the questions of one message in a thread, with the facts that the playbooks see.
func Replies(v wording.View, b wording.Background, questions []question.Question) richtext.Message {
	readFacts := func(d diagnose.Diagnosis) map[string]richtext.Value { return factsOf(d) }

	return wording.Replies(v, b, questions, readFacts)
}
