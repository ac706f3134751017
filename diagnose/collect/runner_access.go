package collect

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
)

// Access tries once what the bot does with Kafka all the time.
func (r *Runner) Access(ctx context.Context) diagnose.Access {
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Budget)
	defer cancel()

	out := r.cfg.Kafka.prober.CheckAccess(ctx, r.cfg.Now)

	isMirror := func(p watch.GroupPolicy) bool { return p.Kind == diagnose.ReaderMirror }
	if slices.ContainsFunc(r.getPolicies(), isMirror) { // the operator knows of it
		out.CheckpointTopic = ""
	}

	return out
}
