package store

import (
	"errors"
	"testing"
	"time"
)

func TestPlansAfterAnUpgrade(t *testing.T) {
	ctx, o := t.Context(), place(t)
	s := open(t, o)
	_, err := s.write.Exec("DROP TABLE planned_work; DROP TABLE watched_cluster; DELETE FROM schema_version WHERE version >= 10")
	if err := errors.Join(err, s.Close()); err != nil {
		t.Fatal(err)
	}
	s = open(t, o)
	plan := func(id string, lasts time.Duration) Plan {
		return Plan{ID: id, Expires: t0.Add(lasts), Body: []byte(id)}
	}
	update(t, s, func(tx *Tx) error {
		return errors.Join(
			tx.SavePlan(ctx, plan("later", 2*time.Hour)), tx.SavePlan(ctx, plan("sooner", time.Hour)), tx.SavePlan(ctx, plan("sooner", 3*time.Hour)),
			tx.SavePlan(ctx, plan("over", 0)), tx.SavePlan(ctx, plan("undone", time.Hour)), tx.DropPlan(ctx, "undone"))
	})
	got, err := s.Plans(ctx, t0)
	if err != nil || len(got) != 2 || string(got[0].Body) != "sooner" || !got[1].Expires.Equal(t0.Add(2*time.Hour)) {
		t.Errorf("%+v, %v; want the two that last, as they were first saved", got, err)
	}
	if err := s.Clean(ctx, "closed", t0.Add(90*time.Minute)); err != nil {
		t.Fatal(err)
	}
	if got, err := s.Plans(ctx, t0.Add(-time.Hour)); err != nil || len(got) != 1 {
		t.Errorf("after the clean-up: %+v, %v", got, err)
	}
}
