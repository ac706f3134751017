package memory

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/metrics"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/collectorapi"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
)

// Journals stores the collector's journals of changes, and searches them.
type Journals struct {
	Deps
}

const (
	// JournalEvery is how often changes are saved. What a crash loses is found again, with a wider span.
	JournalEvery = time.Minute
	// journalIdle is how often readings without a change are saved. They date the next change after a crash.
	journalIdle = 5 * time.Minute
)

func (m *Journals) listJournals() map[string]*journal.Journal {
	if keeper, ok := m.Collector.(collectorapi.JournalKeeper); ok {
		return keeper.Journals()
	}
	return nil
}

// Run holds the journals open while this replica works. Each goes on from what is stored, whoever stored it.
func (m *Journals) Run(ctx context.Context) {
	journals := m.listJournals()
	saved := map[string]time.Time{}
	for _, j := range journals {
		defer j.Close()
	}

	for ctx.Err() == nil {
		isLast := m.Loops.Stopping(ctx)
		for cluster, j := range journals {
			var err error
			switch now := m.Now(); {
			case !j.IsOpen():
				saved[cluster], err = time.Time{}, m.openJournal(ctx, cluster, j)
			case isLast || j.HasUnsaved() || now.Sub(saved[cluster]) >= journalIdle:
				saved[cluster], err = now, m.saveJournal(ctx, cluster, j)
			}

			if err != nil && ctx.Err() == nil {
				m.StoreHealth.NoteFailedWrite(err)
				m.Log.Warn("the change log was not synced with the database, trying again", "cluster", cluster, "reason", metrics.StoreReason(err), "error", err)
			}
		}

		if isLast {
			return
		}

		m.Loops.Sleep(ctx, JournalEvery, nil)
	}
}

func (m *Journals) openJournal(ctx context.Context, cluster string, j *journal.Journal) error {
	now := m.Now()
	readings, pages, err := m.Store.Journal(ctx, cluster, now.Add(-journal.Memory))
	if err != nil {
		return err
	}

	var changes []diagnose.Change
	for _, page := range pages {
		var some []diagnose.Change
		if err := json.Unmarshal(page, &some); err != nil {
			m.Log.Warn("stored changes are damaged; the change log starts over", "cluster", cluster, "error", err)
			readings = nil // with them it would claim to have compared that time
		}

		changes = append(changes, some...)
	}

	if err := j.Open(readings, changes, now); err != nil {
		m.Log.Warn("the stored readings are damaged; the change log starts over", "cluster", cluster, "error", err)
	}

	return nil
}

func (m *Journals) saveJournal(ctx context.Context, cluster string, j *journal.Journal) error {
	c, err := j.Checkpoint()
	if err != nil {
		return err
	}

	var page []byte
	if len(c.Changes) > 0 {
		if page, err = json.Marshal(c.Changes); err != nil {
			return fmt.Errorf("encoding changes: %w", err)
		}
	}

	if err := m.Store.SaveJournal(ctx, cluster, m.Now(), c.Readings, page); err != nil {
		return err
	}

	j.MarkSaved(c)
	return nil
}

// RecallChanges brings the changes of an incident's diagnosis up to date. It is nil if that has none.
func (m *Journals) RecallChanges(st incident.State, now time.Time) *diagnose.ChangeReport {
	j := m.listJournals()[m.Config().RefIn(st, "").Cluster]
	if j == nil || st.Diagnosis == nil || st.Diagnosis.Changes == nil {
		return nil
	}
	return j.Update(*st.Diagnosis.Changes, st.Diagnosis.Primary(), st.Since, now)
}

// Search answers "what changed?" about a target. Zero moments mean the last day.
func (m *Journals) Search(ctx context.Context, t diagnose.Target, from, to time.Time) (diagnose.ChangeReport, error) {
	q := past.ChangeQuery{Target: t, From: from, To: to, Retention: m.Config().Retention, Live: m.listJournals()[t.Cluster]}
	return past.Changes(ctx, m.Store, q, m.Now())
}
