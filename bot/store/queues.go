package store

import (
	"context"
	"time"
)

// Item is one row of the inbox.
type Item struct {
	ID       int64
	Kind     string
	Body     []byte
	Received time.Time
}

type appending struct {
	items  []Item
	result chan error
}

// maxGroup is the number of appends that share one commit.
const maxGroup = 64

// Append stores items and returns when they will survive a crash. It does not
// wait when the writer is behind: ErrQueueFull.
func (s *Store) Append(ctx context.Context, items ...Item) error {
	if s.waiting.Load() >= s.maxInbox {
		return ErrQueueFull
	}

	a := appending{items: items, result: make(chan error, 1)}
	select {
	case <-s.stop:
		return ErrClosed
	case s.appends <- a:
	default:
		return ErrQueueFull
	}

	select {
	case err := <-a.result:
		return err
	case <-s.done:
		return s.lastWord(a)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// lastWord prefers the writer's answer when both are there.
func (s *Store) lastWord(a appending) error {
	select {
	case err := <-a.result:
		return err
	default:
		return ErrClosed
	}
}

// writeInbox commits whatever is waiting, at most maxGroup appends at a time.
// It never waits for more: while one commit runs (about 0.3 ms here) the next
// group gathers, so a lone append is not delayed and a crowd shares.
func (s *Store) writeInbox() {
	defer close(s.done)

	for {
		select {
		case a := <-s.appends:
			s.commit(s.gather(a))
		case <-s.stop:
			for len(s.appends) > 0 { // accepted before the stop
				s.commit(s.gather(<-s.appends))
			}
			return
		}
	}
}

func (s *Store) gather(first appending) []appending {
	group := []appending{first}
	for len(group) < maxGroup {
		select {
		case a := <-s.appends:
			group = append(group, a)
		default:
			return group
		}
	}

	return group
}

func (s *Store) commit(group []appending) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()

	err := s.update(ctx, "storing in the inbox", func(t *Tx) error {
		for _, a := range group {
			for _, it := range a.items {
				if err := t.Put(ctx, it); err != nil {
					return err
				}
			}
		}

		return nil
	})

	for _, a := range group {
		a.result <- err
	}
}

// Put appends to the inbox in this transaction.
func (t *Tx) Put(ctx context.Context, it Item) error {
	t.put++
	_, err := t.exec(ctx, "INSERT INTO inbox (kind, body, received) VALUES (?, ?, ?)", it.Kind, it.Body, it.Received.UnixMilli())
	return err
}

func (s *Store) signal() {
	select {
	case s.arrived <- struct{}{}:
	default:
	}
}

// Arrived receives a value after something was put into the inbox.
func (s *Store) Arrived() <-chan struct{} { return s.arrived }

// Waiting is the number of rows in the inbox.
func (s *Store) Waiting() int64 { return s.waiting.Load() }

// inboxBytes bounds what is read at once: rows may have megabytes each.
const inboxBytes = 16 << 20

// Inbox returns the oldest rows: n at most, and at least one however large it is.
func (s *Store) Inbox(ctx context.Context, n int) ([]Item, error) {
	if s.isKnownEmpty(ctx, "inbox") {
		return nil, nil
	}
	return all(ctx, s, "reading the inbox", scanItem, `SELECT id, kind, body, received FROM
(SELECT *, sum(length(body)) OVER (ORDER BY id) - length(body) AS before FROM (SELECT * FROM inbox ORDER BY id LIMIT CAST(? AS bigint)) AS oldest) AS summed
WHERE before < ? ORDER BY id`, n, inboxBytes)
}

func scanItem(scan func(...any) error) (Item, error) {
	var it Item
	var at int64
	err := scan(&it.ID, &it.Kind, &it.Body, &at)
	it.Received = fromMilli(at)
	return it, err
}

// Take removes worked rows from the inbox.
func (t *Tx) Take(ctx context.Context, ids ...int64) error {
	for _, id := range ids {
		n, err := t.exec(ctx, "DELETE FROM inbox WHERE id = ?", id)
		if err != nil {
			return err
		}
		t.taken += n
	}

	return nil
}

// Job is a stored job of any kind: a diagnosis, or a request to Alertmanager.
type Job struct {
	ID string
	// Priority: lower goes first.
	Priority int
	Due      time.Time
	Body     []byte
}

// AddJob stores a job. The same id twice is one.
func (t *Tx) AddJob(ctx context.Context, l Job) error {
	_, err := t.exec(ctx, "INSERT INTO look (id, priority, due, body) VALUES (?, ?, ?, ?) ON CONFLICT (id) DO NOTHING",
		l.ID, l.Priority, l.Due.UnixMilli(), l.Body)
	return err
}

// Jobs returns the first n diagnoses to make, most urgent first.
func (s *Store) Jobs(ctx context.Context, n int) ([]Job, error) {
	if s.isKnownEmpty(ctx, "look") {
		return nil, nil
	}
	return all(ctx, s, "reading diagnoses to make", scanJob,
		"SELECT id, priority, due, body FROM look ORDER BY priority, due, id LIMIT CAST(? AS bigint)", n)
}

func scanJob(scan func(...any) error) (Job, error) {
	var l Job
	var due int64
	err := scan(&l.ID, &l.Priority, &due, &l.Body)
	l.Due = fromMilli(due)
	return l, err
}

// DropJob removes a diagnosis and reports whether it was there.
func (t *Tx) DropJob(ctx context.Context, id string) (bool, error) {
	n, err := t.exec(ctx, "DELETE FROM look WHERE id = ?", id)
	return n > 0, err
}

// Timer is a moment in an incident's life. An incident has one of a kind.
type Timer struct {
	Incident string
	Kind     string
	// Seq tells a timer from the one that it replaced.
	Seq int64
	Due time.Time
}

// SetTimer sets a timer, in place of the one of its kind.
func (t *Tx) SetTimer(ctx context.Context, m Timer) error {
	_, err := t.exec(ctx, `INSERT INTO timer (incident, kind, seq, due) VALUES (?, ?, ?, ?)
ON CONFLICT (incident, kind) DO UPDATE SET seq = excluded.seq, due = excluded.due`, m.Incident, m.Kind, m.Seq, m.Due.UnixMilli())
	return err
}

// Timers returns the first n timers, the next one first. If the clock has been stepped back since the last call, it
// first moves them back too. So call it before setting timers by a new reading of the clock.
func (s *Store) Timers(ctx context.Context, n int) ([]Timer, error) {
	if err := s.rewindTimers(ctx); err != nil {
		return nil, err
	}

	read := func() ([]Timer, error) {
		return all(ctx, s, "reading timers", scanTimer, "SELECT incident, kind, seq, due FROM timer ORDER BY due, incident, kind LIMIT CAST(? AS bigint)", n)
	}
	if s.idle == nil {
		return read()
	}
	return recall(ctx, s.idle, s.idle.timers, n, read)
}

func scanTimer(scan func(...any) error) (Timer, error) {
	var m Timer
	var due int64
	err := scan(&m.Incident, &m.Kind, &m.Seq, &due)
	m.Due = fromMilli(due)
	return m, err
}

// DropTimer removes a timer that was worked, and not one that replaced it.
func (t *Tx) DropTimer(ctx context.Context, m Timer) error {
	_, err := t.exec(ctx, "DELETE FROM timer WHERE incident = ? AND kind = ? AND seq = ?", m.Incident, m.Kind, m.Seq)
	return err
}

// The kinds of outgoing rows. A thread's card goes first; replies keep their
// order; edits wait for what they edit and are merged while they wait.
const (
	KindCard        = "root"
	KindReply       = "reply"
	KindDetails     = "details"
	KindEdit        = "edit"
	KindEditDetails = "edit_details"
	KindRespond     = "respond"
	// KindDuplicateSearch looks for copies of a message that was sent a second time.
	KindDuplicateSearch = "twin"
)

// Out is one outgoing row.
type Out struct {
	// Seq names the row for ever; it goes into the message's metadata.
	Seq int64
	// Lane is what is sent one after the other. Lanes do not wait for each other.
	Lane   string
	Thread string
	Kind   string
	Body   []byte
	// Rank orders what waits in a lane: the smallest goes first.
	Rank int
	// Rev changes when a waiting edit is replaced.
	Rev     int64
	Created time.Time
	Due     time.Time
	// Wanted is when it was due at first, before anything was put off.
	Wanted  time.Time
	Attempt int
	// Intent is when the last attempt was about to be made.
	Intent time.Time
	// Maybe is true when that attempt may have reached Slack.
	Maybe bool
}

// Enqueue adds a row and returns its number.
func (t *Tx) Enqueue(ctx context.Context, o Out) (seq int64, err error) {
	err = t.row(ctx, "INSERT INTO outbox (lane, thread, kind, body, rank, created, due, wanted) VALUES (?, ?, ?, ?, ?, ?, ?, ?) RETURNING seq",
		o.Lane, o.Thread, o.Kind, o.Body, o.Rank, o.Created.UnixMilli(), o.Due.UnixMilli(), o.Due.UnixMilli()).Scan(&seq)
	return seq, err
}

// eligible are the rows that may go as soon as they are due. A thread's rows keep their order within a lane, but evidence
// that Slack hasn't taken holds up neither a mention nor an edit of the card.
const eligible = ` FROM outbox o LEFT JOIN thread t ON t.id = o.thread
WHERE (o.kind IN ('root', 'respond') OR t.root_ts <> '')
AND (o.kind <> 'edit_details' OR t.details_ts <> '')
AND (o.kind = 'root' OR NOT EXISTS
  (SELECT 1 FROM outbox p WHERE p.thread = o.thread AND p.lane = o.lane AND p.seq < o.seq
    AND NOT (p.kind IN ('details', 'edit_details') AND p.attempt > 0 AND p.kind <> o.kind)))`

// Lanes returns the lanes with a row that may go now, sorted. It first moves back the rows that a step of the clock has
// left in the future.
func (s *Store) Lanes(ctx context.Context, now time.Time) ([]string, error) {
	if s.isKnownEmpty(ctx, "outbox") {
		return nil, nil
	}
	if err := s.rewindOutbox(ctx, now); err != nil {
		return nil, err
	}

	return all(ctx, s, "reading the outbox", scanText, "SELECT DISTINCT o.lane"+eligible+" AND o.due <= ? ORDER BY o.lane", now.UnixMilli())
}

// NextDue returns when the next row may go; ok is false when none waits for
// time alone.
func (s *Store) NextDue(ctx context.Context, after time.Time) (time.Time, bool, error) {
	if s.isKnownEmpty(ctx, "outbox") {
		return time.Time{}, false, nil
	}

	var due *int64
	err := s.row(ctx, "SELECT min(o.due)"+eligible+" AND o.due > ?", after.UnixMilli()).Scan(&due)
	if err != nil || due == nil {
		return time.Time{}, false, typed("reading the outbox", err)
	}

	return fromMilli(*due), true, nil
}

// Next returns a lane's first row that may go now.
func (s *Store) Next(ctx context.Context, lane string, now time.Time) (Out, bool, error) {
	return first(ctx, s, "reading the outbox", scanOut, "SELECT "+outColumns+eligible+
		" AND o.lane = ? AND o.due <= ? ORDER BY o.kind <> 'root', o.rank, o.seq LIMIT 1", lane, now.UnixMilli())
}

const outColumns = "o.seq, o.lane, o.thread, o.kind, o.body, o.rank, o.rev, o.created, o.due, o.wanted, o.attempt, o.intent, o.maybe"

func scanOut(scan func(...any) error) (Out, error) {
	var o Out
	var created, due, wanted, intent int64
	err := scan(&o.Seq, &o.Lane, &o.Thread, &o.Kind, &o.Body, &o.Rank, &o.Rev, &created, &due, &wanted, &o.Attempt, &intent, &o.Maybe)
	o.Created, o.Due, o.Wanted, o.Intent = fromMilli(created), fromMilli(due), fromMilli(wanted), fromMilli(intent)
	return o, err
}

// Intend writes down that a row is about to be sent, and returns the row as it
// is to be sent; ok is false when it is no longer there.
func (t *Tx) Intend(ctx context.Context, seq int64, now time.Time) (Out, bool, error) {
	n, err := t.exec(ctx, "UPDATE outbox SET attempt = attempt + 1, intent = ?, maybe = 1 WHERE seq = ?", now.UnixMilli(), seq)
	if err != nil || n == 0 {
		return Out{}, false, err
	}
	o, err := scanOut(t.row(ctx, "SELECT "+outColumns+" FROM outbox o WHERE o.seq = ?", seq).Scan)
	return o, err == nil, err
}

// Sent removes a row that arrived. When an edit was replaced meanwhile it stays
// for another attempt.
func (t *Tx) Sent(ctx context.Context, o Out) error {
	n, err := t.exec(ctx, "DELETE FROM outbox WHERE seq = ? AND rev = ?", o.Seq, o.Rev)
	if err != nil || n > 0 {
		return err
	}
	return t.Later(ctx, o.Seq, o.Intent, false)
}

// Later puts a row off. maybe says that the last attempt may have arrived.
func (t *Tx) Later(ctx context.Context, seq int64, due time.Time, maybe bool) error {
	_, err := t.exec(ctx, "UPDATE outbox SET due = ?, maybe = ? WHERE seq = ?", due.UnixMilli(), toInt(maybe), seq)
	return err
}

// Rewrite replaces the body of a row.
func (t *Tx) Rewrite(ctx context.Context, seq int64, body []byte) error {
	_, err := t.exec(ctx, "UPDATE outbox SET body = ?, rev = rev + 1 WHERE seq = ?", body, seq)
	return err
}

// Drop removes a row that will never be sent.
func (t *Tx) Drop(ctx context.Context, seq int64) error {
	_, err := t.exec(ctx, "DELETE FROM outbox WHERE seq = ?", seq)
	return err
}

// OutboxState is the outbox in numbers.
type OutboxState struct {
	Rows   int64
	Oldest time.Time
}

// Outbox counts what should have been sent by now, also while it waits for another attempt.
func (s *Store) Outbox(ctx context.Context, now time.Time) (OutboxState, error) {
	var st OutboxState
	var oldest *int64
	err := s.row(ctx, "SELECT count(*), min(wanted) FROM outbox WHERE wanted <= ?", now.UnixMilli()).Scan(&st.Rows, &oldest)
	if oldest != nil {
		st.Oldest = fromMilli(*oldest)
	}
	return st, typed("reading the outbox", err)
}
