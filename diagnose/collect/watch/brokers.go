package watch

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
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

	// watchedSince is since when the watch has had no gap.
	watchedSince time.Time
	// lastAnswer is the last time that any broker answered.
	lastAnswer time.Time
	gap        diagnose.WatchGap

	// failed are the brokers that did not list their groups in the last round.
	failed map[int32]diagnose.Reading
	// refused counts the groups whose coordinator answered NOT_COORDINATOR in the last round.
	refused int
	// roundFailed is why the last round got no metadata, "" if it did.
	roundFailed diagnose.GapReason
	logins      loginLog
	outages     outageLog

	basics watchedBasics
	// basicsChanged is when the basics last differed from the sample before.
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
	// disks are its log directories at the last sample.
	disks []diagnose.Disk
	// diskPoints has the usable bytes of each directory in the last hour.
	diskPoints map[string][]diagnose.DiskPoint
}

// watchedBasics is the last sample of brokers, partitions and controllers.
type watchedBasics struct {
	// asked says that there was a sample.
	asked bool
	// reachable says that Kafka answered it.
	reachable   bool
	absent      []int32
	partitions  diagnose.Partitions
	controllers diagnose.Controllers
}

// noteSweep takes in a sweep, and reports whether every broker listed its groups.
func (bs *watchedBrokers) noteSweep(swept *sweep.Sweep, now time.Time) (complete bool) {
	bs.lastTopo = swept.Topology
	bs.isrs = bs.isrs.Add(swept.Topology)
	bs.refused = len(swept.Refused)

	bs.rememberBrokers(swept, now)
	complete = bs.noteAnswers(swept, now)
	bs.noteReturns(swept.Topology, now)

	return complete
}

// rememberBrokers adds the brokers of a sweep, and forgets those that are long gone. A dead broker may stay listed, so
// one counts as seen only when it answers.
func (bs *watchedBrokers) rememberBrokers(swept *sweep.Sweep, now time.Time) {
	silent := swept.SilentBrokers()

	for _, listed := range swept.Topology.Brokers {
		broker := bs.known[listed.ID]
		if broker == nil {
			broker = &knownBroker{lastSeen: swept.Topology.At, diskPoints: map[string][]diagnose.DiskPoint{}}
			bs.known[listed.ID] = broker
		}

		broker.host = listed.Host
		if _, isSilent := silent[listed.ID]; !isSilent {
			broker.lastSeen = swept.At
		}
	}

	for id, broker := range bs.known {
		if now.Sub(broker.lastSeen) > brokerMemory {
			delete(bs.known, id)
		}
	}
}

// noteAnswers keeps track of failing brokers and of gaps. It reports whether every broker listed its groups.
func (bs *watchedBrokers) noteAnswers(swept *sweep.Sweep, now time.Time) (complete bool) {
	bs.logins.noteLogins(swept)
	bs.roundFailed = ""

	clear(bs.failed)
	for _, broker := range swept.Brokers {
		if !broker.List.OK() {
			bs.failed[broker.ID] = broker.List
		}
	}

	if len(bs.failed) == len(swept.Brokers) {
		return false
	}

	followsGap := bs.lastAnswer.IsZero() || now.Sub(bs.lastAnswer) > gapFactor*bs.cfg.Interval
	if followsGap {
		bs.watchedSince = now
	}

	bs.lastAnswer = now

	return len(bs.failed) == 0
}

// setBasics takes a sample, and notes the time if it differs enough to need a diagnosis of its own.
func (bs *watchedBrokers) setBasics(basics watchedBasics) {
	previous := bs.basics
	slices.Sort(basics.absent)

	hasChanged := basics.reachable != previous.reachable ||
		!slices.Equal(basics.absent, previous.absent) ||
		basics.partitions.Leaderless != previous.partitions.Leaderless
	if hasChanged {
		bs.basicsChanged = bs.cfg.Now()
	}

	bs.basics = basics
}

// addToBasics adds to a diagnosis's basics what only the watcher knows, see [Watcher.Remind].
func (bs *watchedBrokers) addToBasics(basics *diagnose.Basics, at time.Time) {
	for _, id := range slices.Sorted(maps.Keys(bs.known)) {
		if returns := bs.known[id].listReturns(at); len(returns) > 0 {
			basics.Returns = append(basics.Returns, diagnose.BrokerReturns{Broker: id, At: returns})
		}
	}

	basics.HeldUp = bs.outages.listHeldUp()

	for i := range basics.Absent {
		absent := &basics.Absent[i]

		broker := bs.known[absent.ID]
		if broker == nil {
			continue
		}

		absent.Host = broker.host
		absent.Disks = broker.listLastDisks()

		if broker.lastSeen.After(absent.LastSeen) {
			absent.LastSeen = broker.lastSeen
		}
	}

	if isUnanswered(basics.DisksReading.Status) {
		bs.recallDisks(basics)
		return
	}

	for i := range basics.Disks {
		disk := &basics.Disks[i]
		if broker := bs.known[disk.Broker]; broker != nil {
			disk.Before = pickEarlierSample(broker.diskPoints[disk.Dir], *disk, at)
		}
	}
}

// isUnanswered reports whether a read got no answer at all, as opposed to a refusal.
func isUnanswered(status diagnose.Status) bool {
	return status == diagnose.StatusUnreachable || status == diagnose.StatusTimeout
}
