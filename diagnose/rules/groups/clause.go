package groups

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// clause words a cause, as in "its process" "froze". The parts let a sentence hedge it or join it with others.
type clause struct{ subject, predicate string }

func (c clause) String() string { return c.subject + " " + c.predicate }

func (c clause) hedge() clause { return clause{c.subject, "probably " + c.predicate} }

// says is a cause whose subject alone depends on how many members were lost.
func says(one, many, predicate string) func(*loss, int) clause {
	return func(_ *loss, n int) clause { return clause{say.Fitting(n, one, many), predicate} }
}

func itOrThey(n int) string { return say.Fitting(n, "it", "they") }

func nameProcesses(n int) string { return say.Fitting(n, "its process", "their processes") }

// maxCauses is how many a sentence names.
const maxCauses = 3

// listEither names the causes that are left, likelier ones first, as in "Either its network failed,
// or its process froze or died".
func listEither(causes []clause) string {
	if len(causes) > maxCauses {
		return listLikeliest(causes[:maxCauses])
	}

	return joinClauses("Either ", causes)
}

// listLikeliest names some of the causes that are left.
func listLikeliest(causes []clause) string { return joinClauses(maybe, causes) }

const maybe = "Cause unknown: maybe "

func joinClauses(start string, causes []clause) string {
	var subjects, parts []string
	for _, c := range causes {
		if i := slices.Index(subjects, c.subject); i >= 0 {
			parts[i] = strings.ReplaceAll(parts[i], " or ", ", ") + joinPredicate(c.predicate)
		} else {
			subjects, parts = append(subjects, c.subject), append(parts, c.String())
		}
	}

	last := len(parts) - 1
	switch isPronoun := subjects[0] == "it" || subjects[0] == "they"; {
	case last == 0 && (start == maybe || (len(causes) > 1 && isPronoun)):
		return start + parts[0] + "."
	case last == 0:
		return say.Upper(parts[0]) + "."
	}

	return start + strings.Join(parts[:last], ", ") + ", or " + parts[last] + "."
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

// logUnseen begins an entry of Outcome.Missing about something that the consumer's log would settle.
const logUnseen = "the consumer's log, which would confirm this: "

// keepFirstSubject returns the causes that share the subject of the likeliest, and so make one short clause.
func keepFirstSubject(causes []clause) []clause {
	return slices.DeleteFunc(slices.Clone(causes), func(c clause) bool { return c.subject != causes[0].subject })
}
