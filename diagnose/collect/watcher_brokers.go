package collect

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
)

// watchedBrokers is what the watcher remembers of the cluster itself: which brokers there are, how they have
// answered, and the state of partitions, controllers and disks. The watcher's lock guards it.
type watchedBrokers struct {
	cfg *WatcherConfig

	lastTopo *cluster.Topology
	known    map[int32]*knownBroker
	isrs     cluster.ISRHistory

	// since is when the watch without a gap began; looked is the last time any broker answered.
	since  time.Time
	looked time.Time
	gap    diagnose.WatchGap

	// failed are the brokers that did not list their groups in the last round.
	failed map[int32]diagnose.Reading
	// roundFailed is why the last round got no metadata, "" if it did.
	roundFailed coverage.Reason
	logins      loginLog
	outages     outageLog

	basics watchedBasics
	// basicsChanged is when they last differed from the sample before.
	basicsChanged time.Time
	// stirred is when a round last found something amiss with the cluster itself.
	stirred time.Time
}

func newWatchedBrokers(cfg *WatcherConfig, logins loginLog) watchedBrokers {
	return watchedBrokers{
		cfg:    cfg,
		known:  map[int32]*knownBroker{},
		failed: map[int32]diagnose.Reading{},
		logins: logins,
	}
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
