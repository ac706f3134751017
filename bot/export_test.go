package bot

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/env"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/memory"
)

// These are for tests that kill a server, or reach behind it. All others use only its API.

const AskEvery = askEvery

func EnvOf(s *Server) env.Env { return s.env }

func EpisodesOf(s *Server) *memory.Episodes { return s.episodes }

func ListMetrics(s *Server) []prometheus.Collector {
	return append(s.env.Metrics.All(), s.gauges()...)
}

func JournalsOf(s *Server) *memory.Journals { return s.journals }
