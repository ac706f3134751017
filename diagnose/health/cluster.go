package health

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Cluster measures the cluster, and then each broker that was asked about. A broker that
// is unreachable or short of disk shows in the cluster's signs too; slow or failing requests don't.
func Cluster(f *facts.Facts) []diagnose.Health {
	subject := nameCluster(f)

	// The evidence lists the addresses that were tried only when Kafka could not be reached.
	if tried := f.Evidence.Basics.Addresses; len(tried) > 0 {
		signs := countSign(diagnose.SignUnreachable, diagnose.ActNow, len(tried))
		return []diagnose.Health{FromSigns(subject, signs, false)}
	}

	everyBroker := func(int32) bool { return true }
	signs := slices.Concat(
		measureReach(f, everyBroker),
		measureController(f),
		measureReplicas(f),
		measureCoordinators(f),
		measureDisks(f, everyBroker),
	)

	readWhole := wasClusterRead(f)

	measured := []diagnose.Health{FromSigns(subject, signs, readWhole)}
	for _, id := range listAskedBrokers(f) {
		measured = append(measured, FromSigns(facts.OfBroker(id), measureBroker(f, id), readWhole))
	}

	return measured
}

// wasClusterRead reports whether enough was read to call a cluster without signs well. Disks, the quorum and metrics
// need permissions or exporters that many sites lack. They only add signs; a diagnosis names them as blind spots where
// they are missing.
func wasClusterRead(f *facts.Facts) bool {
	if _, timedOut := FindSlowAnswers(f); timedOut {
		return false
	}

	partitions := f.Evidence.Basics.Partitions

	return f.Evidence.Cluster.Usable() && (partitions.Usable() || partitions.Known() == diagnose.StatusSkipped)
}

func measureBroker(f *facts.Facts, id int32) []diagnose.Sign {
	isThisBroker := func(other int32) bool { return other == id }
	signs := slices.Concat(measureReach(f, isThisBroker), measureDisks(f, isThisBroker))

	for _, cutOff := range CutOffBrokers(f) {
		if cutOff.ID == id {
			signs = append(signs, CutOffSign(cutOff))
		}
	}

	broker := f.Broker(id)
	if broker == nil {
		return signs
	}

	for _, failure := range FailingRequests(broker) {
		signs = append(signs, failure.Sign)
	}

	if slowness := MeasureSlowness(broker); slowness.Kind != "" {
		signs = append(signs, slowness.Sign)
	}

	return signs
}

func nameCluster(f *facts.Facts) string {
	return strings.TrimSpace("cluster " + f.Evidence.Target.Cluster)
}

// listAskedBrokers returns the brokers that the question is about, including those that are offline.
func listAskedBrokers(f *facts.Facts) []int32 {
	var ids []int32
	for _, broker := range f.BrokersAsked() {
		ids = append(ids, broker.ID)
	}

	target := f.Evidence.Target
	isAboutAll := target.Broker == nil && target.Group == ""

	for _, offline := range OfflineBrokers(f) {
		isTarget := target.Broker != nil && *target.Broker == offline.ID
		if isAboutAll || isTarget {
			ids = append(ids, offline.ID)
		}
	}

	slices.Sort(ids)

	return slices.Compact(ids)
}

// countSign is the sign of a number of things that are unhealthy. There is none for 0.
func countSign(kind diagnose.SignKind, urgency diagnose.Urgency, count int) []diagnose.Sign {
	if count == 0 {
		return nil
	}

	return []diagnose.Sign{{Kind: kind, State: diagnose.Unhealthy, Urgency: urgency, Count: count}}
}

func measureController(f *facts.Facts) []diagnose.Sign {
	// An offline broker can swallow DescribeQuorum too: then nobody knows.
	areAllBrokersOnline := len(f.Evidence.Basics.Absent) == 0

	if QuorumLeaderless(f) || (QuorumSilent(f) && areAllBrokersOnline) {
		return countSign(diagnose.SignNoController, diagnose.ActNow, 1)
	}

	return nil
}

func measureCoordinators(f *facts.Facts) []diagnose.Sign {
	leaderless := FaultyPartitions(f, func(p diagnose.FaultyPartition) bool {
		return p.Topic == "__consumer_offsets" && IsLeaderless(p)
	})

	if missing := f.Evidence.Basics.NoCoordinator; missing != nil && len(leaderless) == 0 {
		return countSign(diagnose.SignNoCoordinator, CoordinatorUrgency(f, *missing), 1)
	}

	return partitionSign(f, diagnose.SignNoCoordinator, diagnose.ActNow, len(leaderless), leaderless)
}

// LongestHandover is how long a partition's leader may answer NOT_COORDINATOR. In a change of leader it does so only
// until it has applied the new metadata. While it loads the partition, it answers COORDINATOR_LOAD_IN_PROGRESS.
const LongestHandover = time.Minute

// MayBeHandover reports whether a refusal is still too short to tell a failed coordinator from a change of leader.
func MayBeHandover(missing diagnose.MissingCoordinator) bool {
	refused := time.Duration(missing.RefusedSeconds) * time.Second
	return missing.Reason == diagnose.CoordinatorRefusing && refused < LongestHandover
}

// CoordinatorUrgency is lower for a coordinator that is loading or may be moving: every broker restart has such a
// moment. Without a watcher nobody asks again, and one refusal may as well be an old outage.
func CoordinatorUrgency(f *facts.Facts, missing diagnose.MissingCoordinator) diagnose.Urgency {
	switch {
	case MayBeHandover(missing) && !f.Evidence.Watcher.Usable():
		return diagnose.UrgencyUnknown
	case MayBeHandover(missing), missing.Reason == diagnose.CoordinatorLoading:
		return diagnose.CanWait
	}

	return diagnose.ActNow
}

// QuorumSilent says that brokers answer, but not who leads the controllers. Where they are
// slow at everything, that timeout proves nothing.
func QuorumSilent(f *facts.Facts) bool {
	controllers := f.Evidence.Basics.Controllers
	timedOut := controllers.Quorum && controllers.Status == diagnose.StatusTimeout

	return timedOut && f.Evidence.Cluster.Usable() && !answersSlowly(f)
}

// QuorumLeaderless says that Kafka names nobody who leads the controllers.
func QuorumLeaderless(f *facts.Facts) bool {
	controllers := f.Evidence.Basics.Controllers
	return controllers.OK() && controllers.Leader < 0
}
