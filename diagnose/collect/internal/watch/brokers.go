package watch

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
)

// brokerMemory is how long a broker is remembered after it was seen last.
const brokerMemory = 24 * time.Hour

// watchedBrokers is what the watcher remembers of the cluster itself: which brokers there are, how they have
// answered, and the state of partitions, controllers and disks. The watcher's lock guards it.
type watchedBrokers struct {
	cfg *Config

	lastTopo *cluster.Topology
	known    map[int32]*knownBroker
	isrs     cluster.ISRHistory

	// watchedSince is when the watch without a gap began; looked is the last time any broker answered.
	watchedSince time.Time
	lastAnswer   time.Time
	gap          diagnose.WatchGap

	// failed are the brokers that did not list their groups in the last round.
	failed map[int32]diagnose.Reading
	// roundFailed is why the last round got no metadata, "" if it did.
	roundFailed coverage.Reason
	logins      loginLog
	outages     outageLog

	basics watchedBasics
	// basicsChanged is when they last differed from the sample before.
	basicsChanged time.Time
	// lastTrouble is when a round last found something amiss with the cluster itself.
	lastTrouble time.Time
}

func newWatchedBrokers(cfg *Config, logins loginLog) watchedBrokers {
	return watchedBrokers{
		cfg:    cfg,
		known:  map[int32]*knownBroker{},
		failed: map[int32]diagnose.Reading{},
		logins: logins,
	}
}

// knownBroker is what the watcher remembers of a broker, also when it has gone.
type knownBroker struct {
	returnLog
	host     string
	lastSeen time.Time
	// disks are its log directories at the last sample, points their usable bytes
	// in the last hour.
	disks      []diagnose.Disk
	diskPoints map[string][]diagnose.DiskPoint
}

// watchedBasics is the last sample at brokers, partitions, disks and controllers.
type watchedBasics struct {
	// asked says that there was a sample, reachable that Kafka answered it.
	asked, reachable bool
	absent           []int32
	partitions       diagnose.Partitions
	controllers      diagnose.Controllers
}

// noteSweep takes in a sweep, and reports whether every broker listed its groups.
func (bs *watchedBrokers) noteSweep(s *sweep.Sweep, now time.Time) (complete bool) {
	bs.lastTopo = s.Topology
	bs.isrs = bs.isrs.Add(s.Topology)

	bs.meet(s, now)
	complete = bs.noteBrokers(s, now)
	bs.noteReturns(s.Topology, now)
	return complete
}

// meet remembers the brokers of a sweep. A dead one may stay listed: it is seen when it
// answers.
func (bs *watchedBrokers) meet(s *sweep.Sweep, now time.Time) {
	silent := s.SilentBrokers()
	for _, b := range s.Topology.Brokers {
		known := bs.known[b.ID]
		if known == nil {
			known = &knownBroker{lastSeen: s.Topology.At, diskPoints: map[string][]diagnose.DiskPoint{}}
			bs.known[b.ID] = known
		}

		known.host = b.Host
		if _, isSilent := silent[b.ID]; !isSilent {
			known.lastSeen = s.At
		}
	}

	for id, b := range bs.known {
		if now.Sub(b.lastSeen) > brokerMemory {
			delete(bs.known, id)
		}
	}
}

// noteBrokers keeps track of failing brokers and of gaps. It reports whether
// every broker listed its groups.
func (bs *watchedBrokers) noteBrokers(s *sweep.Sweep, now time.Time) bool {
	bs.logins.noteLogins(s)
	clear(bs.failed)
	bs.roundFailed = ""

	for _, b := range s.Brokers {
		if !b.List.OK() {
			bs.failed[b.ID] = b.List
		}
	}

	if len(bs.failed) == len(s.Brokers) {
		return false
	}
	if bs.lastAnswer.IsZero() || now.Sub(bs.lastAnswer) > gapFactor*bs.cfg.Interval {
		bs.watchedSince = now
	}

	bs.lastAnswer = now
	return len(bs.failed) == 0
}

// setBasics takes a sample, and notes whether it needs a diagnosis of its own.
func (bs *watchedBrokers) setBasics(b watchedBasics) {
	was := bs.basics
	slices.Sort(b.absent)
	if b.reachable != was.reachable || !slices.Equal(b.absent, was.absent) || b.partitions.Leaderless != was.partitions.Leaderless {
		bs.basicsChanged = bs.cfg.Now()
	}
	bs.basics = b
}

func (bs *watchedBrokers) addToBasics(out *diagnose.Basics, at time.Time) {
	for _, id := range slices.Sorted(maps.Keys(bs.known)) {
		if returns := bs.known[id].listReturns(at); len(returns) > 0 {
			out.Returns = append(out.Returns, diagnose.BrokerReturns{Broker: id, At: returns})
		}
	}

	out.HeldUp = bs.outages.listHeldUp()
	for i := range out.Absent {
		a := &out.Absent[i]
		if b := bs.known[a.ID]; b != nil {
			a.Host, a.Disks = b.host, b.listLastDisks()
			if b.lastSeen.After(a.LastSeen) {
				a.LastSeen = b.lastSeen
			}
		}
	}

	if out.DisksReading.Status == diagnose.StatusUnreachable || out.DisksReading.Status == diagnose.StatusTimeout {
		bs.recallDisks(out)
		return
	}

	for i := range out.Disks {
		if b := bs.known[out.Disks[i].Broker]; b != nil {
			out.Disks[i].Before = pickEarlierSample(b.diskPoints[out.Disks[i].Dir], out.Disks[i], at)
		}
	}
}
