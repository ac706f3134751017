package mixed

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

const (
	busyTopic      = "neighbours.in"
	busyPartitions = 100
	// neighbourGroups each lose a member every 20 s or so.
	neighbourGroups = 5
)

// startNeighbours keeps the coordinator busy with groups that nobody asks about.
func (s *drawStage) startNeighbours(ctx context.Context, wg *sync.WaitGroup) error {
	if s.plan.Scenario == Thrash {
		stop, err := s.Cluster.ThrashCache(ctx, thrashSlots)
		if err != nil {
			return err
		}
		wg.Go(func() { <-ctx.Done(); stop() })
	}
	if s.plan.CommitRate == 0 {
		return nil
	}
	if _, err := s.Admin.CreateTopic(ctx, busyPartitions, -1, nil, busyTopic); err != nil {
		return fmt.Errorf("creating %s: %w", busyTopic, err)
	}
	if _, err := s.Admin.CreateTopic(ctx, 2, -1, nil, "neighbours.other"); err != nil {
		return fmt.Errorf("creating neighbours.other: %w", err)
	}
	client, err := stage.NewProducerClient(s.Cluster.Info())
	if err != nil {
		return fmt.Errorf("starting the busy neighbour: %w", err)
	}
	wg.Go(func() {
		defer client.Close()
		s.commitForever(ctx, kadm.NewClient(client))
	})
	if s.plan.Scenario.restarts() {
		return nil // members that keep leaving deserve threads of their own
	}
	for i := range uint64(neighbourGroups) {
		wg.Go(func() {
			s.leaveForever(ctx, Group{Name: fmt.Sprintf("neighbour-%d", i)}, rand.New(rand.NewPCG(s.plan.Seed, i+1)))
		})
	}
	return nil
}

func (s *drawStage) commitForever(ctx context.Context, admin *kadm.Client) {
	var offsets kadm.Offsets
	for p := range int32(busyPartitions) {
		offsets.AddOffset(busyTopic, p, 0, -1)
	}
	every := busyPartitions * time.Second / time.Duration(s.plan.CommitRate)
	for due := time.Now(); stage.Sleep(ctx, time.Until(due)); due = due.Add(every) {
		if admin.CommitAllOffsets(ctx, "neighbour-busy", offsets) == nil {
			s.busyCommits.Add(busyPartitions)
		}
	}
}

// leaveForever sends a late heartbeat for every third member that left, which gets UNKNOWN_MEMBER_ID.
func (s *drawStage) leaveForever(ctx context.Context, g Group, r *rand.Rand) {
	for ctx.Err() == nil {
		c, err := s.hosts.startFranz(ctx, g, "neighbours.other", settings{})
		if err != nil {
			s.Progress(fmt.Sprintf("%s didn't start: %v", g.Name, err))
			return
		}
		stage.Sleep(ctx, stage.Between(r, 8, 28).Duration())
		late := kmsg.NewPtrHeartbeatRequest()
		late.Group = g.Name
		late.MemberID, late.Generation = c.client.GroupMetadata()
		c.stop()
		s.leaves.Add(1)
		if stage.Sleep(ctx, 2*time.Second) && r.IntN(3) == 0 {
			_, _ = late.RequestWith(ctx, s.Producer.Client)
		}
	}
}
