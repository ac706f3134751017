package health

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Cluster measures the cluster, and then each broker that was asked about. A broker that
// is unreachable or short of disk shows in the cluster's signs too; slow or failing requests don't.
func Cluster(f *facts.Facts) []diagnose.Health {
	b := f.Evidence.Basics
	subject := nameCluster(f)
	if len(b.Addresses) > 0 {
		return []diagnose.Health{FromSigns(subject, countSign(diagnose.SignUnreachable, diagnose.ActNow, len(b.Addresses)), false)}
	}

	all := func(int32) bool { return true }
	signs := slices.Concat(measureReach(f, all), measureController(f), measureReplicas(f), measureCoordinators(f), measureDisks(f, all))

	// Disks, the quorum and metrics need permissions or exporters that many sites lack.
	// They add signs; a diagnosis names them as blind spots where they are missing.
	read := f.Evidence.Cluster.Usable() && (b.Partitions.Usable() || b.Partitions.Known() == diagnose.StatusSkipped)
	if _, timedOut := FindSlowAnswers(f); timedOut {
		read = false
	}

	out := []diagnose.Health{FromSigns(subject, signs, read)}
	for _, id := range listAskedBrokers(f) {
		this := func(other int32) bool { return other == id }
		signs := slices.Concat(measureReach(f, this), measureDisks(f, this))
		for _, cutOff := range CutOffBrokers(f) {
			if cutOff.ID == id {
				signs = append(signs, CutOffSign(cutOff))
			}
		}

		if broker := f.Broker(id); broker != nil {
			for _, failure := range FailingRequests(broker) {
				signs = append(signs, failure.Sign)
			}

			if slow := MeasureSlowness(broker); slow.Kind != "" {
				signs = append(signs, slow.Sign)
			}
		}

		out = append(out, FromSigns(facts.OfBroker(id), signs, read))
	}

	return out
}

func nameCluster(f *facts.Facts) string {
	return strings.TrimSpace("cluster " + f.Evidence.Target.Cluster)
}

// listAskedBrokers includes those that are offline.
func listAskedBrokers(f *facts.Facts) []int32 {
	var ids []int32
	for _, b := range f.BrokersAsked() {
		ids = append(ids, b.ID)
	}

	t := f.Evidence.Target
	for _, a := range OfflineBrokers(f) {
		if (t.Broker == nil && t.Group == "") || (t.Broker != nil && *t.Broker == a.ID) {
			ids = append(ids, a.ID)
		}
	}

	slices.Sort(ids)
	return slices.Compact(ids)
}

// countSign is the sign of n things that are unwell, and none for 0.
func countSign(kind diagnose.SignKind, urgency diagnose.Urgency, n int) []diagnose.Sign {
	if n == 0 {
		return nil
	}
	return []diagnose.Sign{{Kind: kind, State: diagnose.Unwell, Urgency: urgency, Count: n}}
}

func measureController(f *facts.Facts) []diagnose.Sign {
	// An offline broker can swallow DescribeQuorum too: then nobody knows.
	if QuorumLeaderless(f) || (QuorumSilent(f) && len(f.Evidence.Basics.Absent) == 0) {
		return countSign(diagnose.SignNoController, diagnose.ActNow, 1)
	}
	return nil
}

func measureCoordinators(f *facts.Facts) []diagnose.Sign {
	lost := FaultyPartitions(f, func(p diagnose.FaultyPartition) bool { return p.Topic == "__consumer_offsets" && IsLeaderless(p) })
	if c := f.Evidence.Basics.NoCoordinator; c != nil && len(lost) == 0 {
		return countSign(diagnose.SignNoCoordinator, CoordinatorUrgency(*c), 1)
	}
	return partitionSign(f, diagnose.SignNoCoordinator, diagnose.ActNow, len(lost), lost)
}

// CoordinatorUrgency is lower for a coordinator that is loading: every broker restart has
// such a moment.
func CoordinatorUrgency(c diagnose.MissingCoordinator) diagnose.Urgency {
	if c.Reason == diagnose.CoordinatorLoading {
		return diagnose.CanWait
	}
	return diagnose.ActNow
}

// QuorumSilent says that brokers answer, but not who leads the controllers. Where they are
// slow at everything, that timeout proves nothing.
func QuorumSilent(f *facts.Facts) bool {
	c := f.Evidence.Basics.Controllers
	return c.Quorum && c.Status == diagnose.StatusTimeout && f.Evidence.Cluster.Usable() && !answersSlowly(f)
}

// QuorumLeaderless says that Kafka names nobody who leads the controllers.
func QuorumLeaderless(f *facts.Facts) bool {
	c := f.Evidence.Basics.Controllers
	return c.OK() && c.Leader < 0
}
