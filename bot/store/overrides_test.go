package store

import (
	"errors"
	"testing"
	"time"
)

func TestOverridesAfterAnUpgrade(t *testing.T) {
	ctx, o := t.Context(), place(t)
	s := open(t, o)
	_, err := s.write.Exec("DROP TABLE lesson; DROP TABLE proposal; DROP TABLE first_start; DELETE FROM schema_version WHERE version = 7")
	if err := errors.Join(err, s.Close()); err != nil {
		t.Fatal(err)
	}
	s = open(t, o)
	if at, err := s.RecordStart(ctx, t0); err != nil || !at.IsZero() {
		t.Errorf("a database of an earlier release has the first start %v, %v", at, err)
	}
	override := func(group, body string) Override {
		return Override{Cluster: "main", Group: group, Expires: t0, Body: []byte(body)}
	}
	update(t, s, func(tx *Tx) error {
		return errors.Join(
			tx.SaveOverride(ctx, override("a", "old")), tx.SaveOverride(ctx, override("a", "new")),
			tx.RenewOverride(ctx, override("a", "old"), t0.Add(time.Hour)), tx.DropOverride(ctx, override("a", "old")),
			tx.SaveOverride(ctx, override("b", "job")), tx.RenewOverride(ctx, override("b", "job"), t0.Add(time.Hour)),
			tx.SaveOverride(ctx, override("c", "undone")), tx.DropOverride(ctx, override("c", "undone")))
	})
	got, err := s.Overrides(ctx)
	if err != nil || len(got) != 2 || string(got[0].Body) != "new" || !got[0].Expires.Equal(t0) || !got[1].Expires.Equal(t0.Add(time.Hour)) {
		t.Errorf("%+v, %v; want a's new override as it was saved, and b's renewed", got, err)
	}
}

func TestFirstStartIsRecordedOnce(t *testing.T) {
	ctx, o := t.Context(), place(t)
	if err := open(t, o).Close(); err != nil { // opening it is no start
		t.Fatal(err)
	}
	for _, now := range []time.Time{t0, t0.Add(time.Hour)} {
		s := open(t, o)
		at, err := s.RecordStart(ctx, now)
		if err := errors.Join(err, s.Close()); err != nil || !at.Equal(t0) {
			t.Errorf("at %v the first start is %v, %v", now, at, err)
		}
	}
}

func TestProposalsAreKeptForAWhile(t *testing.T) {
	ctx, s := t.Context(), open(t, place(t))
	update(t, s, func(tx *Tx) error { return tx.SaveProposal(ctx, "p", t0, []byte("1")) })
	if body, ok, err := s.Proposal(ctx, "p", t0); err != nil || !ok || string(body) != "1" {
		t.Errorf("%q, %v, %v", body, ok, err)
	}
	if _, ok, err := s.Proposal(ctx, "p", t0.Add(time.Second)); err != nil || ok {
		t.Errorf("an old one is found: %v", err)
	}
	if err := s.Clean(ctx, "closed", t0.Add(time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, ok, err := s.Proposal(ctx, "p", t0); err != nil || ok {
		t.Errorf("it outlives the clean-up: %v", err)
	}
}
