package lost

import "testing"

// Cards and replay -v show a row only by its words, so those must tell it from all others.
func TestEachRowHasItsOwnWords(t *testing.T) {
	var conditions []string
	for _, row := range table {
		conditions = append(conditions, row.Because)
	}
	for _, reason := range reasons {
		conditions = append(conditions, reason.Because)
	}

	isTaken := map[string]bool{}
	for i, because := range conditions {
		if because == "" || isTaken[because] {
			t.Errorf("row %d: %q is empty or another row's", i, because)
		}
		isTaken[because] = true
	}
}
