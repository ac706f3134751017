//go:build e2e && lab

package e2e

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// replaceEvery puts a LeaveGroup into each session timeout of a recipe. Each of the two members lives twice as long.
const replaceEvery = 25 * time.Second

// neighbour is a healthy group of two consumers, on the topic of its name.
type neighbour struct {
	bootstrap, group string
	// members are the running consumers, oldest first.
	members []*kgo.Client
	polling sync.WaitGroup
}

// deployNeighbour rolls a healthy group until the recipe ends. It shares the only broker with the recipe's group, and so
// the coordinator's counters.
func (b *textbook) deployNeighbour(t *testing.T) {
	n := &neighbour{bootstrap: b.Info().Bootstrap, group: fmt.Sprint("neighbour", len(b.neighbours)+1)}
	b.neighbours = append(b.neighbours, n.group)
	b.createTopic(t, n.group, 2)

	var deploying sync.WaitGroup
	t.Cleanup(func() {
		deploying.Wait()
		n.closeAll()
	})

	must(t, n.startMember())
	must(t, n.startMember())
	b.awaitMembers(t, n.group, 2)

	deploying.Go(func() {
		if err := n.keepDeploying(t.Context(), b.client); err != nil {
			t.Errorf("the recipe failed: group %s: %v", n.group, err)
		}
	})
}

// keepDeploying writes a record a second, and starts each new member a little before it closes the oldest.
func (n *neighbour) keepDeploying(ctx context.Context, producer *kgo.Client) error {
	const overlap = 8 * time.Second

	for age := time.Second; ctx.Err() == nil; age += time.Second {
		record := &kgo.Record{Topic: n.group, Value: []byte("record")}
		if err := producer.ProduceSync(context.WithoutCancel(ctx), record).FirstErr(); err != nil {
			return err
		}

		if (age+overlap)%replaceEvery == 0 {
			if err := n.startMember(); err != nil {
				return err
			}
		}

		if age%replaceEvery == 0 {
			n.members[0].Close()
			n.members = n.members[1:]
		}

		time.Sleep(time.Second)
	}

	return nil
}

// startMember starts a consumer without fetch sessions, which leaves the cache to the recipes.
func (n *neighbour) startMember() error {
	member, err := kgo.NewClient(
		kgo.SeedBrokers(n.bootstrap), kgo.ClientID(n.group), kgo.ConsumerGroup(n.group), kgo.ConsumeTopics(n.group),
		kgo.DisableFetchSessions(), kgo.FetchMaxWait(time.Second),
	)
	if err != nil {
		return err
	}

	n.members = append(n.members, member)
	n.polling.Go(func() {
		for isClosed := false; !isClosed; {
			isClosed = member.PollFetches(context.Background()).IsClientClosed()
		}
	})

	return nil
}

// closeAll first lets a rebalance end and the members commit, so that the group ends without lag.
func (n *neighbour) closeAll() {
	time.Sleep(readersPause)

	for _, member := range n.members {
		member.Close()
	}
	n.polling.Wait()
}
