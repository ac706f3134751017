package store

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func open(t *testing.T, o Options) *Store {
	t.Helper()
	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	if _, ok, err := s.Lead(t.Context()); !ok || err != nil {
		t.Fatalf("a lone process doesn't lead: %v", err)
	}
	return s
}

func item(body string) Item {
	return Item{Kind: "k", Body: []byte(body), Received: time.UnixMilli(1_700_000_000_000)}
}

func TestAppendIsThereAfterReopen(t *testing.T) {
	o := place(t)
	s := open(t, o)
	var wg sync.WaitGroup
	for i := range 200 {
		wg.Go(func() {
			if err := s.Append(t.Context(), item(fmt.Sprint(i))); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if s.Waiting() != 200 {
		t.Errorf("waiting %d, want 200", s.Waiting())
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = open(t, o)
	rows, err := s.Inbox(t.Context(), 500)
	if err != nil || len(rows) != 200 || s.Waiting() != 200 {
		t.Fatalf("%d rows, waiting %d, %v", len(rows), s.Waiting(), err)
	}
	err = s.Update(t.Context(), "taking", func(tx *Tx) error {
		if err := tx.Take(t.Context(), rows[0].ID, rows[1].ID); err != nil {
			return err
		}
		return tx.Put(t.Context(), item("new"))
	})
	if err != nil || s.Waiting() != 199 {
		t.Fatalf("waiting %d, want 199: %v", s.Waiting(), err)
	}
}

// What is read at once fits into memory, however much waits.
func TestInboxIsReadInPieces(t *testing.T) {
	sample.SkipLong(t)
	s := open(t, place(t))
	large := item(strings.Repeat("x", inboxBytes))
	for _, it := range []Item{item("1"), large, item("3"), item("4")} {
		// Append has a deadline, which a busy disk can miss with so much to write.
		if err := s.Update(t.Context(), "putting", func(tx *Tx) error { return tx.Put(t.Context(), it) }); err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range []int{2, 2} {
		rows, err := s.Inbox(t.Context(), 10)
		if err != nil || len(rows) != want {
			t.Fatalf("%d rows, want %d: %v", len(rows), want, err)
		}
		if err := s.Update(t.Context(), "taking", func(tx *Tx) error { return tx.Take(t.Context(), rows[0].ID, rows[1].ID) }); err != nil {
			t.Fatal(err)
		}
	}
}

func TestInboxBound(t *testing.T) {
	o := place(t)
	o.MaxInbox = 3
	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i := range 4 {
		err = s.Append(t.Context(), item("x"))
		if want := i == 3; errors.Is(err, ErrQueueFull) != want {
			t.Fatalf("append %d: %v", i, err)
		}
	}
}

func TestNewerSchemaIsRefused(t *testing.T) {
	o := place(t)
	s := open(t, o)
	if _, err := s.write.Exec("INSERT INTO schema_version (version) VALUES (99)"); err != nil {
		t.Fatal(err)
	}
	_ = s.Close()
	if _, err := Open(t.Context(), o); err == nil {
		t.Fatal("a newer schema was opened")
	}
}

func TestClosedStoreSaysSo(t *testing.T) {
	s := open(t, place(t))
	_ = s.Close()
	if err := s.Append(t.Context(), item("x")); !errors.Is(err, ErrClosed) {
		t.Fatalf("got %v, want ErrClosed", err)
	}
}

func wantTimers(t *testing.T, s *Store, want ...Timer) {
	t.Helper()
	got, err := s.Timers(t.Context(), 10)
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}
}

// A timer replaces the one of its kind, and survives a restart. What replaced a
// timer while that was worked stays.
func TestTimers(t *testing.T) {
	o := place(t)
	s := open(t, o)
	now := time.UnixMilli(1_700_000_000_000).UTC()
	old := Timer{"a", "look", 1, now}
	job, news, other := Timer{"a", "look", 3, now.Add(time.Hour)}, Timer{"a", "news", 2, now.Add(time.Minute)}, Timer{"b", "look", 1, now.Add(time.Second)}
	err := s.Update(t.Context(), "setting", func(tx *Tx) error {
		for _, m := range []Timer{old, news, job, other} {
			if err := tx.SetTimer(t.Context(), m); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	_ = s.Close()
	s = open(t, o)
	wantTimers(t, s, other, news, job)
	err = s.Update(t.Context(), "dropping", func(tx *Tx) error {
		return errors.Join(tx.DropTimer(t.Context(), old), tx.DropTimer(t.Context(), other))
	})
	if err != nil {
		t.Fatal(err)
	}
	wantTimers(t, s, news, job)
}

func TestRolledBackUpdateChangesNothing(t *testing.T) {
	s := open(t, place(t))
	boom := errors.New("boom")
	err := s.Update(t.Context(), "trying", func(tx *Tx) error {
		if err := tx.Put(t.Context(), item("x")); err != nil {
			return err
		}
		if err := tx.SetTimer(t.Context(), Timer{Kind: "look", Due: time.Now()}); err != nil {
			return err
		}
		return boom
	})
	if !errors.Is(err, boom) || s.Waiting() != 0 {
		t.Fatalf("%v, waiting %d", err, s.Waiting())
	}
	wantTimers(t, s)
}
