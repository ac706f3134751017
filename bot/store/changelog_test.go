package store

import (
	"errors"
	"fmt"
	"testing"
	"time"
)

func TestChangeLogAfterAnUpgrade(t *testing.T) {
	ctx, o := t.Context(), place(t)
	s := open(t, o)
	_, err := s.write.Exec("DROP TABLE journal; DROP TABLE journal_page; DELETE FROM schema_version WHERE version = 9")
	if err := errors.Join(err, s.Close()); err != nil {
		t.Fatal(err)
	}
	s = open(t, o)
	want := func(when, cluster string, since time.Time, want string) {
		t.Helper()
		readings, pages, err := s.ChangeLog(ctx, cluster, since)
		if got := fmt.Sprintf("%s %s", readings, pages); err != nil || got != want {
			t.Errorf("%s: %q, %v; want %q", when, got, err, want)
		}
	}
	want("at first", "main", t0, " []")
	for hour, page := range []string{"a", "", "c", "d"} {
		if err := s.SaveChangeLog(ctx, "main", t0.Add(time.Duration(hour)*time.Hour), fmt.Append(nil, hour), []byte(page)); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.SaveChangeLog(ctx, "removed", t0, []byte("old"), nil); err != nil {
		t.Fatal(err)
	}
	want("saved", "main", t0, "3 [a c d]")
	want("since later", "main", t0.Add(time.Minute), "3 [c d]")
	if err := s.Clean(ctx, "closed", t0.Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	want("after retention", "main", t0, "3 [c d]")
	want("after retention", "removed", t0, " []")
	onePage, err := compress([]byte("d"))
	if err != nil {
		t.Fatal(err)
	}
	update(t, s, func(tx *Tx) error { return tx.forgetChangeLogs(ctx, 0, int64(len(onePage))) })
	want("over its size", "main", t0, "3 [d]")
}
