package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/wording"
)

// Summarise says in a few lines how to tell a cause from others with the same error, and its main fix. ok is false
// unless its playbook has `runbook.sign` and `runbook.fix`. library may be empty.
func (s *Set) Summarise(c diagnose.Class, library diagnose.Library) (summary Detail, ok bool) {
	book := s.byClass.get(c)
	if book == nil || book.Runbook.Sign == "" || book.Runbook.Fix == "" {
		return Detail{}, false
	}

	client := book.newExampleClient(library)
	summary.Title = wording.NameClass(c) + " (" + string(c) + ")"

	if mismatch := client.describeMismatch(); len(mismatch) > 0 {
		summary.Lines = []Rich{mismatch}
		return summary, true
	}

	summary.Lines = []Rich{
		slices.Concat(T("Sign: "), readProse(generaliseText(client.word(book.Runbook.Sign)))),
		slices.Concat(T("Fix: "), readProse(generaliseText(client.word(book.Runbook.Fix)))),
	}

	return summary, true
}
