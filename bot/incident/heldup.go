package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// When brokers go down, groups stall and lose members. A reading says nothing of such a group, so people are told of
// the brokers alone. The group's own team is told if it was down before, or stays down afterwards.

// reconnectWithin is how long groups may take to read again after an outage of brokers.
const reconnectWithin = 3 * time.Minute

// Surroundings is what a check's result has to know of the rest of its cluster.
type Surroundings struct {
	Outage BrokerOutage
	// Faults are those of the brokers that have a case in another thread.
	Faults []Fault
	// Groups are those that have an open case in another thread.
	Groups []Subject
	// HasEarlierFault says that the list of trouble from before the start has the brokers. It names no fault, so any
	// that is no outage is taken to be that one.
	HasEarlierFault bool
	// OpensThreads says that trouble may get a thread without an alert, and BrokersHaveOtherOwner that alerts on
	// brokers go to another team or channel than this thread's.
	OpensThreads, BrokersHaveOtherOwner bool

	// isLastResort says that no other thread will take the subject's trouble, whatever its kind.
	isLastResort bool
}

// BrokerOutage is the latest outage that cut clients off. From is zero if its start is unknown, and Seen is the last
// check that found it.
type BrokerOutage struct{ From, Seen time.Time }

// findBlindness says why a reading tells nothing of the case's subject, if it doesn't. It also takes an eviction out of
// the reading of a healthy group if an outage of brokers accounts for it.
func (c *Case) findBlindness(r *Reading, around Surroundings) Blindness {
	outage := around.Outage
	isRecent := r.At.Sub(outage.Seen) < reconnectWithin
	blamesBrokers := r.Class.Is(diagnose.CutsOffClients) || (isRecent && r.Class == diagnose.CoordinatorTrouble)
	staysUnsettled := c.IsHeldUp() && !c.Episode.IsTroubled()
	beganInOutage := !r.BrokersDown && (staysUnsettled || (r.mayHaveOuterCause() && r.beganDuring(outage)))

	// Perhaps only the bot is cut off. That is no reason to hold a group's page back, unless the brokers' team has one.
	isUnreachable := r.Class == diagnose.KafkaUnreachable && !isRecent && (c.Episode.IsTroubled() || around.BrokersHaveOtherOwner)

	switch {
	case !c.Subject.IsGroup(), isUnreachable, !blamesBrokers && !beganInOutage:
	case r.State == diagnose.Healthy:
		r.Evicted, r.Period = time.Time{}, 0
	case blamesBrokers && r.BrokersDown:
		return BlindBrokers
	case isRecent:
		return BlindReconnecting
	}

	if r.measuredNothing() || (isUnreachable && c.Subject.IsGroup()) {
		return BlindSources
	}
	return ""
}

// beganDuring reports whether a group stalled or lost a member while brokers were down or just afterwards, and the
// other brokers aren't known to have served it.
func (r *Reading) beganDuring(outage BrokerOutage) bool {
	began := timeline.Later(r.Evicted, r.Sign.Since)
	if began.IsZero() || r.Sign.BrokersServed || r.beganBefore(outage.From) || r.beganApartFrom(outage.From) {
		return false
	}
	return began.Before(outage.Seen.Add(togetherWithin))
}

// beganBefore allows for this: a stall is dated by the last commit, which comes a little before the outage that stops
// the group.
func (r *Reading) beganBefore(outage time.Time) bool {
	if (r.Sign.Kind == diagnose.SignUnread && !r.Evicted.IsZero()) || r.Sign.Since.IsZero() {
		return r.Evicted.Before(outage)
	}

	stallTimeout := timeline.Partition{Pause: time.Duration(r.Sign.UsualPauseSeconds) * time.Second}.StallTimeout()
	return r.Sign.Since.Add(stallTimeout / 2).Before(outage)
}

// beganApartFrom reports whether the group was served all through an outage, and got into trouble minutes after that
// began. Had the outage hit a topic that it writes to, it would have stalled at once.
func (r *Reading) beganApartFrom(outage time.Time) bool {
	served := r.Traits.ServedSince
	hasReadOn := r.Sign.Kind == diagnose.SignStalled && r.Sign.Since.Sub(served) > togetherWithin
	wasSpared := !served.IsZero() && (served.Before(outage) || hasReadOn)
	return wasSpared && cmp.Or(r.Sign.Since, r.Evicted).Sub(outage) > reconnectWithin
}

// leaveOutOfflineBroker makes a group's diagnosis lead with the group's own trouble, if the offline broker that it ranks
// first isn't the group's problem.
func leaveOutOfflineBroker(diagnosis diagnose.Diagnosis, group Subject, traits Traits) diagnose.Diagnosis {
	broker := diagnosis.Primary()
	own := slices.IndexFunc(diagnosis.Findings, func(f diagnose.Finding) bool { return f.Subject == group.String() && needsAction(f) })
	if broker.Class != diagnose.BrokerDown || own < 0 {
		return diagnosis
	}

	// Under min.insync.replicas even the commits of a group that is served may be rejected.
	isServed := traits.Measured && !traits.Partial && !traits.ServedSince.IsZero()
	rejectsWrites := broker.Impact != nil && broker.Impact.UnderMinISR > 0

	if broker.Urgency != diagnose.ActNow || (isServed && !rejectsWrites) {
		return withFirst(diagnosis, own)
	}
	return diagnosis
}
