package memory

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/metrics"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/collectorapi"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Episodes writes down what groups went through, and reads it back with what isn't written yet.
type Episodes struct {
	Deps
	notes episodeBuffer
}

// NewEpisodes returns one with nothing to write.
func NewEpisodes(deps Deps) *Episodes {
	return &Episodes{Deps: deps, notes: episodeBuffer{mu: make(storeLock, 1)}}
}

const (
	// ledgerEvery is how often what groups did is written down.
	ledgerEvery = time.Minute
	// ledgerRows bounds one transaction: alerts wait for it.
	ledgerRows = 100
	// ledgerWaits is how many episodes wait where they can't be written. Beyond it they stay
	// with the Collector, which sums them up.
	ledgerWaits = 10_000
)

// episodesRead bounds what is read of a whole cluster for a list of ten.
const episodesRead = 1000

// episodeBuffer holds what is not written yet.
type episodeBuffer struct {
	mu    storeLock
	fresh []ledger.Episode
}

// storeLock is a mutex that is held while the store may sleep for its file lock. Under synctest, time
// would stand still for that sleep while anybody waits for a [sync.Mutex]. Its capacity is 1.
type storeLock chan struct{}

func (l storeLock) Lock() { l <- struct{}{} }

func (l storeLock) Unlock() { <-l }

// Run writes down every minute what has unsettled the groups.
func (m *Episodes) Run(ctx context.Context) {
	if m.IsShared() {
		m.notes.forget(m.Collector) // the replica that worked until now has written it
	}

	habits := habitSync{Deps: m.Deps}
	habits.run(ctx)
	for {
		m.Loops.Sleep(ctx, ledgerEvery, nil)
		if ctx.Err() != nil {
			return
		}

		habits.run(ctx)
		if err := m.Flush(ctx); err != nil {
			m.StoreHealth.NoteFailedWrite(err)
			m.Log.Warn("what groups did was not written down, trying again in a minute", "reason", metrics.StoreReason(err), "error", err)
		}

		if m.Loops.Stopping(ctx) {
			return
		}
	}
}

func (n *episodeBuffer) forget(c collectorapi.Collector) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.fetch(c)
	n.fresh = nil
}

// fetch takes over what the Collector has; causes come behind what they explain. The
// buffer is locked.
func (n *episodeBuffer) fetch(c collectorapi.Collector) {
	if from, ok := c.(collectorapi.Remembering); ok && len(n.fresh) < ledgerWaits {
		n.fresh = append(from.Spells(), n.fresh...)
	}
}

// Flush writes all episodes that wait.
func (m *Episodes) Flush(ctx context.Context) error {
	for {
		if more, err := m.writeEpisodes(ctx); err != nil || !more {
			return err
		}
	}
}

// writeEpisodes writes as many as one transaction may hold.
func (m *Episodes) writeEpisodes(ctx context.Context) (more bool, err error) {
	m.notes.mu.Lock()
	defer m.notes.mu.Unlock()

	m.notes.fetch(m.Collector)
	some := m.notes.fresh[:min(ledgerRows, len(m.notes.fresh))]
	if len(some) == 0 {
		return false, nil
	}

	err = m.Store.Update(ctx, "writing down what groups did", func(tx *store.Tx) error {
		for _, x := range some {
			if err := writeEpisode(ctx, tx, x); err != nil {
				return err
			}
		}

		return nil
	})

	if err == nil {
		m.notes.fresh = slices.Clone(m.notes.fresh[len(some):])
	}

	return len(m.notes.fresh) > 0, err
}

// writeEpisode continues a group's last episode, or begins another.
func writeEpisode(ctx context.Context, tx *store.Tx, x ledger.Episode) error {
	row, ok, err := tx.EpisodeBefore(ctx, x.Cluster, x.Group, x.To.Add(ledger.Pause))
	if err != nil {
		return err
	}

	var known []ledger.Episode
	if ok {
		before, err := past.Unpack(row)
		if err != nil {
			return err
		}
		known = []ledger.Episode{before}
	}

	known = ledger.Add(known, x)
	if len(known) == 0 {
		return nil
	}

	last := known[len(known)-1]
	if ok && last.From.Before(row.From) {
		if err := tx.DropEpisodes(ctx, row.Cluster, row.Group, row.From, row.From); err != nil {
			return err
		}
	}

	return saveEpisode(ctx, tx, last)
}

func saveEpisode(ctx context.Context, tx *store.Tx, x ledger.Episode) error {
	row, err := past.Pack(x)
	if err != nil {
		return err
	}
	return tx.SaveEpisode(ctx, row)
}

// Condense joins episodes of groups that never settle.
func (m *Episodes) Condense(ctx context.Context) error {
	groups, err := m.Store.Restless(ctx, ledger.MostOfGroup)
	if err != nil {
		return err
	}

	for _, g := range groups {
		if err := m.condenseGroup(ctx, store.EpisodeQuery{Cluster: g[0], Group: g[1]}); err != nil {
			return err
		}
	}

	return nil
}

func (m *Episodes) condenseGroup(ctx context.Context, group store.EpisodeQuery) error {
	m.notes.mu.Lock() // nobody else writes episodes meanwhile
	defer m.notes.mu.Unlock()

	episodes, err := past.Episodes(ctx, m.Store, group)
	if err != nil || len(episodes) == 0 {
		return err
	}

	slices.Reverse(episodes) // the oldest first

	// A few less than allowed, so that this isn't done for each new one.
	fewer := ledger.Condense(episodes, ledger.MostOfGroup*9/10)
	return m.Store.Update(ctx, "joining what a group did", func(tx *store.Tx) error {
		if err := tx.DropEpisodes(ctx, group.Cluster, group.Group, episodes[0].From, episodes[len(episodes)-1].From); err != nil {
			return err
		}

		for _, x := range fewer {
			if err := saveEpisode(ctx, tx, x); err != nil {
				return err
			}
		}

		return nil
	})
}

// NoteCause writes down that a look has named the cause of what a group did.
func (m *Episodes) NoteCause(d diagnose.Diagnosis) {
	f := d.Primary()
	group, ok := subjects.GroupName(f.Subject)
	if !ok || !f.Class.Decides() {
		return
	}

	at := f.At
	if at.IsZero() {
		at = m.Now()
	}

	m.notes.mu.Lock()
	defer m.notes.mu.Unlock()

	m.notes.fresh = append(m.notes.fresh, ledger.Episode{
		Cluster: d.Target.Cluster, Group: group, From: at, To: at, Events: ledger.Events{Class: f.Class},
	})
}

// ListOfGroup is what a group did since a moment, the newest first, with what isn't written yet.
func (m *Episodes) ListOfGroup(ctx context.Context, cluster, group string, since time.Time) ([]ledger.Episode, error) {
	m.notes.mu.Lock()
	defer m.notes.mu.Unlock()

	m.notes.fetch(m.Collector)
	out, err := past.Episodes(ctx, m.Store, store.EpisodeQuery{Cluster: cluster, Group: group, Since: since})
	if err != nil {
		return nil, err
	}

	slices.Reverse(out)
	for _, x := range m.notes.fresh {
		if x.Cluster == cluster && x.Group == group {
			out = ledger.Add(out, x)
		}
	}

	slices.Reverse(out)
	return out, nil
}

// ListOfTarget is what groups did since a moment, the newest first: one, those that a broker
// coordinates, those that stood still on a topic, or all.
func (m *Episodes) ListOfTarget(ctx context.Context, cluster string, t diagnose.Target, since time.Time) ([]ledger.Episode, error) {
	if t.Group != "" {
		return m.ListOfGroup(ctx, cluster, t.Group, since)
	}
	return past.Episodes(ctx, m.Store, store.EpisodeQuery{Cluster: cluster, Topic: t.Topic, Broker: t.Broker, Since: since, Most: episodesRead})
}
