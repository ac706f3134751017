package matrix

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// Stage is a running cluster, with the clients and the clock that all groups of a play share.
type Stage struct {
	Cluster  *lab.Cluster
	Admin    *kadm.Client
	Producer *Producer
	Progress func(string)
	// Start is set by the rig, once its groups run.
	Start time.Time
	// SASLAddr is where the restricted server connects, if there is one.
	SASLAddr string
}

// Up starts a cluster and its clients. The caller ends them with [Stage.Down].
func Up(ctx context.Context, o lab.Options) (*Stage, error) {
	cluster, err := lab.Up(ctx, o)
	if err != nil {
		return nil, err
	}

	client, err := NewProducerClient(cluster.Info())
	if err != nil {
		return nil, errors.Join(fmt.Errorf("starting the producer: %w", err), cluster.Down(context.WithoutCancel(ctx)))
	}

	s := &Stage{
		Cluster:  cluster,
		Admin:    kadm.NewClient(client),
		Producer: &Producer{Client: client, feeds: map[TopicPartition]*feed{}},
		Progress: o.Progress,
		SASLAddr: o.SASLAddr,
	}
	if s.Progress == nil {
		s.Progress = func(string) {}
	}

	if s.SASLAddr != "" {
		if err := s.createRestrictedACLs(ctx); err != nil {
			return nil, errors.Join(err, s.Down(ctx))
		}
	}
	return s, nil
}

// Down ends the clients and the cluster, even if ctx has ended.
func (s *Stage) Down(ctx context.Context) error {
	s.Producer.Client.Close()
	return s.Cluster.Down(context.WithoutCancel(ctx))
}

// Now is the time since Start.
func (s *Stage) Now() Seconds { return ToSeconds(time.Since(s.Start)) }

// WaitUntil waits for a moment of the play, and reports whether ctx is still live.
func (s *Stage) WaitUntil(ctx context.Context, at Seconds) bool {
	return Sleep(ctx, time.Until(s.Start.Add(at.Duration())))
}

// LikeProduction undoes what the lab scales down. Only retention is checked more often
// than by default, so that it deletes within a deadline.
func LikeProduction(o lab.Options) lab.Options {
	o.ScrapeInterval, o.NoOwnScrapes, o.OffsetsPartitions, o.HeapMB = 30*time.Second, true, 50, 1024
	o.Set = []lab.Setting{
		{Key: "group.initial.rebalance.delay.ms", Value: "3000"}, {Key: "log.retention.check.interval.ms", Value: "30000"},
		{Key: "group.consumer.session.timeout.ms", Value: "45000"}, {Key: "group.consumer.heartbeat.interval.ms", Value: "5000"},
	}
	return o
}

// WaitForTopics includes __consumer_offsets, which the first question about a group creates.
// kafkajs gives up on a topic that isn't there yet.
func (s *Stage) WaitForTopics(ctx context.Context, topics []string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for {
		_, findErr := s.Admin.DescribeGroups(ctx, "kafka-lab")
		_, loadErr := s.Admin.ListGroups(ctx)
		ends, listErr := s.Admin.ListEndOffsets(ctx, topics...)
		err := errors.Join(findErr, loadErr, listErr, ends.Error())
		if err == nil {
			return nil
		}
		if !Sleep(ctx, time.Second) {
			return fmt.Errorf("waiting for topics and coordinators: %w", err)
		}
	}
}

// createRestrictedACLs lets the SASL user describe everything and read nothing.
func (s *Stage) createRestrictedACLs(ctx context.Context) error {
	created, err := s.Admin.CreateACLs(ctx, kadm.NewACLs().Allow("User:"+lab.SASLUser).Topics("*").Groups("*").Clusters().
		ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpDescribe, kadm.OpDescribeConfigs))
	for _, acl := range created {
		err = errors.Join(err, acl.Err)
	}
	if err != nil {
		return fmt.Errorf("creating the ACLs of the restricted server: %w", err)
	}
	return nil
}
