package store

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

// Thread is where an incident's messages are.
type Thread struct {
	ID string
	// Lane is the channel as configured, from which the outbox names its queues, the lanes of [Out]. Channel is what
	// Slack calls it.
	Lane      string
	Channel   string
	CardTS    string
	DetailsTS string
	// Cards counts the cards that were posted: more than one means that one
	// was deleted.
	Cards int
	// Previous is the ts of the card before, "" if there was none.
	Previous string
	// Reason says why the thread is not in the channel it was meant for.
	Reason string
	// Late is how long Slack did not take the card.
	Late time.Duration
	// Gist is what its newest card says, as JSON; "" if that isn't known.
	Gist string
	// Replaced is when that card was posted as a reply, since the first one could not be edited.
	Replaced time.Time
}

// SaveThread inserts or replaces.
func (t *Tx) SaveThread(ctx context.Context, h Thread) error {
	_, err := t.exec(ctx, `INSERT INTO thread (id, lane, channel, root_ts, details_ts, roots, previous, reason, late, gist, replaced)
VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
ON CONFLICT (id) DO UPDATE SET lane = excluded.lane, channel = excluded.channel, root_ts = excluded.root_ts,
details_ts = excluded.details_ts, roots = excluded.roots, previous = excluded.previous, reason = excluded.reason, late = excluded.late,
gist = excluded.gist, replaced = excluded.replaced`,
		h.ID, h.Lane, h.Channel, h.CardTS, h.DetailsTS, h.Cards, h.Previous, h.Reason, h.Late.Milliseconds(), h.Gist, toMilli(h.Replaced))
	return err
}

const threadColumns = "SELECT id, lane, channel, root_ts, details_ts, roots, previous, reason, late, gist, replaced FROM thread WHERE id = ?"

func scanThread(scan func(...any) error) (Thread, error) {
	var h Thread
	var late, replaced int64
	err := scan(&h.ID, &h.Lane, &h.Channel, &h.CardTS, &h.DetailsTS, &h.Cards, &h.Previous, &h.Reason, &late, &h.Gist, &replaced)
	h.Late, h.Replaced = time.Duration(late)*time.Millisecond, fromMilli(replaced)
	return h, err
}

// Thread returns a thread inside the transaction.
func (t *Tx) Thread(ctx context.Context, id string) (Thread, bool, error) {
	h, err := scanThread(t.row(ctx, threadColumns, id).Scan)
	if errors.Is(err, sql.ErrNoRows) {
		return h, false, nil
	}
	return h, err == nil, err
}

// Thread returns a thread; ok is false when there is none.
func (s *Store) Thread(ctx context.Context, id string) (Thread, bool, error) {
	return first(ctx, s, "reading a thread", scanThread, threadColumns, id)
}

// ThreadAt returns the id of the thread under a message; ok is false when the
// message is none of ours.
func (s *Store) ThreadAt(ctx context.Context, channel, cardTS string) (string, bool, error) {
	return first(ctx, s, "reading a thread", scanText, "SELECT id FROM thread WHERE channel = ? AND root_ts = ?", channel, cardTS)
}

// Has reports whether a row of a kind waits for a thread.
func (t *Tx) Has(ctx context.Context, thread, kind string) (bool, error) {
	var n int
	err := t.row(ctx, "SELECT count(*) FROM outbox WHERE thread = ? AND kind = ?", thread, kind).Scan(&n)
	return n > 0, err
}

// Unsent returns the body of a thread's row of a kind that was not attempted yet.
func (t *Tx) Unsent(ctx context.Context, thread, kind string) (body []byte, ok bool, err error) {
	err = t.row(ctx, "SELECT body FROM outbox WHERE thread = ? AND kind = ? AND attempt = 0", thread, kind).Scan(&body)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, false, nil
	}
	return body, err == nil, err
}

// Waiting counts the rows of a lane that are due.
func (t *Tx) Waiting(ctx context.Context, lane string, now time.Time) (n int, err error) {
	err = t.row(ctx, "SELECT count(*) FROM outbox WHERE lane = ? AND due <= ?", lane, now.UnixMilli()).Scan(&n)
	return n, err
}

// Merge replaces the body of a waiting row of a thread and reports whether
// there was one. An edit may be replaced at any time; everything else only
// before its first attempt.
func (t *Tx) Merge(ctx context.Context, thread, kind string, body []byte, rank int) (bool, error) {
	n, err := t.exec(ctx, `UPDATE outbox SET body = ?, rank = ?, rev = rev + 1
WHERE thread = ? AND kind = ? AND (attempt = 0 OR kind IN ('edit', 'edit_details'))`, body, rank, thread, kind)
	return n > 0, err
}

// Hasten makes a thread's waiting card due earlier, unless an attempt was made to post it. It never postpones one.
func (t *Tx) Hasten(ctx context.Context, thread string, due time.Time) error {
	_, err := t.exec(ctx, "UPDATE outbox SET due = ?, wanted = ? WHERE thread = ? AND kind = 'root' AND attempt = 0 AND due > ?",
		due.UnixMilli(), due.UnixMilli(), thread, due.UnixMilli())
	return err
}

// Withhold puts a card off that was not attempted yet and reports whether there
// is one. Withholding twice is the same as once.
func (s *Store) Withhold(ctx context.Context, thread string, until time.Time) (held bool, err error) {
	err = s.Update(ctx, "withholding a root", func(t *Tx) error {
		n, err := t.exec(ctx, "UPDATE outbox SET due = ? WHERE thread = ? AND kind = 'root' AND attempt = 0", until.UnixMilli(), thread)
		held = n > 0
		return err
	})
	return held && err == nil, err
}

// MoveLane puts a thread's waiting rows into other lanes, by their old lane.
func (t *Tx) MoveLane(ctx context.Context, thread, from, to string) error {
	_, err := t.exec(ctx, "UPDATE outbox SET lane = ? WHERE thread = ? AND lane = ?", to, thread, from)
	return err
}

// DropKind removes a thread's waiting rows of a kind.
func (t *Tx) DropKind(ctx context.Context, thread, kind string) error {
	_, err := t.exec(ctx, "DELETE FROM outbox WHERE thread = ? AND kind = ?", thread, kind)
	return err
}

// Forget removes a thread that was never posted, and its rows.
func (t *Tx) Forget(ctx context.Context, thread string) error {
	if _, err := t.exec(ctx, "DELETE FROM outbox WHERE thread = ?", thread); err != nil {
		return err
	}
	_, err := t.exec(ctx, "DELETE FROM thread WHERE id = ?", thread)
	return err
}
