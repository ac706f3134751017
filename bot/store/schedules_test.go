package store

import (
	"errors"
	"testing"
)

func TestSchedulesAfterAnUpgrade(t *testing.T) {
	ctx, o := t.Context(), place(t)
	s := open(t, o)
	_, err := s.write.Exec("DROP TABLE habit; DELETE FROM schema_version WHERE version = 6")
	if err := errors.Join(err, s.Close()); err != nil {
		t.Fatal(err)
	}
	s = open(t, o)
	update(t, s, func(tx *Tx) error {
		return errors.Join(
			tx.SaveSchedule(ctx, "main", "job", t0, []byte("1")), tx.SaveSchedule(ctx, "main", "job", t0, []byte("2")),
			tx.SaveSchedule(ctx, "main", "gone", t0.Add(-2*scheduleGrace), []byte("3")), tx.forgetSchedules(ctx, t0.UnixMilli()))
	})
	if got, err := s.Schedules(ctx); err != nil || len(got) != 1 || string(got[0]) != "2" {
		t.Errorf("%q, %v; want the job's latest", got, err)
	}
}
