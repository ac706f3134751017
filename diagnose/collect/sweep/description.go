package sweep

import (
	"errors"
	"math"
	"net/netip"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// description is what a coordinator says of a group. kadm's answers and raw ones are both brought into this form.
type description struct {
	// protocol is that of the request that was answered.
	protocol string

	err error
	// message is the broker's text for err.
	message string

	state        string
	protocolType string
	assignor     string
	// epoch is -1 for a classic group.
	epoch   int32
	members []describedMember
	// streams are the topics that a streams group needs.
	streams []diagnose.StreamsTopic
}

type describedMember struct {
	// Member is without its partitions, which are in assignment.
	diagnose.Member
	assignment []topicPartitions

	// hasSubscription is false where the answer doesn't tell it, as while a classic group rebalances.
	hasSubscription bool
	subscription    []string
	// byPattern says that the broker matches a pattern for this member, so subscription isn't whole.
	byPattern bool
}

type topicPartitions struct {
	topic      string
	partitions []int32
}

// MaxUnseen is how many partitions of topics that the bot may not see are kept of a group.
const MaxUnseen = 2000

// notClassic ends the message with which Kafka 4 refuses to describe a group of the new protocol the classic way.
// The error code is that of a missing group.
const notClassic = "is not a classic group."

func (g *Group) takeDescription(d description, topo *cluster.Topology, at time.Time) {
	switch d.protocol {
	case ProtocolConsumer:
		g.takeConsumerDescription(d, at)
	case ProtocolShare:
		g.takeShareDescription(d, at)
	case ProtocolStreams:
		g.takeStreamsDescription(d, at)
	default:
		g.takeClassicDescription(d, topo, at)
	}
}

func (g *Group) takeClassicDescription(d description, topo *cluster.Topology, at time.Time) {
	partial := func(why string) diagnose.Reading {
		return diagnose.Reading{Status: diagnose.StatusPartial, AsOf: at, Source: SrcDescribe, Error: why}
	}

	switch {
	case d.err != nil && strings.HasSuffix(d.message, notClassic):
		g.Reading = partial("listed as a classic group, but it is of the new protocol by now; it is asked again next time")
		return
	case d.err != nil:
		g.Reading = g.goneOr(d.err, at)
		return
	case diagnose.GroupState(d.state) == diagnose.GroupDead && g.Protocol == "":
		// Brokers before 3.8 list KIP-848 groups (early access) without their type and describe them as dead.
		g.Reading = partial("listed, but described as dead: deleted just now, or a group of the new protocol")
		return
	}

	g.Reading = readkafka.ReadingOK(SrcDescribe, at)
	g.Protocol = ProtocolClassic
	if d.protocolType != "" {
		g.ProtocolType = d.protocolType
	}

	// A client writes the assignment and no broker checks it. So keep the cluster's partitions, and a few more.
	g.takeMembers(d, topo.PartitionCount+MaxUnseen, at)
}

func (g *Group) takeConsumerDescription(d description, at time.Time) {
	if d.err == nil {
		g.Reading = readkafka.ReadingOK(srcConsumer, at)
		g.takeMembers(d, math.MaxInt, at)
		return
	}

	g.Reading = g.goneOr(d.err, at)
	switch {
	case errors.Is(d.err, kerr.TopicAuthorizationFailed):
		// The broker refuses the whole group when one of its topics may not be described, and does not say which.
		g.Reading.Hint = readkafka.AdviseACL("Describe on every topic that the group subscribes to")
	case errors.Is(d.err, kerr.UnsupportedVersion):
		// Measured on 3.9.2, where the new protocol is a preview.
		g.Reading.Error = "this broker lists groups of the new protocol (KIP-848) and cannot describe them"
		g.Reading.Hint = "the group's records in " + cluster.OffsetsTopic + " and the watcher's memory are what is left; Kafka 4.0 can"
	}
}

func (g *Group) takeShareDescription(d description, at time.Time) {
	if d.err != nil {
		g.Reading = g.goneOr(d.err, at)
		return
	}

	g.Reading = readkafka.ReadingOK(srcShare, at)
	g.takeMembers(d, math.MaxInt, at)
}

func (g *Group) takeStreamsDescription(d description, at time.Time) {
	if d.err != nil {
		g.Reading = g.goneOr(d.err, at)
		if errors.Is(d.err, kerr.TopicAuthorizationFailed) {
			g.Reading.Hint = readkafka.AdviseACL("Describe on every topic of the application")
		}
		return
	}

	g.Reading = readkafka.ReadingOK(srcStreams, at)
	g.Streams = d.streams
	g.takeMembers(d, math.MaxInt, at)
}

// takeMembers makes the snapshot. Assigned partitions beyond mostPartitions are only counted, as hidden.
func (g *Group) takeMembers(d description, mostPartitions int, at time.Time) {
	g.State = diagnose.GroupState(d.state)
	g.Snapshot = diagnose.GroupSnapshot{At: at, Until: at, State: d.state, Assignor: d.assignor, Epoch: d.epoch}

	for _, described := range d.members {
		partitions, dropped := listAssigned(described.assignment, mostPartitions)
		mostPartitions -= len(partitions)
		g.Lag.Hidden += dropped

		member := described.Member
		member.Host = readMemberHost(member.Host)
		member.Partitions = partitions
		g.Snapshot.Members = append(g.Snapshot.Members, member)

		if described.hasSubscription {
			g.subscribe(described.subscription)
		}

		g.ByPattern = g.ByPattern || described.byPattern
	}

	sortMembers(g.Snapshot.Members)
}

// listAssigned returns at most that many partitions, sorted, and says how many it dropped.
func listAssigned(assignment []topicPartitions, most int) (kept []diagnose.TopicPartition, dropped int) {
	all := 0
	for _, topic := range assignment {
		all += len(topic.partitions)
	}

	if all == 0 {
		return nil, 0
	}

	kept = make([]diagnose.TopicPartition, 0, min(all, most))
	for _, topic := range assignment {
		room := min(len(topic.partitions), most-len(kept))
		for _, partition := range topic.partitions[:room] {
			kept = append(kept, diagnose.TopicPartition{Topic: topic.topic, Partition: partition})
		}
	}

	cluster.SortPartitions(kept)
	return kept, all - len(kept)
}

// subscribe counts a member for its topics. A classic member that subscribes by a pattern lists what matched.
func (g *Group) subscribe(topics []string) {
	if g.Subscribers == nil {
		g.Subscribers = map[string]int{}
	}
	for _, t := range topics {
		g.Subscribers[t]++
	}
}

// goneOr tells a group that vanished between list and describe from an error.
func (g *Group) goneOr(err error, at time.Time) diagnose.Reading {
	if errors.Is(err, kerr.GroupIDNotFound) {
		return diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: at, Source: g.DescribeSource(), Error: "the group no longer exists"}
	}
	return readkafka.NewFailure(err, NeedGroup(g.ID)).Reading(g.DescribeSource(), at)
}

// readMemberHost drops an address that names no host: Azure Event Hubs gives 0.0.0.0 for every member.
func readMemberHost(host string) string {
	if a, err := netip.ParseAddr(diagnose.MemberAddress(host)); err == nil && a.IsUnspecified() {
		return ""
	}
	return host
}

func orEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
