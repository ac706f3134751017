package store

import (
	"errors"
	"fmt"
	"testing"
	"time"
)

func TestThreadsWithoutCard(t *testing.T) {
	s, ctx := open(t, place(t)), t.Context()
	for _, c := range []struct{ id, phase, card, waits string }{
		{"dropped", "firing", "", KindReply},
		{"waiting", "firing", "", KindCard},
		{"closed", "closed", "", KindReply},
		{"posted", "firing", "1.1", KindEditDetails},
	} {
		update(t, s, func(tx *Tx) error {
			return errors.Join(
				tx.SaveIncident(ctx, Incident{ID: c.id, Phase: c.phase, Opened: t0, Changed: t0, Body: []byte("{}")}),
				tx.SaveThread(ctx, Thread{ID: c.id, Lane: "C", CardTS: c.card}))
		})
		seq := enqueue(t, s, "C", c.id, c.waits, t0)
		update(t, s, func(tx *Tx) error { return tx.Later(ctx, seq, t0.Add(time.Hour), false) })
	}
	want(t, fmt.Sprint(s.ListWithoutCard(ctx, "closed")), "[dropped] <nil>")
	want(t, fmt.Sprint(s.CountUndelivered(ctx, "closed", t0.Add(-time.Second))), "[{C 1}] <nil>")
	want(t, fmt.Sprint(s.CountUndelivered(ctx, "closed", t0)), "[{C 2}] <nil>")
	if err := s.DropStranded(ctx, "closed"); err != nil {
		t.Fatal(err)
	}
	want(t, fmt.Sprint(all(ctx, s, "testing", scanText, "SELECT thread FROM outbox ORDER BY seq")), "[dropped waiting] <nil>")
	if got, err := s.Outbox(ctx, t0.Add(time.Minute)); err != nil || got.Rows != 2 || !got.Oldest.Equal(t0) {
		t.Errorf("rows that were put off count as %+v, %v", got, err)
	}
}
