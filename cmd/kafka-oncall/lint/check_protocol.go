package lint

import (
	"fmt"
	"slices"
	"strings"
)

const (
	protocol  = "group.protocol"
	assignors = "partition.assignment.strategy"
	remote    = "group.remote.assignor"
	policy    = "group.consumer.migration.policy"
)

// newProtocol says that a group uses the consumer protocol, or is asked whether it
// could.
func (c *checker) newProtocol(s scope) bool {
	return strings.EqualFold(s.text(protocol), "consumer") || c.o.Move
}

// protocol looks at a member of a KIP-848 group, whose timeouts are the
// broker's.
func (c *checker) protocol(s scope) {
	at := s.first(protocol)
	before := len(c.out)
	if at == nil {
		at = s.first("group.id", session, heartbeat, assignors)
	}

	if c.tooOld(at) {
		return
	}

	for _, name := range []string{session, heartbeat, assignors} {
		x := s.set[name]
		if x == nil {
			continue
		}

		fix := "delete the line; consumer.session.timeout.ms and consumer.heartbeat.interval.ms are settings of the group (kafka-configs.sh --entity-type groups), with bounds at the broker"
		if own := ownAssignor(s); name == assignors && own != "" {
			c.add(Error, x, note{check: "group-move", message: own + " runs in the clients, but the consumer protocol assigns at the broker. If it hands data to the members, the broker doesn't let the running group move: new instances end with GROUP_ID_NOT_FOUND", fix: "roll the group to CooperativeStickyAssignor first, then delete the line and set group.protocol=consumer", source: "class GroupMetadataManager (measured on 4.4.0)"})
			continue
		}

		if name == assignors {
			fix = "delete the line; group.remote.assignor picks the broker's assignor"
		}

		c.add(Error, x, note{check: "group-protocol", message: "with group.protocol=consumer " + c.sparedBy(s) + ": the broker decides", fix: fix, source: "KIP-848; measured on kafka-clients 3.9.2 and 4.4.0, librdkafka 2.16"})
	}

	if c.o.Move && len(c.out) == before {
		c.add(Advice, at, note{check: "group-move", message: "nothing in this file keeps the group from group.protocol=consumer. Its partitions are then assigned by the broker's uniform assignor; an application that joins topics by partition wants group.remote.assignor=range", fix: "group.protocol=consumer, one instance after another; check the brokers' file the same way", source: "KIP-848; measured on 4.4.0"})
	}
}

// tooOld says that the version has no consumer protocol, or only a preview of it.
func (c *checker) tooOld(at *setting) bool {
	v := c.o.Version
	switch {
	case v.Before(3, 7):
		c.add(Error, at, note{check: "group-protocol", message: fmt.Sprintf("Kafka %s has no group.protocol=consumer: it came with 3.7 as a preview and is ready from 4.0", v), source: "KIP-848"})
		return true
	case c.o.Move && v.Before(4, 0):
		c.add(Error, at, note{check: "group-move", message: fmt.Sprintf("in Kafka %s group.protocol=consumer is a preview", v), fix: "upgrade brokers and clients to 4.0 or newer first", source: "KIP-848"})
		return true
	}

	return false
}

// ownAssignor names an assignor that a running group can't take along.
func ownAssignor(s scope) string {
	x := s.set[assignors]
	if x == nil || x.filledLater() || s.kind == Librdkafka {
		return "" // librdkafka takes no others than Kafka's
	}

	for name := range strings.SplitSeq(x.Value, ",") {
		if name = strings.TrimSpace(name); name != "" && !strings.HasPrefix(name, "org.apache.kafka.clients.consumer.") {
			return name
		}
	}

	return ""
}

// remoteAssignor looks at the name of the broker's assignor.
func (c *checker) remoteAssignor(s scope) {
	x := s.set[remote]
	if x != nil && !c.o.Move && strings.EqualFold(s.text(protocol), "classic") && s.kind != Librdkafka && !c.o.Version.Before(4, 0) {
		c.add(Error, x, note{check: "group-protocol", message: "the client refuses to start: this is a setting of group.protocol=consumer, and the group uses the classic protocol", fix: "delete the line, or set group.protocol=consumer", source: "class ConsumerConfig (measured on 4.4.0)"})
		return
	}

	if x == nil || x.filledLater() || slices.Contains([]string{"", "uniform", "range"}, strings.TrimSpace(x.Value)) {
		return
	}

	c.add(Warning, x, note{check: "group-protocol", message: "Kafka's brokers have the assignors uniform and range. With another name the client ends with UNSUPPORTED_ASSIGNOR, unless group.consumer.assignors of the brokers adds it", fix: remote + "=uniform or range", source: "KIP-848; measured on 4.4.0"})
}

// stays says of clients that can't use the consumer protocol what they have instead.
func (c *checker) stays(s scope) {
	message := "a Connect worker's own group stays as it is; the consumers of its sink tasks can move"
	if s.kind == Streams {
		message = "Kafka Streams can't use group.protocol=consumer. It has group.protocol=streams, ready from 4.2"
	}
	c.add(Advice, s.first("application.id", "group.id"), note{check: "group-move", message: message, source: "KIP-848, KIP-1071"})
}

// moving looks at whether brokers let running groups change to the consumer protocol.
func (c *checker) moving(s scope) {
	const enabled = "group.coordinator.rebalance.protocols"
	severity := Advice
	before := len(c.out)

	switch {
	case c.o.Move && c.tooOld(nil), c.o.Version.Before(4, 0):
		return
	case c.o.Move:
		severity = Error
	}

	if x := s.set[enabled]; x != nil && !x.filledLater() && !slices.Contains(strings.Split(strings.ReplaceAll(x.Value, " ", ""), ","), "consumer") {
		c.add(severity, x, note{check: "group-move", message: "clients with group.protocol=consumer are refused: the list lacks consumer", fix: "delete the line", source: "class KafkaApis: error 35 UNSUPPORTED_VERSION"})
	}
	if x := s.set[policy]; x != nil && slices.Contains([]string{"disabled", "downgrade"}, strings.ToLower(strings.TrimSpace(x.Value))) {
		c.add(severity, x, note{check: "group-move", message: "a running group can't change to group.protocol=consumer: new instances end with GROUP_ID_NOT_FOUND while an old one is left", fix: policy + "=bidirectional, the default, and a rolling restart; or stop all of a group's consumers before the new ones start", source: "class GroupMetadataManager (measured on 4.4.0)"})
	}
	if c.o.Move && len(c.out) == before {
		c.add(Advice, nil, note{check: "group-move", message: "these brokers let running groups change to group.protocol=consumer, if the cluster's feature group.version is 1. After an upgrade from 3.x it is 0 until somebody raises it", fix: "look at it with kafka-features.sh --bootstrap-server HOST:PORT describe", source: "KIP-848, KIP-1022"})
	}
}
