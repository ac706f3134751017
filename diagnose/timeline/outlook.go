package timeline

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// leastGrowth is the records a minute below which a lag counts as level.
const leastGrowth = 0.5

// FindUrgentIn returns how long it takes until a group that is behind is FarBehind, by its sign. It is 0 if that time
// doesn't come, or if the rates weren't measured.
func FindUrgentIn(sign diagnose.Sign) time.Duration {
	if sign.Kind != diagnose.SignBehind || sign.State == diagnose.HealthUnknown || sign.BehindSeconds == 0 {
		return 0
	}

	// The sign gives how long its lag takes to read, and by how much it grows a minute.
	read := float64(sign.Records) / float64(sign.BehindSeconds)
	rates := Rates{Written: read + sign.PerMinute/60, Read: read}

	return rates.Project(sign.Records)
}

// Project returns how long a lag takes to become urgent at these rates, or 0 if it doesn't grow. It is urgent when it is
// as many records as are written in the time FarBehind.
func (r Rates) Project(lag int64) time.Duration {
	growthPerMinute := (r.Written - r.Read) * 60
	if growthPerMinute < leastGrowth {
		return 0
	}

	recordsLeft := FarBehind.Seconds()*r.Written - float64(lag)
	timeLeft := Minutes(recordsLeft / growthPerMinute)

	return max(0, timeLeft.Truncate(10*time.Minute))
}
