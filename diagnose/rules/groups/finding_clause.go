package groups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// clause words a cause as a subject and a predicate, such as "its process" and "froze". They are kept apart so that
// a sentence can hedge the cause, or join it with others.
type clause struct{ subject, predicate string }

func (c clause) String() string { return c.subject + " " + c.predicate }

// says returns a function that words a cause for n lost members. For example, says("its coordinator", "their
// coordinator", "was in trouble") gives "its coordinator was in trouble" for one member, and "their coordinator was in
// trouble" for several.
func says(one, many, predicate string) func(*loss, int) clause {
	return func(_ *loss, n int) clause { return clause{say.Fitting(n, one, many), predicate} }
}

func itOrThey(n int) string { return say.Fitting(n, "it", "they") }

func nameProcesses(n int) string { return say.Fitting(n, "its process", "their processes") }

// maxCauses is the most causes that one sentence names.
const maxCauses = 3

// listEither joins the possible causes into a sentence, such as "Either its network failed, or its process froze or
// died." Each subject appears once, and likelier subjects come first. At most three causes are named, and the card's
// thread lists the rest.
func listEither(causes []clause) string {
	var subjects, parts []string
	for _, cause := range sortPredicates(causes[:min(len(causes), maxCauses)]) {
		if i := slices.Index(subjects, cause.subject); i >= 0 {
			parts[i] = strings.ReplaceAll(parts[i], " or ", ", ") + joinPredicate(cause.predicate)
		} else {
			subjects = append(subjects, cause.subject)
			parts = append(parts, cause.String())
		}
	}

	// Under a headline that begins with the group, "its process" could be the group's.
	parts[0] = strings.NewReplacer("its process", "the consumer's process", "their processes", "the consumers' processes").Replace(parts[0])

	last := len(parts) - 1
	isPronoun := subjects[0] == "it" || subjects[0] == "they"

	sentence := say.Upper(parts[0]) + "."
	switch {
	case last > 0:
		sentence = "Either " + strings.Join(parts[:last], ", ") + ", or " + parts[last] + "."
	case len(causes) > 1 && isPronoun:
		sentence = "Either " + parts[0] + "."
	case len(causes) == 1: // no evidence shows this cause, or the headline would name it
		sentence = "The only reason that is left: " + parts[0] + "."
	}

	if len(causes) > maxCauses {
		return sentence + " Rarer causes fit too."
	}

	return sentence
}

// died is the phrase for a dead process. It is the gravest of the causes, so it comes last when a card lists several,
// as in "its process froze or died".
const died = "died"

// sortPredicates puts causes with the same subject into a fixed order, such as "froze or died". Such causes are about
// equally likely, so their ranking changes from check to check. Without a fixed order, the card would be edited only to
// swap two words.
func sortPredicates(causes []clause) []clause {
	rank := func(c clause) int {
		ofSubject := 2 * slices.IndexFunc(causes, func(other clause) bool { return other.subject == c.subject })
		if c.predicate == died {
			return ofSubject + 1
		}
		return ofSubject
	}

	return slices.SortedFunc(slices.Values(causes), func(a, b clause) int {
		return cmp.Or(rank(a)-rank(b), strings.Compare(a.predicate, b.predicate))
	})
}

// joinPredicate returns the text that appends one more possible cause to a sentence such as "its process froze". For
// "died" that is " or died". If the given words have an "or" of their own, a comma is put before them instead.
func joinPredicate(predicate string) string {
	if strings.Contains(predicate, " or ") {
		return ", " + predicate
	}

	return " or " + predicate
}

// joinFirstNames joins names with commas. After the first six it only counts the rest, as in "a, b, c, d, e, f, 3
// more".
func joinFirstNames(names []string) string {
	const most = 6

	if len(names) <= most {
		return strings.Join(names, ", ")
	}

	return strings.Join(names[:most], ", ") + fmt.Sprintf(", %d more", len(names)-most)
}

// describeMissingLog returns the first words of a note on evidence that only the consumer's log could give. They ask
// for that log, or for a particular line if the bot has already read some log.
func (l *loss) describeMissingLog() string {
	if log := l.history.facts.Evidence.LogText; len(log.Findings)+len(log.Outline) > 0 {
		return "a log line that confirms this: "
	}
	return "the consumer's log itself, which would confirm this: "
}
