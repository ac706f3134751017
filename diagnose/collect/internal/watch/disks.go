package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// diskPace is the shortest span that tells how fast a disk fills: Kafka deletes
// old segments every five minutes.
const diskPace = 10 * time.Minute

func (bs *watchedBrokers) rememberDisks(found []diagnose.Disk) {
	by := map[int32][]diagnose.Disk{}
	for _, d := range found {
		by[d.Broker] = append(by[d.Broker], d)
	}

	for id, ds := range by {
		b := bs.known[id]
		if b == nil {
			continue
		}

		b.disks = ds
		for _, d := range ds {
			if d.Usable < 0 {
				continue
			}

			ps := b.diskPoints[d.Dir]
			ps = append(ps, diagnose.DiskPoint{At: d.AsOf, Usable: d.Usable})
			for len(ps) > 0 && d.AsOf.Sub(ps[0].At) > bs.cfg.Keep {
				ps = ps[1:]
			}

			b.diskPoints[d.Dir] = ps
		}
	}
}

// listLastDisks returns its disks at the last sample, with the one before: how fast they filled at the end.
func (b *knownBroker) listLastDisks() []diagnose.Disk {
	disks := slices.Clone(b.disks)
	for i, d := range disks {
		if ps := b.diskPoints[d.Dir]; len(ps) > 1 {
			disks[i].Before = new(ps[len(ps)-2])
		}
	}
	return disks
}

// recallDisks gives the last sample where nobody answers: a full disk may be the reason.
func (bs *watchedBrokers) recallDisks(out *diagnose.Basics) {
	for _, b := range bs.known {
		out.Disks = append(out.Disks, b.listLastDisks()...)
	}
	if len(out.Disks) > 0 {
		out.DisksReading.Status = diagnose.StatusPartial
		out.DisksReading.Error = "as the watcher saw them last: " + out.DisksReading.Error
	}
}

// pickEarlierSample picks the earlier sample from which the disk filled fastest, so that an hour
// of peace does not hide the last ten minutes. One that foretells the end goes before a
// short burst that does not. With a shorter memory it is the oldest one.
func pickEarlierSample(ps []diagnose.DiskPoint, now diagnose.Disk, at time.Time) *diagnose.DiskPoint {
	var best *diagnose.DiskPoint
	pace := func(p diagnose.DiskPoint) float64 { return float64(p.Usable-now.Usable) / now.AsOf.Sub(p.At).Seconds() }
	says := func(p, than diagnose.DiskPoint) bool {
		if a, b := p.Foretells(now), than.Foretells(now); a != b {
			return a
		}
		return pace(p) > pace(than)
	}

	for _, p := range ps {
		switch {
		case now.Usable < 0 || !p.At.Before(now.AsOf) || p.At.After(at):
		case best == nil, now.AsOf.Sub(p.At) >= diskPace && says(p, *best):
			best = &p
		}
	}

	return best
}
