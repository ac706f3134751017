package sweep

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// The group that a diagnosis is about is read through kadm. kadm also talks to other brokers than the coordinator,
// and its errors don't say which one failed. So whatever it can't read is left to the sweep's raw requests, and the
// coordinator's own answer becomes the evidence.

// subjectAnswers are what kadm has read of one group. Each part is nil if it hasn't.
type subjectAnswers struct {
	id          string
	description *description
	offsets     *groupOffsets
}

func (a subjectAnswers) describes(id string) bool { return id == a.id && a.description != nil }

func (a subjectAnswers) hasOffsetsOf(id string) bool {
	return id == a.id && a.offsets != nil
}

// readSubject reads a group that exists, or that is on a cluster with __consumer_offsets: kadm would create that topic.
func (sw *Sweeper) readSubject(ctx context.Context, g Listing) subjectAnswers {
	answers := subjectAnswers{id: g.ID}

	var wg source.Group
	wg.Go(func() { answers.description = sw.describeSubject(ctx, g) })
	wg.Go(func() {
		if g.Protocol == ProtocolShare {
			answers.offsets = sw.readShareOffsets(ctx, g.ID)
		} else {
			answers.offsets = sw.readCommits(ctx, g.ID)
		}
	})

	wg.Wait()

	return answers
}

func (sw *Sweeper) describeSubject(ctx context.Context, g Listing) *description {
	var d description
	var coordinator kadm.BrokerDetail

	switch g.Protocol {
	case ProtocolStreams:
		return nil // kadm lacks the call
	case ProtocolShare:
		group, err := sw.client.ShareGroup(ctx, g.ID)
		if err != nil {
			return nil
		}

		d = convertShareGroup(group)
		coordinator = group.Coordinator
	case ProtocolConsumer:
		group, err := sw.client.ConsumerGroup(ctx, g.ID)
		if err != nil {
			return nil
		}

		d = convertConsumerGroup(group)
		coordinator = group.Coordinator
	default:
		group, err := sw.client.ClassicGroup(ctx, g.ID)
		if err != nil {
			return nil
		}

		d = convertClassicGroup(group)
		coordinator = group.Coordinator
	}

	// The sweep files the answer under the broker that it has asked, and must learn that the group has moved.
	hasMoved := coordinator.NodeID != g.Coordinator
	hasFailed := d.err != nil && !errors.Is(d.err, kerr.GroupIDNotFound)
	if hasMoved || hasFailed || lacksTopicNames(d) {
		return nil
	}

	return &d
}

// lacksTopicNames reports whether a broker gave only the id of an assigned topic, which kadm drops.
func lacksTopicNames(d description) bool {
	return slices.ContainsFunc(d.members, func(m describedMember) bool {
		return slices.ContainsFunc(m.assignment, func(t topicPartitions) bool { return t.topic == "" })
	})
}

func (sw *Sweeper) readCommits(ctx context.Context, id string) *groupOffsets {
	answer, err := sw.client.Commits(ctx, id)
	if err != nil || answer.Err != nil || answer.Fetched == nil {
		return nil
	}

	// From OffsetFetch version 10 on, kadm looks topics up by their id, and that lookup may fail.
	if _, isUnnamed := answer.Fetched[""]; isUnnamed {
		return nil
	}

	return new(convertCommits(answer.Fetched))
}

func (sw *Sweeper) readShareOffsets(ctx context.Context, id string) *groupOffsets {
	answer, err := sw.client.ShareOffsets(ctx, id)
	if err != nil || answer.Err != nil || answer.Offsets == nil {
		return nil
	}
	return new(convertShareOffsets(answer.Offsets))
}

func (g *Group) takeSubjectAnswers(answers subjectAnswers, topo *cluster.Topology, at time.Time) {
	if answers.description != nil {
		g.takeDescription(*answers.description, topo, at)
	}
	if answers.offsets != nil {
		g.takeOffsets(*answers.offsets, at)
	}
}

func convertClassicGroup(in kadm.DescribedGroup) description {
	d := description{
		protocol:     ProtocolClassic,
		err:          in.Err,
		message:      in.ErrMessage,
		state:        in.State,
		protocolType: in.ProtocolType,
		assignor:     in.Protocol,
		epoch:        -1,
	}

	for _, m := range in.Members {
		member := describedMember{
			Member: diagnose.Member{ID: m.MemberID, InstanceID: orEmpty(m.InstanceID), ClientID: m.ClientID, Host: m.ClientHost, Epoch: -1},
		}

		if subscription, isConsumer := m.Join.AsConsumer(); isConsumer {
			member.subscription = subscription.Topics
			member.hasSubscription = wasDecoded(subscription)
		}

		if assignment, isConsumer := m.Assigned.AsConsumer(); isConsumer {
			member.assignment = listClassicAssignment(assignment)
		}

		d.members = append(d.members, member)
	}

	return d
}

// newestSubscription is the highest version of a consumer's subscription that Kafka has defined.
const newestSubscription = 3

// wasDecoded tells a subscription from bytes that were missing or garbled, for which kadm reports no error.
func wasDecoded(subscription *kmsg.ConsumerMemberMetadata) bool {
	if len(subscription.Topics) > 0 {
		return !slices.Contains(subscription.Topics, "")
	}

	// A pattern may match no topic. Only in version 0 does that look like no bytes at all.
	return subscription.Version > 0 && subscription.Version <= newestSubscription
}

func convertConsumerGroup(in kadm.DescribedConsumerGroup) description {
	d := description{
		protocol: ProtocolConsumer,
		err:      in.Err,
		state:    in.State,
		assignor: in.AssignorName,
		epoch:    in.Epoch,
	}

	for _, m := range in.Members {
		d.members = append(d.members, describedMember{
			Member: diagnose.Member{
				ID: m.MemberID, InstanceID: orEmpty(m.InstanceID), ClientID: m.ClientID, Host: m.ClientHost,
				Epoch: m.MemberEpoch, OldProtocol: m.MemberType == 0,
			},
			assignment:      convertAssignment(m.Assignment),
			hasSubscription: true,
			subscription:    m.SubscribedTopics,
			byPattern:       orEmpty(m.SubscribedTopicRegex) != "",
		})
	}

	return d
}

func convertShareGroup(in kadm.DescribedShareGroup) description {
	d := description{
		protocol: ProtocolShare,
		err:      in.Err,
		state:    in.GroupState,
		assignor: in.Assignor,
		epoch:    in.GroupEpoch,
	}

	for _, m := range in.Members {
		d.members = append(d.members, describedMember{
			Member:          diagnose.Member{ID: m.MemberID, ClientID: m.ClientID, Host: m.ClientHost, Epoch: m.MemberEpoch},
			assignment:      convertAssignment(m.Assignment),
			hasSubscription: true,
			subscription:    m.SubscribedTopicNames,
		})
	}

	return d
}

func convertAssignment(in kadm.TopicsSet) []topicPartitions {
	var assignment []topicPartitions
	for _, t := range in.IntoList() {
		assignment = append(assignment, topicPartitions{topic: t.Topic, partitions: t.Partitions})
	}
	return assignment
}

func convertCommits(in kadm.OffsetResponses) groupOffsets {
	o := groupOffsets{commits: []Commit{}}
	in.Each(func(p kadm.OffsetResponse) {
		o.addCommit(diagnose.TopicPartition{Topic: p.Topic, Partition: p.Partition}, p.At, p.Err)
	})
	return o
}

func convertShareOffsets(in kadm.ShareOffsets) groupOffsets {
	o := groupOffsets{isShare: true}
	for _, topic := range in {
		for _, p := range topic {
			o.shares = append(o.shares, shareOffset{start: p.StartOffset, lag: p.Lag, err: p.Err})
		}
	}
	return o
}
