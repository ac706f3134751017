package check

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

const (
	// FurtherBudget is how long a check goes on starting diagnoses of further cases. The next check begins with those
	// that it left out.
	FurtherBudget = 3 * time.Second
	// furtherParallel is how many of them run at once while diagnoses are quick.
	furtherParallel = 4
)

// diagnoseFurther diagnoses an incident's cases besides its lead. Their evidence isn't kept.
func (s *Scheduler) diagnoseFurther(ctx context.Context, job Job) (results []incident.Result, failed []incident.Key) {
	start := time.Now()
	parallel := s.limitFurther()
	found := make([]incident.Result, len(job.Further))
	errs := make([]error, len(job.Further))

	var diagnoses errgroup.Group
	diagnoses.SetLimit(parallel)

	for i, request := range job.Further {
		isOverBudget := i >= parallel && time.Since(start) > FurtherBudget
		if isOverBudget || ctx.Err() != nil {
			break
		}

		diagnoses.Go(func() error {
			found[i], errs[i] = s.diagnoseCase(ctx, job.Incident, request)
			return nil
		})
	}
	_ = diagnoses.Wait() // none returns an error

	for i, result := range found {
		switch {
		case errs[i] != nil:
			failed = append(failed, job.Further[i].Keys...)
		case result.Keys != nil:
			results = append(results, result)
		}
	}
	return results, failed
}

func (s *Scheduler) diagnoseCase(ctx context.Context, id string, request incident.Request) (incident.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, s.chooseTimeout(request.Request))
	defer cancel()

	evidence, diagnosis, err := s.Diagnose(ctx, Job{Incident: id, Request: request.Request, Earlier: request.Earlier})
	if err != nil {
		return incident.Result{}, err
	}

	diagnosis.Chart = nil
	result := incident.Result{Keys: request.Keys, Diagnosis: diagnosis}
	if !calls.Safely(s.Log, "reading a further case of incident "+id, func() { result.Traits = s.readTraits(evidence) }) {
		return incident.Result{}, errors.New("its evidence could not be read")
	}
	return result, nil
}
