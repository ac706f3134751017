package bot

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// Two replicas may share a PostgreSQL database. Both take in what Alertmanager and Slack
// send; the one that leads works, looks and posts. With an SQLite file there is one, which
// always leads.

const (
	// standbyPause is how often a replica that stands by asks whether it has to take over.
	standbyPause = time.Second
	// hearEvery is how often a replica asks whether it reaches Slack, and leaseCheckTimeout how long
	// it may get no answer before it gives way to one that does.
	hearEvery         = 3 * time.Second
	leaseCheckTimeout = 9 * time.Second
)

// shared reports whether there may be another replica.
func (s *Server) shared() bool { return store.IsPostgres(s.cfg().Store) }

// hear asks Slack again and again whether it can be reached from here.
func (s *Server) hear(ctx context.Context) {
	who, can := s.deps.Poster.(Identified)
	for can && s.shared() && !s.stopping(ctx) {
		call, cancel := context.WithTimeout(ctx, leaseCheckTimeout)
		if _, err := who.Check(call); err == nil {
			now := time.Now()
			s.heard.Store(&now)
		}
		cancel()
		s.sleep(ctx, hearEvery, nil)
	}
}

// hearsSlack reports whether this replica could post.
func (s *Server) hearsSlack() bool {
	_, asks := s.deps.Poster.(Identified)
	at := s.heard.Load()
	return !asks || at != nil && time.Since(*at) < leaseCheckTimeout
}

// lead works for as long as this replica leads, and stands by while another does.
func (s *Server) lead(ctx context.Context) {
	quiet := false // what lasts is said once
	for !s.stopping(ctx) {
		s.alive.Store(time.Now().UnixMilli())
		leading, ok, err := s.store.Lead(ctx)
		switch {
		case ok:
			s.leadOnce(leading)
			quiet = false
			if s.stopping(ctx) {
				return
			}
			if err := s.store.Resign(ctx); err != nil {
				s.metrics.storeError(err)
			}
			if !s.hearsSlack() {
				s.sleep(ctx, 5*standbyPause, nil) // the other one goes first
			}
			continue
		case err != nil:
			s.metrics.storeError(err)
			if !quiet && !s.stopping(ctx) {
				s.deps.Log.Error("it can't be seen who works, trying again", "reason", storeReason(err), "error", err)
			}
		case !quiet:
			s.deps.Log.Info("standing by: another replica works")
		}
		quiet = true
		if err == nil && s.hearsSlack() {
			if err := s.store.Offer(ctx); err != nil {
				s.metrics.storeError(err)
			}
		}
		s.sleep(ctx, standbyPause, nil)
	}
}

// leadOnce runs what only one replica may do, until ctx ends, the server stops, or another
// replica can do it better.
func (s *Server) leadOnce(ctx context.Context) {
	ctx, leave := context.WithCancel(ctx)
	defer leave()
	var loops sync.WaitGroup
	if s.shared() {
		s.deps.Log.Info("this replica works")
		defer s.deps.Log.Info("this replica doesn't work any more")
		// Another one may have worked since, and changed what we remember.
		s.dirty, s.applied = true, nil
		s.pages.clear()
		s.shown.forget()
		clear(s.silencedTroubles)
		s.applyLessons(ctx)
		loops.Go(func() { s.giveWay(ctx, leave) })
	}
	if !s.cfg().WithoutSlack {
		loops.Go(func() { s.send(ctx) })
		loops.Go(func() { s.watchRoots(ctx) })
	}
	for i, pager := range s.deps.Pagers {
		loops.Go(func() { s.postPages(ctx, pager, s.pages.changed[i]) })
	}
	for _, do := range []func(context.Context){s.work, s.runDiagnoses, s.tidy, s.remember, s.keepJournals, s.relayReports, s.watchRetired} {
		loops.Go(func() { do(ctx) })
	}
	loops.Wait()
	s.metrics.open.Reset()
}

// giveWay ends the work of a replica that can't reach Slack while another one can.
func (s *Server) giveWay(ctx context.Context, leave func()) {
	for !s.stopping(ctx) {
		s.sleep(ctx, standbyPause, nil)
		if s.hearsSlack() {
			continue
		}
		if better, err := s.store.Offered(ctx); err == nil && better {
			s.deps.Log.Warn("Slack can't be reached from here: another replica takes over")
			leave()
		}
	}
}

// overtaken is a message that was under way while another replica took over.
type overtaken struct {
	Thread string          `json:"thread"`
	Search duplicateSearch `json:"twin"`
}

// tellOvertaken says that a message may reach Slack although another replica works: that
// one may send it too, and an edit may bring back what was there before.
func (s *Server) tellOvertaken(o store.Out, th store.Thread, err error) {
	var retry *slack.RetryError
	if !s.shared() || errors.Is(err, slack.ErrLate) || errors.As(err, &retry) && !retry.Ambiguous {
		return // nobody took over, or it was not sent
	}
	s.deps.Log.Warn("a message was under way while another replica took over", "incident_id", o.Thread, "seq", o.Seq, "kind", o.Kind)
	for !s.stopping(s.ops) {
		ctx, cancel := context.WithTimeout(s.ops, 10*time.Second)
		err := s.append(ctx, itemOvertaken, overtaken{o.Thread, newDuplicateSearch(o, th)})
		cancel()
		if err == nil {
			return
		}
		s.sleep(s.ops, time.Second, nil)
	}
}

func (b *batch) overtaken(o overtaken) {
	now := b.now
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error {
		return scheduleDuplicateSearch(ctx, tx, o.Thread, o.Search, now)
	})
}

// refresh writes an incident's messages again, as they should be.
func (b *batch) refresh(ctx context.Context, r repostEvent) {
	st, ok := b.incident(r.Incident)
	if !ok { // it is closed
		st, ok = b.kept(ctx, r.Incident)
	}
	if !ok {
		return
	}
	b.s.shown.forget()
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error {
		th, ok, err := tx.Thread(ctx, st.ID)
		if err != nil || !ok || th.RootTS == "" {
			return err
		}
		root, err := encode(b.s.renderCard(st))
		if err != nil {
			return err
		}
		if err := b.merge(ctx, tx, th, store.KindEdit, root, rankLast); err != nil || th.DetailsTS == "" {
			return err
		}
		details, err := encode(outgoing{Message: b.s.detailsMessage(st)})
		if err != nil {
			return err
		}
		return b.merge(ctx, tx, th, store.KindEditDetails, details, rankLast)
	})
}
