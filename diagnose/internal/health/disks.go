package health

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

func measureDisks(f *facts.Facts, asked func(id int32) bool) []diagnose.Sign {
	var out []diagnose.Sign
	for _, d := range f.Evidence.Basics.Disks {
		if s, ok := MeasureDisk(d); ok && asked(d.Broker) {
			out = append(out, s)
		}
	}
	return out
}

// MeasureDisk returns the sign of a log directory that has failed or is short of space.
// Due is when it will be full, where its pace says so.
func MeasureDisk(d diagnose.Disk) (diagnose.Sign, bool) {
	s := diagnose.Sign{Kind: diagnose.SignDisk, State: diagnose.Unwell, Urgency: diagnose.ActNow, Count: 1}
	if left, filling := FullIn(d); filling && paced(d) && d.Before.Foretells(d) {
		s.Due = d.AsOf.Add(left)
	}

	if IsDiskFull(d) || !s.Due.IsZero() {
		return s, true
	}

	s.Urgency = diagnose.Today
	return s, low(d)
}

const (
	// diskTight is the share of a disk under which it counts as full: a broker
	// needs room for its next segments, and stops at the first write that fails.
	diskTight = 0.02
	// diskScarce is the share under which somebody should look in any case (the alert
	// KafkaDiskFull has the same), diskLow where the pace is not known.
	diskScarce = 0.05
	diskLow    = 0.10
	// diskPace is the shortest watch whose pace is believed, diskAhead how far ahead
	// anybody needs to care.
	diskPace  = 10 * time.Minute
	diskAhead = 24 * time.Hour
)

// IsDiskFull says that a disk is full, or so nearly that the next segment may not fit.
func IsDiskFull(d diagnose.Disk) bool {
	return d.Failed || (d.Total > 0 && d.Usable >= 0 && float64(d.Usable) < diskTight*float64(d.Total))
}

// low says that little is free, or less than usual and it may be gone within a day.
func low(d diagnose.Disk) bool {
	if d.Total <= 0 || d.Usable < 0 {
		return false
	}
	free := float64(d.Usable) / float64(d.Total)
	_, filling := FullIn(d)
	return free < diskScarce || (free < diskLow && (filling || !paced(d)))
}

// paced says that the disk was watched for long enough to know its pace.
func paced(d diagnose.Disk) bool { return d.Before != nil && d.AsOf.Sub(d.Before.At) >= diskPace }

// FullIn is the time until a disk is full at the pace since the earlier look.
func FullIn(d diagnose.Disk) (time.Duration, bool) {
	if d.Before == nil || d.Usable < 0 || d.Before.Usable <= d.Usable || !d.AsOf.After(d.Before.At) {
		return 0, false
	}

	perSecond := float64(d.Before.Usable-d.Usable) / d.AsOf.Sub(d.Before.At).Seconds()
	left := float64(d.Usable) / perSecond
	if left > diskAhead.Seconds() {
		return 0, false
	}

	return time.Duration(left * float64(time.Second)), true
}

// RanOutOfDisk says that a broker that went away had no room left. Disks are looked at once a
// minute or less, so the last look may be from shortly before. An older look says nothing of
// a broker that outlived the pace: somebody has made room.
func RanOutOfDisk(a diagnose.AbsentBroker, d diagnose.Disk) bool {
	left, filling := FullIn(d)
	outlived := a.LastSeen.Sub(d.AsOf) > max(left, RestartTime)
	return IsDiskFull(d) || (filling && !outlived && !a.LastSeen.IsZero() && d.AsOf.Add(left).Before(a.LastSeen.Add(RestartTime)))
}
