package store

import (
	"context"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestStartTimersFiresUntilTheCallSucceeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, start := t.Context(), time.Now()
		s, err := Open(ctx, Options{Path: filepath.Join(t.TempDir(), "db")})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		err = s.Update(ctx, "setting a timer", func(tx *Tx) error {
			return tx.SetTimer(ctx, Timer{Incident: "a", Kind: "look", Due: start.Add(5 * time.Second)})
		})
		if err != nil {
			t.Fatal(err)
		}
		var fired []time.Duration
		err = s.StartTimers(ctx, func(context.Context, Timer) error {
			if fired = append(fired, time.Since(start)); len(fired) == 1 {
				return ErrQueueFull
			}
			return nil
		}, nil)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		if err := s.StopTimers(ctx); err != nil || !slices.Equal(fired, []time.Duration{5 * time.Second, 6 * time.Second}) {
			t.Errorf("fired after %v, stopped with %v", fired, err)
		}
	})
}
