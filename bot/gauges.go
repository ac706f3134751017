package bot

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// gauges returns the metrics whose values are read when they are scraped.
func (s *Server) gauges() []prometheus.Collector {
	gauge := func(name, help string, measure func() float64) prometheus.Collector {
		options := prometheus.GaugeOpts{Namespace: env.MetricsNamespace, Name: name, Help: help}
		return prometheus.NewGaugeFunc(options, measure)
	}

	return []prometheus.Collector{
		gauge("channels_closed", "Configured Slack channels that can't be posted to; /-/ready names them.",
			func() float64 { return float64(len(s.workspace.ListClosedChannels())) }),
		gauge("threads_undelivered", "Incidents with a message that Slack has not taken for 15 s or more; /-/ready says where and why.",
			s.outbox.CountUndelivered),
		gauge("leads", "1 while this replica is the leader, 0 while it is on standby.",
			s.measureLeading),
		gauge("store_failing", "1 while the database can't be written, so that no new incident is posted or paged; /-/ready says why.",
			s.env.StoreHealth.MeasureFailing),
		gauge("outages_unpaged", "Outages that have had neither a page nor a reason for none for 2 minutes; the log names them.",
			s.watcher.MeasureUnpaged),
		gauge("inbox_rows", "Events queued for processing.",
			func() float64 { return float64(s.env.Store.Waiting()) }),
		gauge("outbox_rows", "Messages that are due and not sent.",
			func() float64 { return float64(s.readOutboxState().Rows) }),
		gauge("outbox_oldest_seconds", "How long the oldest due message has waited.",
			s.measureOutboxAge),
	}
}

func (s *Server) measureLeading() float64 {
	if s.env.Store.Leads() {
		return 1
	}
	return 0
}

func (s *Server) measureOutboxAge() float64 {
	oldest := s.readOutboxState().Oldest
	if oldest.IsZero() {
		return 0
	}
	return max(0, s.env.Now().Sub(oldest).Seconds())
}

func (s *Server) readOutboxState() store.OutboxState {
	ctx, cancel := context.WithTimeout(s.env.Loops.Context(), 2*time.Second)
	defer cancel()

	state, err := s.env.Store.Outbox(ctx, s.env.Now())
	if err != nil {
		s.env.Metrics.CountStoreError(err)
	}

	return state
}
