package sweep

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// A group that no broker lists may still exist: Event Hubs lists none without members, an ACL hides one, and so does a
// coordinator that is loading. It is deleted only once its coordinator has no offsets for it.

// findUnlisted asks for the expected groups that the lists lack. Those that exist join the sweep, and those of which
// no broker could tell go into s.undecided. All brokers are asked, as any may be the coordinator by now.
func (sw *Sweeper) findUnlisted(ctx context.Context, s *Sweep, expected []Listing, now func() time.Time) {
	var lacking []Listing
	for _, g := range expected {
		if s.Groups[g.ID] == nil {
			lacking = append(lacking, g)
		}
	}

	if len(lacking) == 0 || len(s.Answered()) < len(s.Brokers) { // a broker that failed may have them
		return
	}

	asked := make([]Coordinator, len(s.Brokers))
	var wg source.Group
	for i, id := range s.Answered() {
		asked[i] = Coordinator{ID: id, lists: slices.Clone(lacking)}
		for n := range lacking {
			asked[i].lists[n].Coordinator = id
		}
		wg.Go(func() { sw.askCoordinator(ctx, &asked[i], Everything(), now) })
	}

	wg.Wait()
	s.Undecided = map[string]diagnose.Reading{}
	deleted := map[string]bool{}

	for i := range asked {
		answers := &Sweep{Topology: s.Topology, Groups: map[string]*Group{}}
		answers.merge(&asked[i])
		s.Requests += asked[i].requests

		for id, g := range answers.Groups {
			unknown := g.Reading.Status == diagnose.StatusEmpty || g.State == diagnose.GroupDead
			switch {
			case unknown && len(g.Commits) > 0:
				at := g.Reading.AsOf
				g.Reading = readkafka.ReadingOK(SrcLag, at)
				g.State = diagnose.GroupEmpty
				g.Snapshot = diagnose.GroupSnapshot{At: at, Until: at, State: string(diagnose.GroupEmpty), Epoch: -1}
				fallthrough
			case !unknown && g.Reading.OK():
				g.Unlisted = true
				s.Groups[id] = g
			case g.LagReading.Usable() && len(g.Commits) == 0 && g.Lag.EndTotal == 0:
				deleted[id] = true
			case unknown:
				s.Undecided[id] = g.LagReading
			case s.Undecided[id].Status == "" || g.Reading.Status != diagnose.StatusFailed: // "not the coordinator" says least
				s.Undecided[id] = g.Reading
			}
		}
	}

	for id := range s.Undecided {
		if deleted[id] || s.Groups[id] != nil {
			delete(s.Undecided, id)
		}
	}
}

// CheckGroup returns the error with which a broker answers a request to describe a group.
func (sw *Sweeper) CheckGroup(ctx context.Context, broker int32, id string) error {
	resp, err := sw.client.DescribeGroups(ctx, broker, []string{id})
	if err != nil || len(resp.Groups) == 0 {
		return err
	}
	return kerr.ErrorForCode(resp.Groups[0].ErrorCode)
}
