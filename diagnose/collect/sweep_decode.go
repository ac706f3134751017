package collect

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
)

const (
	srcDescribe = "kafka: DescribeGroups"
	srcConsumer = "kafka: ConsumerGroupDescribe"
	srcLag      = "kafka: OffsetFetch, ListOffsets"
)

// merge adds one coordinator's answers to the sweep.
func (s *sweep) merge(b *brokerSweep) {
	mine := map[string]*sweptGroup{}
	for _, l := range b.lists {
		g := &sweptGroup{listedGroup: l, reading: outcome.Skipped("not asked for"), lagReading: outcome.Skipped("not asked for")}
		g.snapshot.Epoch = -1
		g.snapshot.State = string(l.state)
		mine[l.id] = g
	}
	b.applyFailures(mine)
	if g := mine[b.raw.subject.id]; g != nil {
		g.takeSubjectAnswers(b.raw.subject, s.topo, b.raw.describedAt)
	}
	for n, resp := range b.raw.described {
		b.raw.described[n] = nil // what is taken need not wait for the rest
		for i := range resp.Groups {
			if g := mine[resp.Groups[i].Group]; g != nil {
				g.takeDescription(decodeClassicGroup(&resp.Groups[i]), s.topo, b.raw.describedAt)
			}
		}
	}
	for n, resp := range b.raw.consumer {
		b.raw.consumer[n] = nil
		for i := range resp.Groups {
			if g := mine[resp.Groups[i].Group]; g != nil {
				g.takeDescription(decodeConsumerGroup(&resp.Groups[i], s.topo), s.topo, b.raw.describedAt)
			}
		}
	}
	for n, resp := range b.raw.offsets {
		b.raw.offsets[n] = nil
		for i := range resp.Groups {
			if g := mine[resp.Groups[i].Group]; g != nil {
				g.takeOffsets(decodeCommits(&resp.Groups[i], s.topo), b.raw.describedAt)
			}
		}
	}
	b.raw.newer.merge(mine, s.topo, b.raw.describedAt)
	for id, g := range mine {
		g.findHidden(s.topo)
		if other := s.groups[id]; other == nil || g.better(other) {
			s.groups[id] = g
		}
	}
}

// better decides between two coordinators that both list a group while it
// moves: the one that could describe it.
func (g *sweptGroup) better(other *sweptGroup) bool { return g.reading.OK() && !other.reading.OK() }

func (b *brokerSweep) applyFailures(mine map[string]*sweptGroup) {
	for id, err := range b.raw.describeFailed {
		if g := mine[id]; g != nil {
			g.reading = outcome.KafkaFailure(err, needGroup(id)).Reading(g.describeSource(), b.raw.describedAt)
		}
	}
	for id, err := range b.raw.offsetsFailed {
		if g := mine[id]; g != nil {
			g.lagReading = outcome.KafkaFailure(err, needGroup(id)).Reading(srcLag, b.raw.describedAt)
		}
	}
}

func (g *sweptGroup) describeSource() string {
	switch g.protocol {
	case protocolConsumer:
		return srcConsumer
	case protocolShare:
		return srcShare
	case protocolStreams:
		return srcStreams
	}
	return srcDescribe
}

// findHidden names assigned topics that metadata does not show. OffsetFetch
// leaves their partitions out without a word.
func (g *sweptGroup) findHidden(topo *cluster.Topology) {
	for _, m := range g.snapshot.Members {
		for ps := m.Partitions; len(ps) > 0; { // they are sorted
			name, n := ps[0].Topic, 1
			for n < len(ps) && ps[n].Topic == name {
				n++
			}
			ps = ps[n:]
			if topo.Topics[name] != nil {
				continue
			}
			g.lag.Hidden += n
			if name != "" {
				g.hidden = append(g.hidden, name)
			}
		}
	}
	slices.Sort(g.hidden)
	g.hidden = slices.Compact(g.hidden)
}

func needGroup(id string) string { return "Describe on Group " + id }

func sortMembers(ms []diagnose.Member) {
	slices.SortFunc(ms, func(a, b diagnose.Member) int { return strings.Compare(a.ID, b.ID) })
}
