package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// minPaceSpan is the shortest span that tells how fast a disk fills: Kafka deletes old segments every five minutes.
const minPaceSpan = 10 * time.Minute

func (bs *watchedBrokers) rememberDisks(sampled []diagnose.Disk) {
	byBroker := map[int32][]diagnose.Disk{}
	for _, disk := range sampled {
		byBroker[disk.Broker] = append(byBroker[disk.Broker], disk)
	}

	for id, disks := range byBroker {
		broker := bs.known[id]
		if broker == nil {
			continue
		}

		broker.disks = disks

		for _, disk := range disks {
			if disk.Usable >= 0 {
				broker.addDiskPoint(disk, bs.cfg.Keep)
			}
		}
	}
}

// addDiskPoint remembers a disk's usable bytes, and drops its points that are older than keep.
func (b *knownBroker) addDiskPoint(disk diagnose.Disk, keep time.Duration) {
	points := b.diskPoints[disk.Dir]
	points = append(points, diagnose.DiskPoint{At: disk.AsOf, Usable: disk.Usable})

	for len(points) > 0 && disk.AsOf.Sub(points[0].At) > keep {
		points = points[1:]
	}

	b.diskPoints[disk.Dir] = points
}

// listLastDisks returns a broker's disks at the last sample. Each has the sample before, which tells how fast it
// filled at the end.
func (b *knownBroker) listLastDisks() []diagnose.Disk {
	disks := slices.Clone(b.disks)
	for i, disk := range disks {
		if points := b.diskPoints[disk.Dir]; len(points) > 1 {
			disks[i].Before = new(points[len(points)-2])
		}
	}

	return disks
}

// recallDisks fills in the last sample of the disks when no broker answers, since a full disk may be the reason.
func (bs *watchedBrokers) recallDisks(basics *diagnose.Basics) {
	for _, broker := range bs.known {
		basics.Disks = append(basics.Disks, broker.listLastDisks()...)
	}

	if len(basics.Disks) > 0 {
		basics.DisksReading.Status = diagnose.StatusPartial
		basics.DisksReading.Error = "as the watcher saw them last: " + basics.DisksReading.Error
	}
}

// pickEarlierSample picks the earlier sample from which a disk filled fastest, so that a quiet hour does not hide the
// last ten minutes. If the memory is shorter than minPaceSpan, it picks the oldest sample.
func pickEarlierSample(points []diagnose.DiskPoint, disk diagnose.Disk, at time.Time) *diagnose.DiskPoint {
	if disk.Usable < 0 {
		return nil
	}

	var best *diagnose.DiskPoint

	for _, point := range points {
		isEarlier := point.At.Before(disk.AsOf) && !point.At.After(at)
		if !isEarlier {
			continue
		}

		tellsPace := disk.AsOf.Sub(point.At) >= minPaceSpan
		if best == nil || (tellsPace && isMoreAlarming(disk, point, *best)) {
			best = &point
		}
	}

	return best
}

// isMoreAlarming compares two earlier samples of a disk by how fast it has filled since. A sample that foretells when
// the disk is full goes before a short burst that does not.
func isMoreAlarming(disk diagnose.Disk, point, other diagnose.DiskPoint) bool {
	foretells := point.Foretells(disk)
	if foretells != other.Foretells(disk) {
		return foretells
	}

	bytesPerSecond := func(since diagnose.DiskPoint) float64 {
		return float64(since.Usable-disk.Usable) / disk.AsOf.Sub(since.At).Seconds()
	}

	return bytesPerSecond(point) > bytesPerSecond(other)
}
