package health

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

const (
	// diskTight is the free share under which a disk counts as full: a broker needs room for its next segments, and
	// stops at the first write that fails.
	diskTight = 0.02
	// diskScarce is the free share under which somebody should look in any case. The alert KafkaDiskFull has the same.
	diskScarce = 0.05
	// diskLow is the free share under which somebody should look if the disk is filling, or its pace is not known.
	diskLow = 0.10

	// diskPace is the shortest watch whose pace is believed.
	diskPace = 10 * time.Minute
	// diskAhead is how far ahead anybody needs to care that a disk will be full.
	diskAhead = 24 * time.Hour
)

func measureDisks(f *facts.Facts, asked func(id int32) bool) []diagnose.Sign {
	var signs []diagnose.Sign
	for _, disk := range f.Evidence.Basics.Disks {
		if sign, found := MeasureDisk(disk); found && asked(disk.Broker) {
			signs = append(signs, sign)
		}
	}

	return signs
}

// MeasureDisk returns the sign of a log directory that has failed or is short of space.
// Due is when it will be full, where its pace says so.
func MeasureDisk(disk diagnose.Disk) (diagnose.Sign, bool) {
	sign := diagnose.Sign{Kind: diagnose.SignDisk, State: diagnose.Unhealthy, Urgency: diagnose.ActNow, Count: 1}

	left, filling := FullIn(disk)
	if filling && isPaceKnown(disk) && disk.Before.Foretells(disk) {
		sign.Due = disk.AsOf.Add(left)
	}

	if IsDiskFull(disk) || !sign.Due.IsZero() {
		return sign, true
	}

	sign.Urgency = diagnose.Today

	return sign, isDiskLow(disk)
}

// IsDiskFull says that a disk is full, or so nearly that the next segment may not fit.
func IsDiskFull(disk diagnose.Disk) bool {
	if disk.Failed {
		return true
	}

	return isSizeKnown(disk) && float64(disk.Usable) < diskTight*float64(disk.Total)
}

// isDiskLow says that little is free, or less than usual and it may be gone within a day.
func isDiskLow(disk diagnose.Disk) bool {
	if !isSizeKnown(disk) {
		return false
	}

	free := float64(disk.Usable) / float64(disk.Total)

	_, filling := FullIn(disk)
	mayFill := filling || !isPaceKnown(disk)

	return free < diskScarce || (free < diskLow && mayFill)
}

func isSizeKnown(disk diagnose.Disk) bool { return disk.Total > 0 && disk.Usable >= 0 }

// isPaceKnown says that the disk was watched for long enough to know how fast it fills.
func isPaceKnown(disk diagnose.Disk) bool {
	return disk.Before != nil && disk.AsOf.Sub(disk.Before.At) >= diskPace
}

// FullIn is the time until a disk is full at the pace since the earlier sample. It reports false beyond a day.
func FullIn(disk diagnose.Disk) (time.Duration, bool) {
	before := disk.Before
	if before == nil || !disk.AsOf.After(before.At) {
		return 0, false
	}

	if disk.Usable < 0 || before.Usable <= disk.Usable {
		return 0, false
	}

	bytesPerSecond := float64(before.Usable-disk.Usable) / disk.AsOf.Sub(before.At).Seconds()

	secondsLeft := float64(disk.Usable) / bytesPerSecond
	if secondsLeft > diskAhead.Seconds() {
		return 0, false
	}

	return time.Duration(secondsLeft * float64(time.Second)), true
}

// RanOutOfDisk says that a broker that went away had no room left. Disks are sampled once a minute or less, so the last
// sample may show some room.
func RanOutOfDisk(broker diagnose.AbsentBroker, disk diagnose.Disk) bool {
	if IsDiskFull(disk) {
		return true
	}

	left, filling := FullIn(disk)
	if !filling || broker.LastSeen.IsZero() {
		return false
	}

	// An older sample says nothing of a broker that outlived the pace: somebody has made room.
	outlived := broker.LastSeen.Sub(disk.AsOf) > max(left, RestartTime)
	fullAt := disk.AsOf.Add(left)

	return !outlived && fullAt.Before(broker.LastSeen.Add(RestartTime))
}
