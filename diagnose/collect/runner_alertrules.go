package collect

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// AlertRules lists Prometheus' alert rules about Kafka, with the labels that their alerts would have.
func (r *Runner) AlertRules(ctx context.Context) ([]diagnose.AlertRule, diagnose.Reading) {
	if r.cfg.Prometheus == nil {
		return nil, readkafka.ReadingSkipped("no Prometheus is configured")
	}
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Budget)
	defer cancel()
	return r.cfg.Prometheus.AlertRules(ctx, r.cfg.Now())
}
