package groups

import "testing"

func TestReasonsKeepTheirOrderWhicheverIsLikelier(t *testing.T) {
	freeze := clause{"its process", "froze"}
	death := clause{"its process", died}
	restart := clause{"it", "was restarted"}

	const want = "Either the consumer's process froze or died, or it was restarted."
	for _, causes := range [][]clause{{freeze, death, restart}, {death, freeze, restart}, {death, restart, freeze}} {
		if got := listEither(causes); got != want {
			t.Errorf("%v: %q, want %q", causes, got, want)
		}
	}
}
