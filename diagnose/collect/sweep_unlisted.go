package collect

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// A group that no broker lists may still exist: Event Hubs lists none without members, an ACL hides one, and so does a
// coordinator that is loading. It is deleted only once its coordinator has no offsets for it.

// findUnlisted asks for the expected groups that the lists lack. Those that exist join the sweep, and those of which
// no broker could tell go into s.undecided. All brokers are asked, as any may be the coordinator by now.
func (sw *sweeper) findUnlisted(ctx context.Context, s *sweep, expected []listedGroup, now func() time.Time) {
	var lacking []listedGroup
	for _, g := range expected {
		if s.groups[g.id] == nil {
			lacking = append(lacking, g)
		}
	}
	if len(lacking) == 0 || len(s.answered()) < len(s.brokers) { // a broker that failed may have them
		return
	}
	asked := make([]brokerSweep, len(s.brokers))
	var wg source.Group
	for i, id := range s.answered() {
		asked[i] = brokerSweep{id: id, lists: slices.Clone(lacking)}
		for n := range lacking {
			asked[i].lists[n].coordinator = id
		}
		wg.Go(func() { sw.askCoordinator(ctx, &asked[i], everything(), now) })
	}
	wg.Wait()
	s.undecided = map[string]diagnose.Reading{}
	deleted := map[string]bool{}
	for i := range asked {
		answers := &sweep{topo: s.topo, groups: map[string]*sweptGroup{}}
		answers.merge(&asked[i])
		s.requests += asked[i].requests
		for id, g := range answers.groups {
			unknown := g.reading.Status == diagnose.StatusEmpty || g.state == groupstate.Dead
			switch {
			case unknown && len(g.commits) > 0:
				at := g.reading.AsOf
				g.reading = outcome.OK(srcLag, at)
				g.state = groupstate.Empty
				g.snapshot = diagnose.GroupSnapshot{At: at, Until: at, State: string(groupstate.Empty), Epoch: -1}
				fallthrough
			case !unknown && g.reading.OK():
				g.unlisted, s.groups[id] = true, g
			case g.lagReading.Usable() && len(g.commits) == 0 && g.lag.EndTotal == 0:
				deleted[id] = true
			case unknown:
				s.undecided[id] = g.lagReading
			case s.undecided[id].Status == "" || g.reading.Status != diagnose.StatusFailed: // "not the coordinator" says least
				s.undecided[id] = g.reading
			}
		}
	}
	for id := range s.undecided {
		if deleted[id] || s.groups[id] != nil {
			delete(s.undecided, id)
		}
	}
}

// checkGroup returns the error with which a broker answers a request to describe a group.
func (sw *sweeper) checkGroup(ctx context.Context, broker int32, id string) error {
	resp, err := sw.client.DescribeGroups(ctx, broker, []string{id})
	if err != nil || len(resp.Groups) == 0 {
		return err
	}
	return kerr.ErrorForCode(resp.Groups[0].ErrorCode)
}
