package groups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// clause words a cause as a subject and a predicate, such as "its process" and "froze". They are kept apart so that
// a sentence can hedge the cause, or join it with others.
type clause struct{ subject, predicate string }

func (c clause) String() string { return c.subject + " " + c.predicate }

// says returns a function that words a cause. Only the subject depends on whether one or many members were lost.
func says(one, many, predicate string) func(*loss, int) clause {
	return func(_ *loss, n int) clause { return clause{say.Fitting(n, one, many), predicate} }
}

func itOrThey(n int) string { return say.Fitting(n, "it", "they") }

func nameProcesses(n int) string { return say.Fitting(n, "its process", "their processes") }

// maxCauses is the most causes that one sentence names.
const maxCauses = 3

// listEither names the causes that are left, likelier subjects first and each subject once: "Either its network failed,
// or its process froze or died." Beyond the likeliest three, the thread has them.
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

	last := len(parts) - 1
	isPronoun := subjects[0] == "it" || subjects[0] == "they"

	sentence := say.Upper(parts[0]) + "."
	switch {
	case last > 0:
		sentence = "Either " + strings.Join(parts[:last], ", ") + ", or " + parts[last] + "."
	case len(causes) > 1 && isPronoun:
		sentence = "Either " + parts[0] + "."
	}

	if len(causes) > maxCauses {
		return sentence + " Rarer causes fit too."
	}

	return sentence
}

// died is the predicate that ends a list, as the gravest.
const died = "died"

// sortPredicates gives the causes of each subject a fixed order. They are about equally likely, so their ranks change
// between two checks, and a card would be edited only to swap them.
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

// joinPredicate continues a list of predicates, which has one "or" only.
func joinPredicate(predicate string) string {
	if strings.Contains(predicate, " or ") {
		return ", " + predicate
	}

	return " or " + predicate
}

// joinFirstNames lists at most six names.
func joinFirstNames(names []string) string {
	const most = 6

	if len(names) <= most {
		return strings.Join(names, ", ")
	}

	return strings.Join(names[:most], ", ") + fmt.Sprintf(", %d more", len(names)-most)
}

// describeMissingLog begins an entry of Outcome.Missing about something that the consumer's log would settle.
func (l *loss) describeMissingLog() string {
	if log := l.history.facts.Evidence.LogText; len(log.Findings)+len(log.Outline) > 0 {
		return "a log line that confirms this: "
	}
	return "the consumer's log, which would confirm this: "
}
