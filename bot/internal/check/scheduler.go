package check

import (
	"context"
	"encoding/json"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/metrics"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/safely"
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
			for range running {
				<-ended
			}
			return
		}
	}
}

// startJobs fills the free places. What runs is still in the store, so as many
// rows as may run, plus those that run, hold every candidate.
func (s *Scheduler) startJobs(ctx context.Context, running map[string]bool, ended chan<- string) {
	if len(running) >= s.Config().Parallel || s.Loops.Stopping(ctx) {
		return
	}

	rows, err := s.Store.Looks(ctx, s.Config().Parallel+len(running))
	if err != nil {
		s.Metrics.CountStoreError(err)
		s.Log.Error("diagnoses to make could not be read", "error", err)
		return
	}

	for _, r := range rows {
		if running[r.ID] || len(running) >= s.Config().Parallel || s.holdsBack(r, len(running)) {
			continue
		}

		running[r.ID] = true
		go func() {
			defer func() { ended <- r.ID }()
			s.runJob(ctx, r)
		}()
	}
}

func (s *Scheduler) runJob(ctx context.Context, r store.Look) {
	var j Job
	if err := json.Unmarshal(r.Body, &j); err != nil {
		s.Log.Error("a diagnosis to make could not be read and was dropped", "error", err)
		s.finish(ctx, func(tx *store.Tx) error { _, err := tx.DropLook(ctx, r.ID); return err })
		return
	}

	for range maxTries {
		if safely.Do(s.Log, "running job "+j.ID, func() { s.doJob(ctx, j) }) || s.Loops.Stopping(ctx) {
			return
		}
		s.Loops.Sleep(ctx, time.Second, nil)
	}

	s.setAside(ctx, j)
}

// maxTries is how often a job that panics is begun.
const maxTries = 3

// setAside ends a job that keeps panicking as one that has failed, so that nobody waits for it.
func (s *Scheduler) setAside(ctx context.Context, j Job) {
	const trouble = "That broke in the bot itself; its log has the reason."
	s.Log.Error("a job kept panicking, and was set aside", "incident_id", j.Incident, "purpose", j.Purpose, "tries", maxTries)

	switch {
	case j.Purpose == PurposeAsk:
		finishJob(ctx, s, j, inbox.Asked, Asked{Incident: j.Incident})
	case j.Silence != nil:
		finishJob(ctx, s, j, inbox.Silenced, Silenced{Incident: j.Incident, Order: *j.Silence, Trouble: trouble})
	case j.Expiry != nil:
		finishJob(ctx, s, j, inbox.Expired, Expired{Incident: j.Incident, Order: *j.Expiry, Trouble: trouble})
	default:
		s.Metrics.Looks.WithLabelValues(j.Purpose, "failed").Inc()
		failed := Verdict{Job: j, Trouble: trouble, SetAside: true}
		s.finish(ctx, func(tx *store.Tx) error { return s.storeVerdict(ctx, tx, failed, store.Packed{}) })
	}
}

func (s *Scheduler) doJob(ctx context.Context, j Job) {
	switch {
	case j.Purpose == PurposeAsk:
		s.askSender(ctx, j)
	case j.Silence != nil:
		s.makeSilences(ctx, j)
	case j.Expiry != nil:
		s.expireSilences(ctx, j)
	case j.OnlyOthers:
		if v := (Verdict{Job: j, Others: s.measureOthers(ctx, j)}); ctx.Err() == nil {
			s.finish(ctx, func(tx *store.Tx) error { return s.storeVerdict(ctx, tx, v, store.Packed{}) })
		}
	default:
		s.runDiagnosis(ctx, j)
	}
}

// finish commits a result, however long it takes: the work was done.
func (s *Scheduler) finish(ctx context.Context, do func(*store.Tx) error) {
	for {
		err := s.Store.Update(ctx, "storing a result", do)
		if err == nil || s.Loops.Stopping(ctx) {
			return
		}

		s.StoreHealth.NoteFailedWrite(err)
		s.Log.Error("a result was not kept, trying again", "reason", metrics.StoreReason(err), "error", err)
		s.Loops.Sleep(ctx, time.Second, nil)
	}
}

// finishJob replaces a job by the event that tells what became of it.
func finishJob[E Asked | Silenced | Expired](ctx context.Context, s *Scheduler, j Job, kind string, e E) {
	s.finish(ctx, func(tx *store.Tx) error {
		there, err := tx.DropLook(ctx, j.ID)
		if err != nil || !there {
			return err
		}

		it, err := s.Inbox.NewItem(kind, e)
		if err != nil {
			return err
		}

		return tx.Put(ctx, it)
	})
}
