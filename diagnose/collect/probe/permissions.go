package probe

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// rightsProbe asks one broker what the bot may do. The broker decides, not a copy of its rules:
// super users, mapped principals and allow.everyone.if.no.acl.found can't be read.
// All brokers are assumed to decide alike. A refused probe appears in the authorizer's log.
type rightsProbe struct {
	client *cluster.Client
	broker int32
	now    time.Time
}

// errorCodes are a broker's answers by resource name.
type errorCodes map[string]int16

// probeFunc sends one request about many names.
type probeFunc func(ctx context.Context, names []string) (errorCodes, error)

// probeBatch bounds the names in one request.
const probeBatch = 500

var errUnanswered = errors.New("the answer lacks the resource")

// probeAll tries every permission that the bot uses.
func (p rightsProbe) probeAll(ctx context.Context, topo *cluster.Topology, acls []diagnose.ACL) []diagnose.Right {
	groups := listPatterns(acls, "group")
	topics := listPatterns(acls, "topic")
	one := func(operation, resource, name string, err error) []diagnose.Right {
		return []diagnose.Right{{Operation: operation, Resource: resource, Name: name, Reading: p.judgeAnswer(err)}}
	}
	probes := []func() []diagnose.Right{
		func() []diagnose.Right { return one("Describe", "cluster", "", p.describeCluster(ctx)) },
		func() []diagnose.Right { return one("DescribeConfigs", "cluster", "", p.describeBroker(ctx)) },
		func() []diagnose.Right { return p.probePatterns(ctx, "Describe", groups, p.describeGroups) },
		func() []diagnose.Right {
			return p.probePatterns(ctx, "DescribeConfigs", groups, p.describeGroupConfigs)
		},
		func() []diagnose.Right { return p.probePatterns(ctx, "Describe", topics, p.describeTopics) },
		func() []diagnose.Right {
			return p.probePatterns(ctx, "DescribeConfigs", topics, p.describeTopicConfigs)
		},
		func() []diagnose.Right { return one("Read", "topic", cluster.OffsetsTopic, p.readOffsets(ctx, topo)) },
	}

	found := make([][]diagnose.Right, len(probes))
	var wg source.Group
	for i, probe := range probes {
		wg.Go(func() { found[i] = probe() })
	}

	wg.Wait()
	return slices.Concat(found...)
}

// probePatterns returns the answer for the wildcard, and for each other pattern that isn't allowed.
func (p rightsProbe) probePatterns(ctx context.Context, operation string, patterns []diagnose.ResourcePattern, probe probeFunc) []diagnose.Right {
	var rights []diagnose.Right
	for batch := range slices.Chunk(patterns, probeBatch) {
		names := make([]string, len(batch))
		for i, pattern := range batch {
			names[i] = pickProbeName(pattern, patterns)
		}

		codes, err := probe(ctx, names)
		for i, pattern := range batch {
			r := p.judgeAnswer(codes.findError(names[i], err))
			if pattern.IsWildcard() || !r.OK() {
				rights = append(rights, diagnose.Right{Operation: operation, Resource: pattern.Resource, Name: pattern.Name, Prefixed: pattern.Prefixed, Reading: r})
			}

			if pattern.IsWildcard() && !r.OK() {
				return rights // the narrower patterns add nothing
			}
		}
	}

	return rights
}

// findError returns the error of the whole request, or else that of one name.
func (c errorCodes) findError(name string, whole error) error {
	if whole != nil {
		return whole
	}
	if code, answered := c[name]; answered {
		return kerr.ErrorForCode(code)
	}
	return errUnanswered
}

// judgeAnswer is forbidden only if the authorizer refused, and ok only if the request got past it.
func (p rightsProbe) judgeAnswer(err error) diagnose.Reading {
	is := func(kinds ...error) bool {
		return slices.ContainsFunc(kinds, func(kind error) bool { return errors.Is(err, kind) })
	}

	if err == nil || is(kerr.UnknownTopicOrPartition, kerr.InvalidTopicException, kerr.OffsetOutOfRange, kerr.NotLeaderForPartition, kerr.LeaderNotAvailable,
		kerr.GroupIDNotFound, kerr.InvalidGroupID, kerr.NotCoordinator, kerr.CoordinatorNotAvailable, kerr.CoordinatorLoadInProgress) {
		return readkafka.ReadingOK("kafka", p.now)
	}

	r := readkafka.NewFailure(err, "").Reading("kafka", p.now)
	if r.Status == diagnose.StatusForbidden && !is(kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.ClusterAuthorizationFailed) {
		r.Status = diagnose.StatusFailed // a failed login doesn't show that the resource is closed
	}

	return r
}

// describeCluster asks about any partition: Kafka authorizes before it looks whether that exists.
func (p rightsProbe) describeCluster(ctx context.Context) error {
	_, err := p.client.Reassignments(ctx, kadm.TopicsSet{cluster.OffsetsTopic: {0: {}}}, 3*time.Second)
	return err
}

func (p rightsProbe) describeBroker(ctx context.Context) error {
	id := strconv.Itoa(int(p.broker))
	codes, err := p.describeConfigs(ctx, kmsg.ConfigResourceTypeBroker, []string{id}, slotsConfig)
	return codes.findError(id, err)
}

func (p rightsProbe) describeGroups(ctx context.Context, names []string) (errorCodes, error) {
	resp, err := p.client.DescribeGroups(ctx, p.broker, names)
	if err != nil {
		return nil, err
	}

	codes := errorCodes{}
	for _, g := range resp.Groups {
		codes[g.Group] = g.ErrorCode
	}

	return codes, nil
}

func (p rightsProbe) describeTopics(ctx context.Context, names []string) (errorCodes, error) {
	resp, err := p.client.Metadata(ctx, names)
	if err != nil {
		return nil, err
	}

	codes := errorCodes{}
	for _, t := range resp.Topics {
		if t.Topic != nil {
			codes[*t.Topic] = t.ErrorCode
		}
	}

	return codes, nil
}

func (p rightsProbe) describeTopicConfigs(ctx context.Context, names []string) (errorCodes, error) {
	return p.describeConfigs(ctx, kmsg.ConfigResourceTypeTopic, names, minInSyncConfig)
}

func (p rightsProbe) describeGroupConfigs(ctx context.Context, names []string) (errorCodes, error) {
	codes, err := p.describeConfigs(ctx, kmsg.ConfigResourceTypeGroupConfig, names, groupConfigs("")[0])
	if codes[names[0]] == kerr.InvalidRequest.Code {
		return nil, kerr.UnsupportedVersion // groups have settings from Kafka 4.0 on
	}
	return codes, err
}

func (p rightsProbe) describeConfigs(ctx context.Context, kind kmsg.ConfigResourceType, names []string, setting string) (errorCodes, error) {
	resp, err := p.client.Configs(ctx, p.broker, kind, names, setting)
	if err != nil {
		return nil, err
	}

	codes := errorCodes{}
	for _, r := range resp.Resources {
		codes[r.ResourceName] = r.ErrorCode
	}

	return codes, nil
}

// readOffsets reads a byte of a partition that has a leader.
func (p rightsProbe) readOffsets(ctx context.Context, topo *cluster.Topology) error {
	if topic := topo.Topics[cluster.OffsetsTopic]; topic != nil {
		for i, part := range topic.Partitions {
			if part.Leader < 0 {
				continue
			}

			got, err := p.client.Fetch(ctx, readkafka.FetchSpec{
				Broker: part.Leader, Topic: cluster.OffsetsTopic, TopicID: topic.ID, Offsets: map[int32]int64{int32(i): 0}, MaxBytes: 1,
			})
			if err != nil {
				return err
			}

			if len(got) > 0 {
				return got[0].Err
			}

			break
		}
	} else if err := p.client.TopicVisible(ctx, cluster.OffsetsTopic); errors.Is(err, kerr.TopicAuthorizationFailed) {
		return err
	}

	// Before the first consumer there is no such topic. DescribeProducers needs Read all the same.
	partitions, err := p.client.ProducersAt(ctx, p.broker, map[string][]int32{cluster.OffsetsTopic: {0}})
	if err != nil {
		return err
	}

	if len(partitions) == 0 {
		return errUnanswered
	}

	return partitions[0].Err
}
