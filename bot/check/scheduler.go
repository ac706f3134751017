package check

import (
	"context"
	"encoding/json"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// Run makes diagnoses, some at a time, until the server stops.
func (s *Scheduler) Run(ctx context.Context) {
	running := map[string]bool{}
	ended := make(chan string, s.Config().Parallel)
	for {
		s.startJobs(ctx, running, ended)
		select {
		case id := <-ended:
			delete(running, id)
		case <-s.wake:
		case <-time.After(time.Second):
		case <-s.Loops.Quit():
		case <-ctx.Done():
		}

		if s.Loops.Stopping(ctx) {
			for range running { // wait for each job under way
				<-ended
			}
			return
		}
	}
}

// startJobs starts stored jobs until Settings.Parallel of them run.
func (s *Scheduler) startJobs(ctx context.Context, running map[string]bool, ended chan<- string) {
	if len(running) >= s.Config().Parallel || s.Loops.Stopping(ctx) {
		return
	}

	// The running jobs are still in the store, so that many more rows are read.
	rows, err := s.Store.Jobs(ctx, s.Config().Parallel+len(running))
	if err != nil {
		s.Metrics.CountStoreError(err)
		s.Log.Error("diagnoses to make could not be read", "error", err)
		return
	}

	for _, row := range rows {
		if running[row.ID] || len(running) >= s.Config().Parallel || s.mustWait(row, len(running)) {
			continue
		}

		running[row.ID] = true
		go func() {
			defer func() { ended <- row.ID }()
			s.runJob(ctx, row)
		}()
	}
}

// runJob decodes a stored job and does it. One that panics is tried again, and at last set aside.
func (s *Scheduler) runJob(ctx context.Context, row store.Job) {
	var job Job
	if err := json.Unmarshal(row.Body, &job); err != nil {
		s.Log.Error("a diagnosis to make could not be read and was dropped", "error", err)
		s.commitResult(ctx, func(tx *store.Tx) error {
			_, err := tx.DropJob(ctx, row.ID)
			return err
		})
		return
	}

	for range maxTries {
		finished := calls.Safely(s.Log, "running job "+job.ID, func() { s.doJob(ctx, job) })
		if finished || s.Loops.Stopping(ctx) {
			return
		}

		s.Loops.Sleep(ctx, time.Second, nil)
	}

	s.setAside(ctx, job)
}

// maxTries is how often a job that panics is begun.
const maxTries = 3

// setAside ends a job that keeps panicking as one that has failed, so that nobody waits for it.
func (s *Scheduler) setAside(ctx context.Context, job Job) {
	const trouble = "That broke in the bot itself; its log has the reason."

	s.Log.Error("a job kept panicking, and was set aside",
		"incident_id", job.Incident, "purpose", job.Purpose, "tries", maxTries)

	switch {
	case job.Purpose == PurposeAsk:
		finishJob(ctx, s, job, env.EventAsked, Asked{Incident: job.Incident})
	case job.Silence != nil:
		finishJob(ctx, s, job, env.EventSilenced, Silenced{Incident: job.Incident, Request: *job.Silence, Trouble: trouble})
	case job.Expiry != nil:
		finishJob(ctx, s, job, env.EventExpired, Expired{Incident: job.Incident, Request: *job.Expiry, Trouble: trouble})
	default:
		s.Metrics.Checks.WithLabelValues(job.Purpose, "failed").Inc()
		failed := Verdict{Job: job, Trouble: trouble, SetAside: true}
		s.commitResult(ctx, func(tx *store.Tx) error { return s.storeVerdict(ctx, tx, failed, store.Packed{}) })
	}
}

func (s *Scheduler) doJob(ctx context.Context, job Job) {
	switch {
	case job.Purpose == PurposeAsk:
		s.askSender(ctx, job)
	case job.Silence != nil:
		s.makeSilences(ctx, job)
	case job.Expiry != nil:
		s.expireSilences(ctx, job)
	case len(job.Lookups) > 0:
		s.runLookup(ctx, job)
	case job.OnlyFurther:
		verdict := Verdict{Job: job}
		verdict.Further, verdict.Failed = s.diagnoseFurther(ctx, job)
		verdict.Job.Further = nil

		if ctx.Err() == nil {
			s.commitResult(ctx, func(tx *store.Tx) error { return s.storeVerdict(ctx, tx, verdict, store.Packed{}) })
		}
	default:
		s.runDiagnosis(ctx, job)
	}
}

// commitResult stores a job's result. It tries until that succeeds or the server stops, so that the work isn't lost.
func (s *Scheduler) commitResult(ctx context.Context, write func(*store.Tx) error) {
	for {
		err := s.Store.Update(ctx, "storing a result", write)
		if err == nil || s.Loops.Stopping(ctx) {
			return
		}

		s.StoreHealth.NoteFailedWrite(err)
		s.Log.Error("a result was not kept, trying again", "reason", env.StoreReason(err), "error", err)
		s.Loops.Sleep(ctx, time.Second, nil)
	}
}

// finishJob replaces a job by the event that tells what became of it.
func finishJob[E Asked | Silenced | Expired](ctx context.Context, s *Scheduler, job Job, kind string, event E) {
	s.commitResult(ctx, func(tx *store.Tx) error {
		wasStored, err := tx.DropJob(ctx, job.ID)
		if err != nil || !wasStored {
			return err
		}

		item, err := s.Inbox.NewItem(kind, event)
		if err != nil {
			return err
		}

		return tx.Put(ctx, item)
	})
}
