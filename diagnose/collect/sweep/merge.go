package sweep

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// merge adds one coordinator's answers to the sweep.
func (s *Sweep) merge(b *Coordinator) {
	mine := map[string]*Group{}
	for _, l := range b.lists {
		g := &Group{Listing: l, Reading: readkafka.ReadingSkipped("not asked for"), LagReading: readkafka.ReadingSkipped("not asked for")}
		g.Snapshot.Epoch = -1
		g.Snapshot.State = string(l.State)
		mine[l.ID] = g
	}

	b.applyFailures(mine)
	if g := mine[b.raw.subject.id]; g != nil {
		g.takeSubjectAnswers(b.raw.subject, s.Topology, b.raw.describedAt)
	}

	for n, resp := range b.raw.described {
		b.raw.described[n] = nil // what is taken need not wait for the rest
		for i := range resp.Groups {
			if g := mine[resp.Groups[i].Group]; g != nil {
				g.takeDescription(decodeClassicGroup(&resp.Groups[i]), s.Topology, b.raw.describedAt)
			}
		}
	}

	for n, resp := range b.raw.consumer {
		b.raw.consumer[n] = nil
		for i := range resp.Groups {
			if g := mine[resp.Groups[i].Group]; g != nil {
				g.takeDescription(decodeConsumerGroup(&resp.Groups[i], s.Topology), s.Topology, b.raw.describedAt)
			}
		}
	}

	for n, resp := range b.raw.offsets {
		b.raw.offsets[n] = nil
		for i := range resp.Groups {
			if g := mine[resp.Groups[i].Group]; g != nil {
				g.takeOffsets(decodeCommits(&resp.Groups[i], s.Topology), b.raw.describedAt)
			}
		}
	}

	b.raw.newer.merge(mine, s.Topology, b.raw.describedAt)
	for id, g := range mine {
		g.findHidden(s.Topology)
		if other := s.Groups[id]; other == nil || g.better(other) {
			s.Groups[id] = g
		}
	}
}

func (a newerAnswers) merge(mine map[string]*Group, topo *cluster.Topology, at time.Time) {
	for id, err := range a.failed {
		if g := mine[id]; g != nil {
			g.Reading = readkafka.NewFailure(err, NeedGroup(id)).Reading(g.DescribeSource(), at)
		}
	}

	for id, err := range a.lagFailed {
		if g := mine[id]; g != nil {
			g.LagReading = readkafka.NewFailure(err, NeedGroup(id)).Reading(srcShareLag, at)
		}
	}

	for _, resp := range a.share {
		for i := range resp.Groups {
			if g := mine[resp.Groups[i].GroupID]; g != nil {
				g.takeDescription(decodeShareGroup(&resp.Groups[i]), topo, at)
			}
		}
	}

	for _, resp := range a.shareOffsets {
		for i := range resp.Groups {
			if g := mine[resp.Groups[i].GroupID]; g != nil {
				g.takeOffsets(decodeShareOffsets(&resp.Groups[i]), at)
			}
		}
	}

	for _, resp := range a.streams {
		for i := range resp.Groups {
			if g := mine[resp.Groups[i].Group]; g != nil {
				g.takeDescription(decodeStreamsGroup(&resp.Groups[i], topo), topo, at)
			}
		}
	}
}

// better decides between two coordinators that both list a group while it
// moves: the one that could describe it.
func (g *Group) better(other *Group) bool { return g.Reading.OK() && !other.Reading.OK() }

func (b *Coordinator) applyFailures(mine map[string]*Group) {
	for id, err := range b.raw.describeFailed {
		if g := mine[id]; g != nil {
			g.Reading = readkafka.NewFailure(err, NeedGroup(id)).Reading(g.DescribeSource(), b.raw.describedAt)
		}
	}

	for id, err := range b.raw.offsetsFailed {
		if g := mine[id]; g != nil {
			g.LagReading = readkafka.NewFailure(err, NeedGroup(id)).Reading(SrcLag, b.raw.describedAt)
		}
	}
}

// findHidden names assigned topics that metadata does not show. OffsetFetch
// leaves their partitions out without a word.
func (g *Group) findHidden(topo *cluster.Topology) {
	for _, m := range g.Snapshot.Members {
		for ps := m.Partitions; len(ps) > 0; { // they are sorted
			name := ps[0].Topic
			n := 1
			for n < len(ps) && ps[n].Topic == name {
				n++
			}

			ps = ps[n:]
			if topo.Topics[name] != nil {
				continue
			}

			g.Lag.Hidden += n
			if name != "" {
				g.HiddenTopics = append(g.HiddenTopics, name)
			}
		}
	}

	slices.Sort(g.HiddenTopics)
	g.HiddenTopics = slices.Compact(g.HiddenTopics)
}

// NeedGroup names the ACL that reading a group needs.
func NeedGroup(id string) string { return "Describe on Group " + id }

func sortMembers(ms []diagnose.Member) {
	slices.SortFunc(ms, func(a, b diagnose.Member) int { return strings.Compare(a.ID, b.ID) })
}
