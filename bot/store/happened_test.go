package store

import (
	"fmt"
	"testing"
	"time"
)

// Too much is dropped from the middle: how it began, and how it stands, stay.
func TestHappenedIsBounded(t *testing.T) {
	s := open(t, place(t))
	const all = FirstHappenedKept + NewestHappenedKept + 50
	update(t, s, func(tx *Tx) error {
		for i := range all {
			h := Happened{Incident: "a", At: t0.Add(time.Duration(i) * time.Second), Body: []byte(fmt.Sprint(i))}
			if err := tx.AddHappened(t.Context(), h); err != nil {
				return err
			}
		}
		return tx.AddHappened(t.Context(), Happened{Incident: "b", At: t0, Body: []byte("other")})
	})
	got, err := s.HappenedTo(t.Context(), "a")
	if err != nil || len(got) != FirstHappenedKept+NewestHappenedKept {
		t.Fatalf("%d are kept, %v", len(got), err)
	}
	for i, want := range map[int]int{0: 0, FirstHappenedKept - 1: FirstHappenedKept - 1, FirstHappenedKept: all - NewestHappenedKept, len(got) - 1: all - 1} {
		if string(got[i].Body) != fmt.Sprint(want) {
			t.Errorf("row %d is %s, want %d", i, got[i].Body, want)
		}
	}
}
