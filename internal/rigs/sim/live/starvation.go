package live

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
)

const (
	// starvedDelay is a delay that no machine with CPU to spare has, and that costs a member a heartbeat.
	starvedDelay = 3 * time.Second
	// starvedStart is far beyond the 2 s of CPU that a Java consumer takes to start.
	starvedStart = 15 * time.Second
	// brokerStart is the most that a broker takes to start.
	brokerStart = time.Minute
)

// Starvation is how the machine has kept up.
type Starvation struct {
	// LongestDelay is the most that the lab took to wake up and get an answer from every running broker.
	LongestDelay time.Duration
	// LongestStart is the most that a consumer took to load its library.
	LongestStart time.Duration
	// Spans are those in which either took too long, in order.
	Spans []truth.Span
}

func (st *Starvation) addProbe(due, answered time.Duration) {
	if st.LongestDelay = max(st.LongestDelay, answered-due); answered-due >= starvedDelay {
		st.addSpan(truth.Span{From: due, To: answered})
	}
}

// addSlowStarts finds what a probe misses: the kernel lets a process that mostly sleeps pass one that has work to do.
func (st *Starvation) addSlowStarts(logs []processLog) {
	for _, l := range logs {
		var start truth.Span
		for _, r := range l.reports {
			if r.kind == started {
				start.From = r.at
			} else if r.kind == ready {
				start.To = r.at
			}
		}
		if start.From == 0 || start.To < draw.LeadIn {
			continue
		}
		if st.LongestStart = max(st.LongestStart, start.To-start.From); start.To-start.From >= starvedStart {
			st.addSpan(start)
		}
	}
}

// addSpan joins spans that are less than a minute apart.
func (st *Starvation) addSpan(s truth.Span) {
	st.Spans = slices.DeleteFunc(st.Spans, func(other truth.Span) bool {
		isNear := other.Overlaps(truth.Span{From: s.From - time.Minute, To: s.To + time.Minute})
		if isNear {
			s = truth.Span{From: min(s.From, other.From), To: max(s.To, other.To)}
		}
		return isNear
	})
	st.Spans = append(st.Spans, s)
	slices.SortFunc(st.Spans, func(a, b truth.Span) int { return cmp.Compare(a.From, b.From) })
}

// probeMachine begins with the bot, which sees nothing of the crowded start. It never asks the bot, whose own
// slowness is no excuse.
func (s *stage) probeMachine(ctx context.Context, client *kgo.Client) {
	for due := draw.LeadIn; s.waitUntil(ctx, due); due = s.now() + time.Second {
		for broker := int32(1); broker <= draw.Brokers; broker++ {
			if !slices.ContainsFunc(s.Scenario.BrokerEvents, func(e draw.Event) bool {
				return e.Broker == broker && truth.Span{From: e.At - starvedDelay, To: e.End() + brokerStart}.Has(due)
			}) {
				_, _ = client.Broker(int(broker)).Request(ctx, kmsg.NewPtrApiVersionsRequest()) // only its time counts
			}
		}
		answered := s.now()
		s.hand(func() { s.Starvation.addProbe(due, answered) })
	}
}
