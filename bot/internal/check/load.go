package check

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/collectorapi"
)

// While diagnoses are slow, open incidents are checked fewer at a time, in the order in which they came due. First
// diagnoses and people's questions never wait for that.

// collect lets the symptom stand in for an incident's first diagnosis and for its further groups. The next check of
// the incident brings the cause. Of further groups only their health is kept, so the samples tell their recovery too.
func (s *Scheduler) collect(ctx context.Context, j Job) (diagnose.Evidence, error) {
	if from, ok := s.Collector.(collectorapi.Recaller); ok && j.Incident != "" && j.Purpose != purposeAgain && j.Log == nil {
		if e, stopped := from.Recall(j.Request); stopped {
			return e, nil
		}

		if isFurther := j.Purpose == ""; isFurther && s.pace.IsSlow() {
			if e, reads := from.RecallReading(j.Request); reads {
				return e, nil
			}
		}
	}

	if j.Incident != "" { // a question may be slow because it is large
		defer func(start time.Time) { s.pace.Observe(start, time.Now()) }(time.Now())
	}

	return s.Collector.Collect(ctx, j.Request)
}

// holdsBack reports whether a repeated diagnosis has to stay in the store for now.
func (s *Scheduler) holdsBack(r store.Look, running int) bool {
	return r.Priority == Priority(purposeAgain) && !s.pace.Allows(running, time.Now())
}

// limitOthers is how many of an incident's further subjects are diagnosed at once.
func (s *Scheduler) limitOthers() int {
	return max(1, othersParallel*s.pace.Limit()/s.Config().Parallel)
}
