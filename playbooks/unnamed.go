package playbooks

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// An exception, or a line of Python's, doesn't say which consumer wrote it. That changes a step's words, and never
// which step comes next.

// consumerNames are the facts that only say what a consumer is called.
var consumerNames = []string{"who", "consumer", "client", "member"}

// nounBeforeName matches the word that introduces a name, as in "member {member}".
var nounBeforeName = regexp.MustCompile(`(?i)\b(?:the )?(?:member|consumer|client) $`)

// withoutMissingNames returns a step that says "the consumer" where the facts have no name for it. A command still needs
// the name.
func (st step) withoutMissingNames(facts values) step {
	prose := []*template{
		&st.title, &st.tells, &st.text, &st.avoid, &st.why, &st.read, &st.shows,
		&st.asks.text, &st.asks.yes, &st.asks.no,
	}

	for _, text := range prose {
		*text = text.withoutMissingNames(facts)
	}

	return st
}

func (t template) withoutMissingNames(facts values) template {
	worded := slices.Clone(t)

	for i, part := range t {
		isMissing := slices.Contains(consumerNames, part.name) && !facts.has(part.name)
		if !isMissing || t.sharesCodeSpan(i) {
			continue
		}

		worded[i] = segment{text: nouns[part.name]}

		if i > 0 {
			before, isItsLog := strings.CutSuffix(worded[i-1].text, "the log of ")
			if isItsLog {
				worded[i].text += "'s log"
			}

			worded[i-1].text = nounBeforeName.ReplaceAllString(before, "")
		}

		if before := worded[:i].skeleton(); before == "" || strings.HasSuffix(before, ". ") {
			worded[i].text = say.Upper(worded[i].text)
		}
	}

	return worded
}

// sharesCodeSpan reports whether segment i is only a part of some code, in which no noun makes sense.
func (t template) sharesCodeSpan(i int) bool {
	isCode := func(at int) bool { return at >= 0 && at < len(t) && t[at].style == richtext.Code }

	return isCode(i) && (isCode(i-1) || isCode(i+1))
}
