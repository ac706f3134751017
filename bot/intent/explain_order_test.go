package intent

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Callers offer the steps of the first class.
func TestTheFirstClassFoundIsTheFirstOneExplained(t *testing.T) {
	set, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}

	for _, term := range []string{"CommitFailedException", "UNKNOWN_MEMBER_ID", "FETCH_SESSION_ID_NOT_FOUND"} {
		first := FindPlaybooks(term, set).Classes[0]

		if title := Explain(term, set).Details[0].Title; !strings.Contains(title, "("+string(first)+")") {
			t.Errorf("%s: %s is found first, and %q is explained first", term, first, title)
		}
	}
}
