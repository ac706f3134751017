package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

func measureReach(f *facts.Facts, asked func(id int32) bool) []diagnose.Sign {
	var out []diagnose.Sign
	all := OfflineBrokers(f)
	if offline := slices.DeleteFunc(slices.Clone(all), func(a diagnose.AbsentBroker) bool { return !asked(a.ID) }); len(offline) > 0 {
		out = countSign(diagnose.SignUnreachable, OfflineUrgency(f, all), len(offline))
		out[0].Since = OfflineSince(offline)
	}

	out = append(out, countSign(diagnose.SignUnreachable, diagnose.Today, countLoops(f, asked))...)
	silent := slices.DeleteFunc(SilentBrokers(f), func(s diagnose.SilentBroker) bool { return !asked(s.ID) })

	return append(out, countSign(diagnose.SignUnreachable, diagnose.ActNow, len(silent))...)
}

// OfflineBrokers are those that the cluster knows and doesn't list. Evidence from before
// the basics knows it only of the broker that was asked about.
func OfflineBrokers(f *facts.Facts) []diagnose.AbsentBroker {
	e := f.Evidence
	if id := e.Target.Broker; id != nil && e.TargetReading.Status == diagnose.StatusUnreachable && !IsOffline(f, *id) {
		return []diagnose.AbsentBroker{{ID: *id}}
	}

	if !e.Basics.Partitions.Usable() {
		return nil
	}

	return e.Basics.Absent
}

// OfflineSince is when the first of the brokers was last seen, zero when unknown.
func OfflineSince(offline []diagnose.AbsentBroker) time.Time {
	return slices.MinFunc(offline, func(x, y diagnose.AbsentBroker) int { return x.LastSeen.Compare(y.LastSeen) }).LastSeen
}

// MayBeRestarting says that the brokers have only just gone.
func MayBeRestarting(f *facts.Facts, offline []diagnose.AbsentBroker) bool {
	return f.At().Sub(OfflineSince(offline)) < RestartTime
}

// OfflineUrgency follows from what has stopped. A broker without replicas may have been
// taken out on purpose.
func OfflineUrgency(f *facts.Facts, offline []diagnose.AbsentBroker) diagnose.Urgency {
	switch cost := CountOfflineCost(f); {
	case cost.Leaderless+cost.BelowMin > 0 || QuorumSilent(f) || QuorumLeaderless(f):
		return diagnose.ActNow
	case MayBeRestarting(f, offline) || !slices.ContainsFunc(offline, func(a diagnose.AbsentBroker) bool { return a.Partitions > 0 }):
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
	return slices.DeleteFunc(listUnanswering(f), func(s diagnose.SilentBroker) bool { return !s.MayServeOthers() })
}

// CutOffSign is the sign of one of the CutOffBrokers. It has a Due while it is too early to say that others reach it.
func CutOffSign(broker diagnose.SilentBroker) diagnose.Sign {
	sign := countSign(diagnose.SignCutOff, diagnose.CanWait, 1)[0]
	if !broker.ServesOthers() {
		sign.Due = broker.ProofFrom()
	}
	return sign
}

func listUnanswering(f *facts.Facts) []diagnose.SilentBroker {
	e := f.Evidence
	if !e.Cluster.Usable() || !e.Basics.Partitions.Usable() {
		return nil
	}

	out := slices.Clone(e.Basics.Silent)
	if len(out) == 0 && e.GroupsReading.Status == diagnose.StatusUnreachable {
		// Older evidence has no such list, but shows that no broker took a connection.
		for _, b := range e.Brokers {
			if b.Slots.Status == diagnose.StatusUnreachable {
				out = append(out, diagnose.SilentBroker{Reading: b.Slots.Reading, ID: b.ID, Host: b.Host})
			}
		}
	}

	return slices.DeleteFunc(out, func(s diagnose.SilentBroker) bool { return IsOffline(f, s.ID) })
}

// IsOffline says whether a broker is missing from the cluster.
func IsOffline(f *facts.Facts, id int32) bool {
	return slices.ContainsFunc(f.Evidence.Basics.Absent, func(a diagnose.AbsentBroker) bool { return a.ID == id })
}

// RestartTime is how long a broker may be away before it counts as down. A clean
// restart takes 10 to 60 s; a long log recovery is worth a look.
const RestartTime = 2 * time.Minute
