package facts

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Values collects facts for playbooks.
type Values []diagnose.Fact

// Text adds a text, if there is one.
func (v *Values) Text(name, s string) {
	if s != "" {
		*v = append(*v, diagnose.FactText(name, s))
	}
}

// Time adds a moment, if it is known.
func (v *Values) Time(name string, t time.Time) {
	if !t.IsZero() {
		*v = append(*v, diagnose.FactTime(name, t))
	}
}

// Seconds adds a duration, if it is known.
func (v *Values) Seconds(name string, d time.Duration) {
	// Milliseconds are what the sources give.
	*v = append(*v, diagnose.Fact{Name: name, Unit: diagnose.UnitSeconds, Number: float64(d.Milliseconds()) / 1000})
}

// Count adds a number.
func (v *Values) Count(name string, n int) {
	*v = append(*v, diagnose.FactCount(name, float64(n)))
}
