package logs

import "testing"

// A finding keeps only its row's name, so a second row of that name would answer for the first.
func TestRowsHaveTheirOwnNames(t *testing.T) {
	seen := map[string]bool{}
	for _, c := range ListCauses() {
		if c.Class == "" {
			continue
		}
		if seen[c.Name()] {
			t.Errorf("two rows are called %s", c.Name())
		}
		seen[c.Name()] = true
	}
}
