package incident

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// SubjectKind is the kind of thing that a case is about.
type SubjectKind string

// The kinds of subjects.
const (
	SubjectBroker SubjectKind = "broker"
	SubjectGroup  SubjectKind = "group"
	SubjectTopic  SubjectKind = "topic"
	// SubjectInstance is a broker that an alert names only by the Prometheus label "instance".
	SubjectInstance SubjectKind = "instance"
	// SubjectCluster stands for the brokers as a whole, and for an alert whose labels name nothing.
	SubjectCluster SubjectKind = "cluster"
	// SubjectConnector is a Kafka Connect connector that has no consumer group, such as a source connector.
	SubjectConnector SubjectKind = "connector"
)

// Subject is a group, broker, topic or connector within its cluster.
type Subject struct {
	Kind SubjectKind `json:"kind"`
	Name string      `json:"name,omitempty"`
}

// Broker returns the subject for a broker's id.
func Broker(id int32) Subject {
	return Subject{SubjectBroker, strconv.FormatInt(int64(id), 10)}
}

// SubjectOf returns the subject of a diagnosis's target.
func SubjectOf(target diagnose.Target) Subject {
	switch {
	case target.Group != "":
		return Subject{SubjectGroup, target.Group}
	case target.Broker != nil:
		return Broker(*target.Broker)
	case target.Topic != "":
		return Subject{SubjectTopic, target.Topic}
	}
	return Subject{Kind: SubjectCluster}
}

// String names the subject as findings do: "broker 3", "group orders" or "cluster".
func (s Subject) String() string {
	if s.Kind == SubjectCluster {
		return "cluster"
	}
	return string(s.Kind) + " " + s.Name
}

// IsGroup reports whether the subject is a consumer group.
func (s Subject) IsGroup() bool { return s.Kind == SubjectGroup }

// IsOfBrokers reports whether the subject is a broker or the cluster. One check reads all brokers, whereas each group
// and each topic needs its own.
func (s Subject) IsOfBrokers() bool {
	return s.Kind == SubjectBroker || s.Kind == SubjectInstance || s.Kind == SubjectCluster
}

func (s Subject) brokerID() *int32 {
	id, err := strconv.ParseInt(s.Name, 10, 32)
	if err != nil || s.Kind != SubjectBroker {
		return nil
	}
	return new(int32(id))
}

// listSubjects returns what a finding is about. A finding that several brokers are down names each of them.
func listSubjects(finding diagnose.Finding) (all []Subject) {
	switch subject := diagnose.ParseSubject(finding.Subject); subject.Kind {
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

func subjectOf(finding diagnose.Finding) Subject { return listSubjects(finding)[0] }

// Key identifies a case.
type Key struct {
	Cluster string  `json:"cluster,omitempty"`
	Subject Subject `json:"subject"`
	Fault   Fault   `json:"fault,omitempty"`
}

// Fault tells the cases of brokers apart, since a broker can have a full disk and a full cache at once. It stays the
// same while checks give the trouble related classes. A group, a topic or a connector has one case, and no Fault.
type Fault string

// The faults that span several classes. Any other goes by its class.
const (
	// FaultOutage is a broker's absence, and what that does to replicas, partitions, coordinators and the controller.
	FaultOutage Fault = "outage"
	FaultCache  Fault = "cache"
	// FaultUnchecked marks a case that waits for its first verdict.
	FaultUnchecked Fault = "unchecked"
)

var outageClasses = []diagnose.Class{
	diagnose.BrokerDown, diagnose.BrokerUnresponsive, diagnose.AdvertisedAddress,
	diagnose.UnderReplicated, diagnose.ISRFlapping,
	diagnose.PartitionsOffline, diagnose.NoCoordinator, diagnose.ControllerTrouble, diagnose.UncleanElection,
}

func faultOf(finding diagnose.Finding) Fault {
	switch {
	case !subjectOf(finding).IsOfBrokers():
		return ""
	case slices.Contains(outageClasses, finding.Class):
		return FaultOutage
	case finding.Class.Is(diagnose.FullCache):
		return FaultCache
	}
	return Fault(finding.Class)
}

func appendNew[T comparable](list []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(slices.Clip(list), item)
		}
	}
	return list
}

// keepLast returns a copy of a list with an item appended, without the oldest items if there would be more than most.
func keepLast[T any](list []T, item T, most int) []T {
	return slices.Concat(list[max(0, len(list)+1-most):], []T{item})
}

// without returns a copy of a list without the items that fit.
func without[T any](list []T, fits func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), fits)
}

// compareBools orders false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}
