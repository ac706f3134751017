package timeline

import (
	"testing"
	"time"
)

func TestChoiceBetweenTwoTimes(t *testing.T) {
	var zero time.Time
	noon := time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)
	evening := noon.Add(6 * time.Hour)
	noonElsewhere := noon.In(time.FixedZone("CET", 3600))

	for name, c := range map[string]struct{ a, b, earlier, later, known time.Time }{
		"rising":         {a: noon, b: evening, earlier: noon, later: evening, known: noon},
		"falling":        {a: evening, b: noon, earlier: noon, later: evening, known: noon},
		"equal":          {a: noon, b: noonElsewhere, earlier: noon, later: noon, known: noon},
		"first is zero":  {a: zero, b: noon, earlier: zero, later: noon, known: noon},
		"second is zero": {a: noon, b: zero, earlier: zero, later: noon, known: noon},
		"both are zero":  {},
	} {
		// The text shows the zone too.
		expect := func(function string, got, want time.Time) {
			if got.String() != want.String() {
				t.Errorf("%s: %s gives %v, want %v", name, function, got, want)
			}
		}

		expect("Earlier", Earlier(c.a, c.b), c.earlier)
		expect("Later", Later(c.a, c.b), c.later)
		expect("EarliestKnown", EarliestKnown(c.a, c.b), c.known)
	}
}
