package store

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

var beforeStep = time.UnixMilli(1_700_000_000_000).UTC()

func TestTimersKeepTheirWaitWhenTheClockIsSteppedBack(t *testing.T) {
	now := beforeStep
	s := open(t, Options{Path: filepath.Join(t.TempDir(), "bot.db"), Now: func() time.Time { return now }})

	timer := Timer{Incident: "a", Kind: "look", Seq: 1, Due: now.Add(time.Minute)}
	if err := s.Update(t.Context(), "setting", func(tx *Tx) error { return tx.SetTimer(t.Context(), timer) }); err != nil {
		t.Fatal(err)
	}
	wantTimers(t, s, timer)

	now = now.Add(-time.Hour)
	timer.Due = now.Add(time.Minute)
	wantTimers(t, s, timer)

	// The step is applied once, and time that passes moves nothing.
	wantTimers(t, s, timer)
	now = now.Add(time.Hour)
	wantTimers(t, s, timer)
}

func TestMessagesKeepTheirWaitWhenTheClockIsSteppedBack(t *testing.T) {
	ctx := t.Context()
	s := open(t, place(t))

	// One card is due, one waits for its verdict, and an old one for its next attempt.
	err := s.Update(ctx, "enqueuing", func(tx *Tx) error {
		longAgo := beforeStep.Add(-10 * time.Minute)

		_, dueErr := tx.Enqueue(ctx, Out{Lane: "due", Kind: KindCard, Body: []byte("{}"), Created: beforeStep, Due: beforeStep})
		_, heldErr := tx.Enqueue(ctx, Out{Lane: "held", Kind: KindCard, Body: []byte("{}"), Created: beforeStep, Due: beforeStep.Add(5 * time.Second)})
		seq, retriedErr := tx.Enqueue(ctx, Out{Lane: "retried", Kind: KindCard, Body: []byte("{}"), Created: longAgo, Due: longAgo})
		_, _, intendErr := tx.Intend(ctx, seq, beforeStep)

		return errors.Join(dueErr, heldErr, retriedErr, intendErr, tx.Later(ctx, seq, beforeStep.Add(15*time.Second), true))
	})
	if err != nil {
		t.Fatal(err)
	}

	afterStep := beforeStep.Add(-time.Hour)
	for _, want := range []struct {
		after time.Duration
		lanes []string
	}{
		{0, []string{"due"}},
		{5 * time.Second, []string{"due", "held"}},
		{15 * time.Second, []string{"due", "held", "retried"}},
	} {
		if lanes, err := s.Lanes(ctx, afterStep.Add(want.after)); err != nil || !slices.Equal(lanes, want.lanes) {
			t.Errorf("%s after the step: %v, %v, want %v", want.after, lanes, err, want.lanes)
		}
	}

	if state, err := s.Outbox(ctx, afterStep); err != nil || state.Rows != 2 {
		t.Errorf("the outbox counts %d late rows, %v, want 2", state.Rows, err)
	}
}
