package store

import (
	"testing"
	"time"
)

func TestRemarkReplacesOnlyThatOfItsKey(t *testing.T) {
	s, at := open(t, place(t)), time.UnixMilli(1_700_000_000_000).UTC()
	saved := []struct {
		key string
		Remark
	}{{"card 1", Remark{"first", at}}, {"card 10", Remark{Text: "größer"}}, {"card 1", Remark{"second", at.Add(time.Second)}}}
	for _, r := range saved {
		update(t, s, func(tx *Tx) error { return tx.SaveRemark(t.Context(), r.key, r.Remark) })
	}
	for _, r := range saved[1:] {
		if got, ok, err := s.Remark(t.Context(), r.key); err != nil || !ok || got.Text != r.Text || !got.At.Equal(r.At) {
			t.Errorf("%s: %+v, %t, %v; want %+v", r.key, got, ok, err, r.Remark)
		}
	}
	if got, ok, err := s.Remark(t.Context(), "card"); ok || err != nil {
		t.Errorf("a key that was never saved has %+v, %v", got, err)
	}
}
