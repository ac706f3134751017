package check

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// While diagnoses are slow, open incidents are checked fewer at a time, in the order in which they came due. First
// diagnoses and people's questions never wait for that.

// collect returns a job's evidence: what the watcher has sampled where that is enough, and else a fresh reading.
func (s *Scheduler) collect(ctx context.Context, job Job) (diagnose.Evidence, error) {
	if evidence, ok := s.recallEvidence(job); ok {
		return evidence, nil
	}

	// Only incidents' checks set the pace. A question may be slow just because it is large.
	if job.Incident != "" {
		start := time.Now()
		defer func() { s.pace.Observe(start, time.Now()) }()
	}

	return s.Collector.Collect(ctx, job.Request)
}

// recallEvidence answers from the watcher's samples, for an incident's first diagnosis and for its further groups. The
// samples show only the symptom, and the incident's next check brings the cause.
func (s *Scheduler) recallEvidence(job Job) (diagnose.Evidence, bool) {
	recaller, canRecall := s.Collector.(env.Recaller)
	needsCause := job.Incident == "" || job.Purpose == purposeAgain || job.Log != nil
	if !canRecall || needsCause {
		return diagnose.Evidence{}, false
	}

	if evidence, hasStopped := recaller.Recall(job.Request); hasStopped {
		return evidence, true
	}

	// Of a further group only its health is kept, so the samples can tell its recovery too.
	isFurtherGroup := job.Purpose == ""
	if isFurtherGroup && s.pace.IsSlow() {
		return recaller.RecallReading(job.Request)
	}

	return diagnose.Evidence{}, false
}

// mustWait reports whether a repeated diagnosis has to stay in the store for now.
func (s *Scheduler) mustWait(row store.Job, running int) bool {
	return row.Priority == Priority(purposeAgain) && !s.pace.Allows(running, time.Now())
}

// limitFurther is how many of an incident's further subjects are diagnosed at once.
func (s *Scheduler) limitFurther() int {
	return max(1, furtherParallel*s.pace.Limit()/s.Config().Parallel)
}

// chooseTimeout returns the time that a request's diagnosis may take.
func (s *Scheduler) chooseTimeout(request diagnose.Request) time.Duration {
	timeout := s.Config().CheckTimeout
	if budgeter, ok := s.Collector.(env.Budgeter); ok {
		timeout *= time.Duration(budgeter.CountBudgets(request))
	}

	return timeout
}
