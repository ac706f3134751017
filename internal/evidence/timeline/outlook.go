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

// FindOutlook works out the outlook from the sign of a group that is behind.
func FindOutlook(sign diagnose.Sign) Outlook {
	if sign.Kind != diagnose.SignBehind || sign.State == diagnose.HealthUnknown || sign.BehindSeconds == 0 {
		return Outlook{}
	}

	// The sign gives how long its lag takes to read, and by how much it grows a minute.
	read := float64(sign.Records) / float64(sign.BehindSeconds)
	rates := Rates{Written: read + sign.PerMinute/60, Read: read}

	return rates.Project(sign.Records)
}

// Project follows a lag into the future at these rates. It becomes urgent when it is as many records as are written
// in the time FarBehind.
func (r Rates) Project(lag int64) Outlook {
	growthPerMinute := (r.Written - r.Read) * 60
	if growthPerMinute < leastGrowth {
		return Outlook{Known: true}
	}

	recordsLeft := FarBehind.Seconds()*r.Written - float64(lag)
	timeLeft := Minutes(recordsLeft / growthPerMinute)

	return Outlook{Known: true, UrgentIn: max(0, timeLeft.Truncate(10*time.Minute))}
}
