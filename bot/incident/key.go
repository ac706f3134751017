package incident

import (
	"slices"
	"strings"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Which findings are one trouble. Joining, splitting and reopening cards all go by these keys.

// Key identifies one fault within a cluster by its subject and its kind, such as broker 3's disk. The key stays the
// same when checks give the fault related classes, such as under-replicated partitions and then a flapping ISR.
type Key struct {
	Subject Subject     `json:"subject"`
	Kind    TroubleKind `json:"kind"`
}

// TroubleKind is what is wrong with a subject: "absence", "replicas", "disk", "cache", "members", "progress" or "lag".
// Any other trouble goes by its class.
type TroubleKind string

const (
	troubleAbsence  TroubleKind = "absence"
	troubleReplicas TroubleKind = "replicas"
	troubleDisk     TroubleKind = "disk"
	troubleCache    TroubleKind = "cache"
	troubleMembers  TroubleKind = "members"
	troubleProgress TroubleKind = "progress"
	troubleLag      TroubleKind = "lag"
)

var kindOfClass = map[diagnose.Class]TroubleKind{
	diagnose.KafkaUnreachable:   troubleAbsence,
	diagnose.BrokerDown:         troubleAbsence,
	diagnose.BrokerUnresponsive: troubleAbsence,
	diagnose.AdvertisedAddress:  troubleAbsence,
	diagnose.UnderReplicated:    troubleReplicas,
	diagnose.ISRFlapping:        troubleReplicas,
	diagnose.DiskFull:           troubleDisk,
	diagnose.StuckPartition:     troubleProgress,
	diagnose.SlowBatch:          troubleProgress,
	diagnose.HotPartition:       troubleLag,
	diagnose.LagStableGroup:     troubleLag,
}

// outageKinds are the troubles that make up an outage of brokers: a broker's absence, and what that does to replicas,
// partitions, coordinators and the controller.
var outageKinds = []TroubleKind{
	troubleAbsence,
	troubleReplicas,
	TroubleKind(diagnose.PartitionsOffline),
	TroubleKind(diagnose.NoCoordinator),
	TroubleKind(diagnose.ControllerTrouble),
	TroubleKind(diagnose.UncleanElection),
}

func (k TroubleKind) isPartOfOutage() bool { return slices.Contains(outageKinds, k) }

// listKeys returns the faults that a finding is about, as at least one [Key]. For example, a finding that brokers 1 and
// 2 are down gives one key for the absence of each.
func listKeys(finding diagnose.Finding) (keys []Key) {
	for _, subject := range listSubjects(finding) {
		for _, kind := range listKinds(finding) {
			keys = append(keys, Key{subject, kind})
		}
	}
	return keys
}

// listKinds returns the kinds of trouble under which a finding is filed.
//
// A consumer that hangs first stops committing (troubleProgress), and later loses its membership at
// max.poll.interval.ms (troubleMembers). So a poll timeout has both kinds, and the stall and the eviction share a card.
// An undecided finding about a group has both as well, unless none of its candidates involves a hang.
func listKinds(finding diagnose.Finding) []TroubleKind {
	class := finding.Class

	switch {
	case kindOfClass[class] != "":
		return []TroubleKind{kindOfClass[class]}
	case class.Is(diagnose.FullCache):
		return []TroubleKind{troubleCache}
	case class == diagnose.Undecided && isOfGroup(finding) && isOnlyOfMembers(finding):
		return []TroubleKind{troubleMembers}
	case class.Trigger() == diagnose.PollInterval, class == diagnose.Undecided && isOfGroup(finding):
		return []TroubleKind{troubleMembers, troubleProgress}
	case class.Is(diagnose.StopsGroup) && class.Decides():
		return []TroubleKind{troubleMembers}
	}

	return []TroubleKind{TroubleKind(class)}
}

// isOnlyOfMembers reports whether all possible causes that an undecided finding lists are ways to lose a group member
// without a hang, such as a crash or a session timeout.
func isOnlyOfMembers(finding diagnose.Finding) bool {
	for _, candidate := range finding.Alternatives {
		isLoss := candidate.Class.Is(diagnose.TellsLosses | diagnose.FollowsRestart)
		if !isLoss || candidate.Class.Trigger() == diagnose.PollInterval {
			return false
		}
	}

	return len(finding.Alternatives) > 0
}

func kindOf(finding diagnose.Finding) TroubleKind { return listKinds(finding)[0] }

// listSubjects returns what a finding is about. A finding that several brokers are down gives one subject for each
// broker. Any other finding without a subject is about the cluster.
func listSubjects(finding diagnose.Finding) (all []Subject) {
	subject := diagnose.ParseSubject(finding.Subject)

	switch subject.Kind {
	case diagnose.SubjectBroker, diagnose.SubjectGroup, diagnose.SubjectTopic, diagnose.SubjectConnector:
		return []Subject{{SubjectKind(subject.Kind), subject.Name}}
	default:
	}

	ids, _ := finding.Fact("brokers")
	for id := range strings.FieldsFuncSeq(ids.Text, func(r rune) bool { return !unicode.IsDigit(r) }) {
		all = append(all, Subject{SubjectBroker, id})
	}

	if finding.Class != diagnose.BrokerDown || len(all) == 0 {
		return []Subject{{Kind: SubjectCluster}}
	}
	return all
}

// hasKey reports whether a finding is about any of the given faults. A key identifies a fault by what it affects and by
// its kind, such as broker 3's disk, so that the same fault is recognised from one check to the next.
func hasKey(finding diagnose.Finding, keys ...Key) bool {
	return slices.ContainsFunc(listKeys(finding), func(key Key) bool { return slices.Contains(keys, key) })
}

// isTrouble reports whether somebody has to act on a finding, now or later. The brief errors that any restart of a
// broker brings are no trouble.
func isTrouble(finding diagnose.Finding) bool {
	return urgencyOf(finding).Exceeds(diagnose.UrgencyUnknown) && !isRestart(finding)
}

// Sight is what a check says of a trouble: "present", "absent", or "unseen" if the check lacked the evidence to tell.
type Sight string

const (
	sightPresent Sight = "present"
	sightAbsent  Sight = "absent"
	sightUnseen  Sight = "unseen"
)

// readSight says whether a check has found a known fault to be still present or gone, or lacked the evidence to tell.
// Every finding of the diagnosis counts, not only the top one or those that explain an alert.
func readSight(trouble Trouble, diagnosis diagnose.Diagnosis, traits Traits) Sight {
	showsIt := func(f diagnose.Finding) bool { return isTrouble(f) && hasKey(f, trouble.Key) }
	leavesItOpen := func(spot diagnose.BlindSpot) bool { return slices.Contains(spot.LeavesOpen, trouble.Class) }
	doubtsIt := func(f diagnose.Finding) bool { return onlyDoubts(f, trouble.Class) }
	isItsBroker := func(id int32) bool { return Broker(id) == trouble.Subject }

	// A blind spot doesn't say which broker's metrics are missing. It hides a full cache only if the cache's own broker
	// is among those without metrics.
	isHidden := slices.ContainsFunc(diagnosis.BlindSpots, leavesItOpen)
	if trouble.Kind == troubleCache && len(traits.Unmetered) > 0 {
		isHidden = isHidden && slices.ContainsFunc(traits.Unmetered, isItsBroker)
	}

	// Stale sessions can keep even a large enough cache full. A check that finds the cache merely near its limit has
	// seen all that there is to see, so a blind spot doesn't count.
	isMerelyFull := func(f diagnose.Finding) bool { return f.Class == diagnose.CacheNearLimit && hasKey(f, trouble.Key) }
	isHidden = isHidden && !slices.ContainsFunc(diagnosis.Findings, isMerelyFull)

	switch {
	case slices.ContainsFunc(diagnosis.Findings, showsIt):
		return sightPresent
	case slices.ContainsFunc(diagnosis.Findings, isUnreachable),
		slices.ContainsFunc(diagnosis.Findings, doubtsIt),
		isHidden,
		slices.ContainsFunc(traits.Offline, isItsBroker):
		return sightUnseen
	}

	return sightAbsent
}

// onlyDoubts reports whether a finding names no cause and isn't urgent, but still lists the given class as a possible
// cause. A check may end like that when it has less evidence than the one that named the class, as while a broker
// restarts. It then doesn't show that the trouble is gone.
func onlyDoubts(finding diagnose.Finding, class diagnose.Class) bool {
	isMild := !urgencyOf(finding).Exceeds(diagnose.CanWait)
	return finding.Class == diagnose.Undecided && isMild && mayBe(finding, class)
}

func isUnreachable(f diagnose.Finding) bool { return f.Class == diagnose.KafkaUnreachable }
