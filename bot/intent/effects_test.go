package intent

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func TestAnErrorsPageBeginsWithWhetherItMatters(t *testing.T) {
	set, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}

	for term, want := range map[string]struct{ effect, firstCause string }{
		"UNKNOWN_MEMBER_ID":          {"processed twice", "session-timeout"},
		"CommitFailedException":      {"processed twice", "poll-interval"},
		"FETCH_SESSION_ID_NOT_FOUND": {"no outage", "restart-burst"},
	} {
		page := Explain(term, set)
		opening, _, _ := strings.Cut(page.Summary.String(), ". ")

		if !strings.Contains(opening, want.effect) || !strings.Contains(page.Details[0].Title, want.firstCause) {
			t.Errorf("%s begins with %q, and then %q", term, opening, page.Details[0].Title)
		}
	}
}
