package store

import (
	"errors"
	"slices"
	"testing"
	"time"
)

func TestPollsSeeEachCommitAndNothingElse(t *testing.T) {
	s, ctx, now := open(t, place(t)), t.Context(), time.Now()
	wantEach := func(when string, n int) {
		t.Helper()
		items, inboxErr := s.Inbox(ctx, 9)
		jobs, jobsErr := s.Jobs(ctx, 9)
		timers, timersErr := s.Timers(ctx, 9)
		lanes, lanesErr := s.Lanes(ctx, now)
		_, due, dueErr := s.NextDue(ctx, now.Add(-time.Second))
		got := []int{len(items), len(jobs), len(timers), len(lanes), toInt(due)}
		if err := errors.Join(inboxErr, jobsErr, timersErr, lanesErr, dueErr); err != nil || slices.Min(got) != n || slices.Max(got) != n {
			t.Errorf("%s: %v rows, want %d each: %v", when, got, n, err)
		}
	}
	wantEach("at first", 0)
	for committed, outcome := range []error{errors.New("rolled back"), nil} {
		err := s.Update(ctx, "filling the queues", func(tx *Tx) error {
			_, err := tx.Enqueue(ctx, Out{Lane: "a", Kind: KindCard, Body: []byte("{}"), Due: now})
			err = errors.Join(err, tx.Put(ctx, item("a")), tx.AddJob(ctx, Job{ID: "a", Due: now, Body: []byte("{}")}), tx.SetTimer(ctx, Timer{Incident: "a", Due: now}))
			wantEach("during the transaction", 0)
			return errors.Join(err, outcome)
		})
		if !errors.Is(err, outcome) {
			t.Fatal(err)
		}
		wantEach("after the transaction", committed)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Timers(ctx, 9); err == nil {
		t.Error("a closed store answers")
	}
}

func TestOnlyAnUndisturbedReadIsRecalled(t *testing.T) {
	c, reads := newIdleCache(), 0
	for range 9 {
		_, _ = recall(t.Context(), c, c.timers, 1, func() ([]Timer, error) {
			switch reads++; reads {
			case 1:
				c.beginWrite()
				c.endWrite()
			case 2:
				return nil, ErrCorrupt
			}
			return nil, nil
		})
	}
	if reads != 3 {
		t.Errorf("%d reads, want one that a write overtook, one that failed and one that is kept", reads)
	}
}
