package bot

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/metrics"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// gauges are read from the store when they are scraped.
func (s *Server) gauges() []prometheus.Collector {
	gauge := func(name, help string, get func() float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: metrics.Namespace, Name: name, Help: help}, get)
	}
	outbox := func() store.OutboxState {
		ctx, cancel := context.WithTimeout(s.env.Loops.Context(), 2*time.Second)
		defer cancel()

		st, err := s.env.Store.Outbox(ctx, s.env.Now())
		if err != nil {
			s.env.Metrics.CountStoreError(err)
		}

		return st
	}

	return []prometheus.Collector{
		gauge("channels_closed", "Configured Slack channels that can't be posted to; /-/ready names them.", func() float64 { return float64(len(s.workspace.ListClosedChannels())) }),
		gauge("threads_undelivered", "Incidents with a message that Slack has not taken for 15 s or more; /-/ready says where and why.", s.outbox.CountUndelivered),
		gauge("leads", "1 while this replica is the leader, 0 while it is on standby.", func() float64 {
			if s.env.Store.Leads() {
				return 1
			}
			return 0
		}),
		gauge("store_failing", "1 while the database can't be written, so that no new incident is posted or paged; /-/ready says why.",
			s.env.StoreHealth.MeasureFailing),
		gauge("outages_unpaged", "Outages that have had neither a page nor a reason for none for 2 minutes; the log names them.",
			s.relay.MeasureUnpaged),
		gauge("inbox_rows", "Events queued for processing.", func() float64 { return float64(s.env.Store.Waiting()) }),
		gauge("outbox_rows", "Messages that are due and not sent.", func() float64 { return float64(outbox().Rows) }),
		gauge("outbox_oldest_seconds", "How long the oldest due message has waited.", func() float64 {
			if o := outbox().Oldest; !o.IsZero() {
				return max(0, s.env.Now().Sub(o).Seconds())
			}
			return 0
		}),
	}
}
