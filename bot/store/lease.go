package store

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"time"
)

// Several processes may have one PostgreSQL database open. All of them put into the inbox;
// only the one that holds the lease works. The database's clock says how long it holds, and
// every other transaction ends with the question whether it still does: a process that was
// paused, and wakes up after another has taken over, changes nothing.
//
// A file has one process, which always leads.
//
// Releases before schema 12 use the rows "worker" and "relief" instead: see upgrade.go.

const (
	// leaseFor is how long a process leads that is not heard of any more.
	leaseFor = 6 * time.Second
	// leaseRenewed is how often the lease is prolonged.
	leaseRenewed = 1500 * time.Millisecond
)

// term is the time in which this process leads.
type term struct {
	// holder is new for each term.
	holder string
	// until is by this process's own clock, which only measures the time since the lease
	// was asked for.
	until time.Time
	end   context.CancelFunc
}

// Lead takes the lease, unless another process holds it. The context that it returns ends
// when the lease is lost, or ctx ends. The first process to lead after an earlier release
// upgrades the database.
func (s *Store) Lead(ctx context.Context) (leading context.Context, ok bool, err error) {
	if !s.postgres {
		return ctx, true, nil
	}

	if isUpgraded, err := s.upgrade(ctx); !isUpgraded {
		return nil, false, err
	}

	asked, holder := time.Now(), rand.Text()
	ok, err = s.lease(ctx, `INSERT INTO lease (name, holder, expires) VALUES ('leader', $1, `+inFuture+`)
ON CONFLICT (name) DO UPDATE SET holder = excluded.holder, expires = excluded.expires WHERE lease.expires <= `+databaseNow, holder)
	if err != nil || !ok {
		return nil, false, err
	}

	s.timerClock.forget()

	leading, end := context.WithCancel(ctx)
	s.term.Store(&term{holder: holder, until: asked.Add(leaseFor), end: end})
	go s.keepLease(leading)

	return leading, true, nil
}

// Leads reports whether this process holds the lease at this very moment.
func (s *Store) Leads() bool {
	t := s.term.Load()
	return !s.postgres || (t != nil && time.Now().Before(t.until))
}

// Resign gives the lease up, so that another process needn't wait for its end. Whatever
// works in this term must have ended.
func (s *Store) Resign(ctx context.Context) error {
	t := s.term.Swap(nil)
	if t == nil {
		return nil
	}
	t.end()
	_, err := s.lease(ctx, "UPDATE lease SET expires = 0 WHERE name = 'leader' AND holder = $1", t.holder)
	return err
}

// relief is how long an offer to take over holds.
const relief = 3 * time.Second

// Offer says that this process could take over.
func (s *Store) Offer(ctx context.Context) error {
	if !s.postgres {
		return nil
	}

	row := "successor"
	if s.mayBeOld.Load() { // an earlier release leads
		row = "relief"
	}

	const offer = `INSERT INTO lease (name, holder, expires) VALUES ('%s', $1, %s + %d)
ON CONFLICT (name) DO UPDATE SET holder = excluded.holder, expires = excluded.expires`
	_, err := s.lease(ctx, fmt.Sprintf(offer, row, databaseNow, relief.Milliseconds()), s.name)
	return err
}

// Offered reports whether another process could take over now.
func (s *Store) Offered(ctx context.Context) (bool, error) {
	if !s.postgres {
		return false, nil
	}
	return s.lease(ctx, "UPDATE lease SET expires = expires WHERE name = 'successor' AND holder <> $1 AND expires > "+databaseNow, s.name)
}

// keepLease prolongs the lease until it is lost.
func (s *Store) keepLease(ctx context.Context) {
	for {
		t := s.term.Load()
		if t == nil || ctx.Err() != nil {
			return
		}

		select {
		case <-ctx.Done():
			return
		case <-time.After(min(leaseRenewed, time.Until(t.until))):
		}

		if !s.Leads() {
			t.end()
			return
		}

		asked := time.Now()
		call, cancel := context.WithDeadline(ctx, t.until)
		ok, err := s.lease(call, "UPDATE lease SET expires = "+inFuture+" WHERE name = 'leader' AND holder = $1", t.holder)
		cancel()

		switch {
		case err != nil:
			s.log.Warn("the lease was not prolonged, trying again", "seconds_left", time.Until(t.until).Seconds(), "error", err)
		case !ok:
			t.end()
			return
		default:
			s.term.CompareAndSwap(t, &term{holder: t.holder, until: asked.Add(leaseFor), end: t.end})
		}
	}
}

// Times by the database's clock, in milliseconds.
const databaseNow = "CAST(extract(epoch FROM clock_timestamp()) * 1000 AS BIGINT)"

var inFuture = fmt.Sprintf("%s + %d", databaseNow, leaseFor.Milliseconds())

// lease runs a statement on the lease's row, reports whether it changed it, and compares
// the clocks.
func (s *Store) lease(ctx context.Context, statement, holder string) (changed bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, leaseFor/2)
	defer cancel()

	var there int64
	asked := time.Now()
	err = s.lock.QueryRowContext(ctx, "WITH done AS ("+statement+" RETURNING 1) SELECT (SELECT count(*) > 0 FROM done), "+databaseNow, holder).Scan(&changed, &there)
	if err != nil {
		return false, typed("asking for the lease", err)
	}

	s.databaseMS.Store(there)
	s.setClock(time.UnixMilli(there).Sub(asked.Add(time.Since(asked) / 2)))
	return changed, nil
}

// tolerated is how far clocks may be apart: the question takes time, too.
const tolerated = 2 * time.Second

func (s *Store) setClock(ahead time.Duration) {
	if ahead = ahead.Round(time.Second); ahead.Abs() < tolerated {
		ahead = 0
	}
	if s.ahead.Swap(int64(ahead)) != int64(ahead) && ahead != 0 {
		s.log.Warn("this machine's clock differs from the database's, which counts", "seconds", ahead.Seconds())
	}
}

// Time is a time of this machine's clock as the other processes would see it.
func (s *Store) Time(local time.Time) time.Time { return local.Add(time.Duration(s.ahead.Load())) }

// fence fails when this process doesn't lead any more. Until the transaction ends nobody
// else can take over.
func (s *Store) fence(ctx context.Context, tx *sql.Tx) error {
	if !s.postgres {
		return nil
	}

	t := s.term.Load()
	if t == nil {
		return ErrStandby
	}

	var one int
	err := tx.QueryRowContext(ctx, "SELECT 1 FROM lease WHERE name = 'leader' AND holder = $1 FOR SHARE", t.holder).Scan(&one)
	if errors.Is(err, sql.ErrNoRows) {
		t.end()
		return ErrStandby
	}

	return err
}

// watchInbox notices what other processes put into the inbox, and took out of it.
func (s *Store) watchInbox() {
	tick := time.NewTicker(500 * time.Millisecond)
	defer tick.Stop()

	for {
		select {
		case <-s.stop:
			return
		case <-tick.C:
		}

		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		before := s.waiting.Load()
		n := int64(0)
		err := s.read.QueryRowContext(ctx, "SELECT count(*) FROM inbox").Scan(&n)
		cancel()

		// Where this process has changed the inbox meanwhile, the next check counts.
		if err == nil && s.waiting.CompareAndSwap(before, n) && n > 0 {
			s.signal()
		}
	}
}
