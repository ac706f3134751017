package lab

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"golang.org/x/sync/errgroup"
)

// Crowd makes the groups crowd-00000 and so on, from one number up to another. Each
// has a live member that holds the whole topic and has committed on all its partitions.
//
// There are no clients behind them: a member is believed to live for half an hour, the longest that a broker
// grants.
func (c *Cluster) Crowd(ctx context.Context, topic string, partitions, from, to int) error {
	var wg errgroup.Group
	for i := range crowdClients {
		wg.Go(func() error {
			versions := kversion.Stable()
			versions.SetMaxKeyVersion(kmsg.JoinGroup.Int16(), 3)    // later ones ask twice
			versions.SetMaxKeyVersion(kmsg.OffsetCommit.Int16(), 9) // later ones want the topic's id
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.bootstrap()...), kgo.ClientID("crowd"), kgo.MaxVersions(versions))
			if err != nil {
				return fmt.Errorf("making the crowd's client: %w", err)
			}
			defer cl.Close()
			for n := from + i; n < to; n += crowdClients {
				group := fmt.Sprintf("crowd-%05d", n)
				if err := joinAndCommit(ctx, cl, group, topic, partitions); err != nil {
					return fmt.Errorf("making group %s: %w", group, err)
				}
			}
			return nil
		})
	}
	return wg.Wait()
}

// crowdClients is how many groups are made at once: a broker works on one request of a
// connection at a time.
const crowdClients = 64

// joinAndCommit makes a group of one member, which sends no heartbeats.
func joinAndCommit(ctx context.Context, cl *kgo.Client, group, topic string, partitions int) error {
	m := &rawMember{cl: cl, group: group, topic: topic, partitions: partitions, session: 30 * time.Minute, rebalance: time.Minute}
	joined, err := m.join(ctx)
	if err != nil {
		return err
	}
	m.id, m.generation = joined.MemberID, joined.Generation
	assigned, err := m.sync(ctx, joined)
	if err != nil {
		return err
	}
	committed, err := m.newCommit([16]byte{}, assigned).RequestWith(ctx, cl)
	if err != nil {
		return fmt.Errorf("committing: %w", err)
	}
	for _, t := range committed.Topics {
		for _, p := range t.Partitions {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				return fmt.Errorf("committing: %w", err)
			}
		}
	}
	return nil
}

// ConsumerGroups runs what kafka-consumer-groups.sh runs.
func (c *Cluster) ConsumerGroups(ctx context.Context, bootstrap string, args ...string) error {
	all := append(append([]string{}, javaFlags...), c.logging()...)
	all = append(all, "-cp", c.jars.classPath(), "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand", "--bootstrap-server", bootstrap)
	return tool(ctx, c.Info().Dir, "java", append(all, args...)...)
}
