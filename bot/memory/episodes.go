package memory

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Episodes writes down what groups went through, and reads it back with what isn't written yet.
type Episodes struct {
	Deps
	buffer episodeBuffer
}

// NewEpisodes returns an Episodes with nothing to write yet.
func NewEpisodes(deps Deps) *Episodes {
	return &Episodes{Deps: deps, buffer: episodeBuffer{mu: make(storeLock, 1)}}
}

const (
	// flushEvery is how often episodes and schedules are written down.
	flushEvery = time.Minute
	// rowsPerTransaction bounds one transaction, because alerts wait for it.
	rowsPerTransaction = 100
	// maxUnwritten is how many episodes are buffered while they can't be written. Further ones stay with the
	// Collector, which sums them up.
	maxUnwritten = 10_000
)

// episodeBuffer holds what is not written yet.
type episodeBuffer struct {
	mu        storeLock
	unwritten []ledger.Episode
}

// storeLock is a mutex that is held while the store may sleep for its file lock. Under synctest, time
// would stand still for that sleep while anybody waits for a [sync.Mutex]. Its capacity is 1.
type storeLock chan struct{}

func (l storeLock) Lock() { l <- struct{}{} }

func (l storeLock) Unlock() { <-l }

// Run writes down the groups' episodes and schedules every minute.
func (m *Episodes) Run(ctx context.Context) {
	if m.IsShared() {
		m.buffer.discard(m.Collector) // the replica that worked until now has written them
	}

	schedules := scheduleSync{Deps: m.Deps}
	schedules.run(ctx)
	for {
		m.Loops.Sleep(ctx, flushEvery, nil)
		if ctx.Err() != nil {
			return
		}

		schedules.run(ctx)
		if err := m.Flush(ctx); err != nil {
			m.StoreHealth.NoteFailedWrite(err)
			m.Log.Warn("what groups did was not written down, trying again in a minute",
				"reason", env.StoreReason(err), "error", err)
		}

		if m.Loops.Stopping(ctx) {
			return
		}
	}
}

// discard drops all episodes that wait, here and in the Collector.
func (b *episodeBuffer) discard(collector env.Collector) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.takeFrom(collector)
	b.unwritten = nil
}

// takeFrom moves the Collector's episodes to the front of the buffer, so that a noted cause comes after the episode
// that it explains. The caller holds the lock.
func (b *episodeBuffer) takeFrom(collector env.Collector) {
	source, ok := collector.(env.Remembering)
	if ok && len(b.unwritten) < maxUnwritten {
		b.unwritten = append(source.TakeEpisodes(), b.unwritten...)
	}
}

// Flush writes all episodes that wait.
func (m *Episodes) Flush(ctx context.Context) error {
	for {
		more, err := m.writeEpisodes(ctx)
		if err != nil || !more {
			return err
		}
	}
}

// writeEpisodes writes as many episodes as one transaction may hold, and reports whether more wait.
func (m *Episodes) writeEpisodes(ctx context.Context) (more bool, err error) {
	m.buffer.mu.Lock()
	defer m.buffer.mu.Unlock()

	m.buffer.takeFrom(m.Collector)
	batch := m.buffer.unwritten[:min(rowsPerTransaction, len(m.buffer.unwritten))]
	if len(batch) == 0 {
		return false, nil
	}

	err = m.Store.Update(ctx, "writing down what groups did", func(tx *store.Tx) error {
		for _, episode := range batch {
			if err := writeEpisode(ctx, tx, episode); err != nil {
				return err
			}
		}

		return nil
	})

	if err == nil {
		m.buffer.unwritten = slices.Clone(m.buffer.unwritten[len(batch):])
	}

	return len(m.buffer.unwritten) > 0, err
}

// writeEpisode continues a group's last episode, or begins another.
func writeEpisode(ctx context.Context, tx *store.Tx, episode ledger.Episode) error {
	stored, isStored, err := tx.EpisodeBefore(ctx, episode.Cluster, episode.Group, episode.To.Add(ledger.Pause))
	if err != nil {
		return err
	}

	var episodes []ledger.Episode
	if isStored {
		previous, err := history.Unpack(stored)
		if err != nil {
			return err
		}
		episodes = []ledger.Episode{previous}
	}

	episodes = ledger.Add(episodes, episode)
	if len(episodes) == 0 {
		return nil
	}

	// A row is known by its beginning, so one whose episode now begins earlier has to go.
	last := episodes[len(episodes)-1]
	if isStored && last.From.Before(stored.From) {
		if err := tx.DropEpisodes(ctx, stored.Cluster, stored.Group, stored.From, stored.From); err != nil {
			return err
		}
	}

	return saveEpisode(ctx, tx, last)
}

func saveEpisode(ctx context.Context, tx *store.Tx, episode ledger.Episode) error {
	row, err := history.Pack(episode)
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

	for _, group := range groups {
		query := store.EpisodeQuery{Cluster: group[0], Group: group[1]}
		if err := m.condenseGroup(ctx, query); err != nil {
			return err
		}
	}

	return nil
}

func (m *Episodes) condenseGroup(ctx context.Context, group store.EpisodeQuery) error {
	m.buffer.mu.Lock() // nobody else writes episodes meanwhile
	defer m.buffer.mu.Unlock()

	episodes, err := history.Episodes(ctx, m.Store, group)
	if err != nil || len(episodes) == 0 {
		return err
	}

	slices.Reverse(episodes) // the oldest first

	// Leave a few less than allowed, so that this isn't done again for each new episode.
	condensed := ledger.Condense(episodes, ledger.MostOfGroup*9/10)
	oldest := episodes[0]
	newest := episodes[len(episodes)-1]

	return m.Store.Update(ctx, "joining what a group did", func(tx *store.Tx) error {
		if err := tx.DropEpisodes(ctx, group.Cluster, group.Group, oldest.From, newest.From); err != nil {
			return err
		}

		for _, episode := range condensed {
			if err := saveEpisode(ctx, tx, episode); err != nil {
				return err
			}
		}

		return nil
	})
}

// NoteCause notes the cause that a check has named for what a group did, and the departures that it has judged.
func (m *Episodes) NoteCause(diagnosis diagnose.Diagnosis) {
	m.buffer.mu.Lock()
	defer m.buffer.mu.Unlock()

	note := func(group string, at time.Time, events ledger.Events) {
		episode := ledger.Episode{Cluster: diagnosis.Target.Cluster, Group: group, From: at, To: at, Events: events}
		m.buffer.unwritten = append(m.buffer.unwritten, episode)
	}

	finding := diagnosis.Primary()
	group, isOfGroup := diagnose.ParseGroupSubject(finding.Subject)
	if isOfGroup && finding.Class.Decides() && !eviction.HasRecovered(finding) {
		note(group, cmp.Or(finding.At, finding.Dropout().At, m.Now()), ledger.Events{Class: finding.Class})
	}

	if departures := diagnosis.Departures; len(departures) > 0 {
		note(diagnosis.Target.Group, departures[len(departures)-1].Last, ledger.Events{Judged: departures})
	}
}

// ListOfGroup is what a group did since a moment, the newest first, with what isn't written yet.
func (m *Episodes) ListOfGroup(ctx context.Context, cluster, group string, since time.Time) ([]ledger.Episode, error) {
	m.buffer.mu.Lock()
	defer m.buffer.mu.Unlock()

	m.buffer.takeFrom(m.Collector)
	episodes, err := history.Episodes(ctx, m.Store, store.EpisodeQuery{Cluster: cluster, Group: group, Since: since})
	if err != nil {
		return nil, err
	}

	slices.Reverse(episodes)
	for _, episode := range m.buffer.unwritten {
		if episode.Cluster == cluster && episode.Group == group {
			episodes = ledger.Add(episodes, episode)
		}
	}

	slices.Reverse(episodes)
	return episodes, nil
}

// ListLosses returns a group's departures that checks have judged lately, the oldest first.
func (m *Episodes) ListLosses(ctx context.Context, cluster, group string) ([]diagnose.EarlierLoss, error) {
	episodes, err := m.ListOfGroup(ctx, cluster, group, m.Now().Add(-history.Lately))
	slices.Reverse(episodes)

	return ledger.ListJudged(episodes), err
}

// ListOfTarget returns what groups did between two moments, the newest first. By the target, these are one group, the
// groups that a broker coordinates, those that stood still on a topic, or all. hasOlder says that the list is cut.
func (m *Episodes) ListOfTarget(
	ctx context.Context, target diagnose.Target, since, until time.Time,
) (_ []ledger.Episode, hasOlder bool, _ error) {
	if target.Group != "" {
		episodes, err := m.ListOfGroup(ctx, target.Cluster, target.Group, since)
		beganLater := func(episode ledger.Episode) bool { return !until.IsZero() && episode.From.After(until) }

		return slices.DeleteFunc(episodes, beganLater), false, err
	}

	return history.NewestEpisodes(ctx, m.Store, store.EpisodeQuery{
		Cluster: target.Cluster,
		Topic:   target.Topic,
		Broker:  target.Broker,
		Since:   since,
		Until:   until,
	})
}
