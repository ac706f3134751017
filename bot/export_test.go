package bot

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
)

// These are for tests that kill a server, or reach behind its API.

const AskEvery = askEvery

func ToSettings(c Config) *routing.Settings { return c.toSettings() }

func EnvOf(s *Server) env.Env { return s.env }

func EpisodesOf(s *Server) *memory.Episodes { return s.episodes }

func ListMetrics(s *Server) []prometheus.Collector {
	return append(s.env.Metrics.All(), s.gauges()...)
}

func ChangeLogsOf(s *Server) *memory.ChangeLogs { return s.changeLogs }
