package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// RestartTime is how long a broker may be away before it counts as down. A clean
// restart takes 10 to 60 s; a long log recovery is worth a look.
const RestartTime = 2 * time.Minute

// measureReach finds, among the brokers asked about, those that are offline, keep restarting, or don't answer.
func measureReach(f *facts.Facts, asked func(id int32) bool) []diagnose.Sign {
	var signs []diagnose.Sign

	allOffline := OfflineBrokers(f)
	offline := slices.DeleteFunc(slices.Clone(allOffline), func(broker diagnose.AbsentBroker) bool {
		return !asked(broker.ID)
	})

	if len(offline) > 0 {
		signs = countSign(diagnose.SignUnreachable, OfflineUrgency(f, allOffline), len(offline))
		signs[0].Since = OfflineSince(offline)
	}

	looping := countLoops(f, asked)
	signs = append(signs, countSign(diagnose.SignUnreachable, diagnose.Today, looping)...)

	silent := slices.DeleteFunc(SilentBrokers(f), func(broker diagnose.SilentBroker) bool { return !asked(broker.ID) })
	signs = append(signs, countSign(diagnose.SignUnreachable, diagnose.ActNow, len(silent))...)

	return signs
}

// IsOffline says whether a broker is missing from the cluster.
func IsOffline(f *facts.Facts, id int32) bool {
	return slices.ContainsFunc(f.Evidence.Basics.Absent, func(broker diagnose.AbsentBroker) bool { return broker.ID == id })
}

// OfflineBrokers are those that the cluster knows and doesn't list. Older evidence, which has no basics, knows that
// only of the broker that was asked about.
func OfflineBrokers(f *facts.Facts) []diagnose.AbsentBroker {
	evidence := f.Evidence

	target := evidence.Target.Broker
	if target != nil && evidence.TargetReading.Status == diagnose.StatusUnreachable && !IsOffline(f, *target) {
		return []diagnose.AbsentBroker{{ID: *target}}
	}

	if !evidence.Basics.Partitions.Usable() {
		return nil
	}

	return evidence.Basics.Absent
}

// OfflineSince is when the first of the brokers was last seen, zero when unknown.
func OfflineSince(offline []diagnose.AbsentBroker) time.Time {
	first := slices.MinFunc(offline, func(a, b diagnose.AbsentBroker) int { return a.LastSeen.Compare(b.LastSeen) })
	return first.LastSeen
}

// MayBeRestarting says that the brokers have only just gone.
func MayBeRestarting(f *facts.Facts, offline []diagnose.AbsentBroker) bool {
	return f.At().Sub(OfflineSince(offline)) < RestartTime
}

// OfflineUrgency follows from what has stopped. A broker without replicas may have been
// taken out on purpose.
func OfflineUrgency(f *facts.Facts, offline []diagnose.AbsentBroker) diagnose.Urgency {
	cost := CountOfflineCost(f)
	holdReplicas := slices.ContainsFunc(offline, func(broker diagnose.AbsentBroker) bool { return broker.Partitions > 0 })

	switch {
	case cost.Leaderless+cost.BelowMin > 0, QuorumSilent(f), QuorumLeaderless(f):
		return diagnose.ActNow
	case MayBeRestarting(f, offline), !holdReplicas:
		return diagnose.CanWait
	}

	return diagnose.Today
}

// SilentBrokers are listed by the cluster and don't answer at their advertised address, and
// nothing shows that they answer others.
func SilentBrokers(f *facts.Facts) []diagnose.SilentBroker {
	return slices.DeleteFunc(listUnanswering(f), diagnose.SilentBroker.MayServeOthers)
}

// CutOffBrokers are those that the bot can't reach while their consumers show no harm.
// That is no outage, and explains nothing.
func CutOffBrokers(f *facts.Facts) []diagnose.SilentBroker {
	return slices.DeleteFunc(listUnanswering(f), func(broker diagnose.SilentBroker) bool { return !broker.MayServeOthers() })
}

// CutOffSign is the sign of one of the CutOffBrokers. It has a Due while it is too early to say that others reach it.
func CutOffSign(broker diagnose.SilentBroker) diagnose.Sign {
	sign := countSign(diagnose.SignCutOff, diagnose.CanWait, 1)[0]
	if !broker.ServesOthers() {
		sign.Due = broker.ProofFrom()
	}

	return sign
}

// listUnanswering returns the brokers that the cluster lists, and that don't answer the bot.
func listUnanswering(f *facts.Facts) []diagnose.SilentBroker {
	evidence := f.Evidence
	if !evidence.Cluster.Usable() || !evidence.Basics.Partitions.Usable() {
		return nil
	}

	silent := slices.Clone(evidence.Basics.Silent)

	// Older evidence has no such list, but shows that no broker took a connection.
	if len(silent) == 0 && evidence.GroupsReading.Status == diagnose.StatusUnreachable {
		for _, broker := range evidence.Brokers {
			if broker.Slots.Status == diagnose.StatusUnreachable {
				silent = append(silent, diagnose.SilentBroker{Reading: broker.Slots.Reading, ID: broker.ID, Host: broker.Host})
			}
		}
	}

	return slices.DeleteFunc(silent, func(broker diagnose.SilentBroker) bool { return IsOffline(f, broker.ID) })
}
