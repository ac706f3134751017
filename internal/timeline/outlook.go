package timeline

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// leastGrowth is the records a minute below which a lag counts as level.
const leastGrowth = 0.5

// Outlook is when a backlog becomes urgent: at a time, never at the present rates, or unknown.
type Outlook struct {
	// Known says that both rates were measured.
	Known bool
	// UrgentIn is how long it takes until the group is FarBehind, 0 if that time doesn't come.
	UrgentIn time.Duration
}

// FindOutlook reads it from the sign of a group that is behind.
func FindOutlook(s diagnose.Sign) Outlook {
	if s.Kind != diagnose.SignBehind || s.State == diagnose.HealthUnknown || s.BehindSeconds == 0 {
		return Outlook{}
	}
	read := float64(s.Records) / float64(s.BehindSeconds)
	return Rates{Written: read + s.PerMinute/60, Read: read}.Project(s.Records)
}

// Project follows a lag at these rates. It is FarBehind when it holds all that came in that time.
func (r Rates) Project(lag int64) Outlook {
	growth := (r.Written - r.Read) * 60
	if growth < leastGrowth {
		return Outlook{Known: true}
	}
	left := Minutes((FarBehind.Seconds()*r.Written - float64(lag)) / growth)
	return Outlook{Known: true, UrgentIn: max(0, left.Truncate(10*time.Minute))}
}
