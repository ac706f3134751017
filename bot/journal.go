package bot

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
)

// journalKeeper is what a Collector may also be: it has a journal of changes for each cluster, which the server stores.
type journalKeeper interface {
	Journals() map[string]*journal.Journal
}

const (
	// journalEvery is how often changes are saved. What a crash loses is found again, with a wider span.
	journalEvery = time.Minute
	// journalIdle is how often readings without a change are saved. They date the next change after a crash.
	journalIdle = 5 * time.Minute
)

func (s *Server) listJournals() map[string]*journal.Journal {
	if keeper, ok := s.deps.Collector.(journalKeeper); ok {
		return keeper.Journals()
	}
	return nil
}

// keepJournals holds the journals open while this replica works. Each goes on from what is stored, whoever stored it.
func (s *Server) keepJournals(ctx context.Context) {
	journals, saved := s.listJournals(), map[string]time.Time{}
	for _, j := range journals {
		defer j.Close()
	}
	for ctx.Err() == nil {
		isLast := s.stopping(ctx)
		for cluster, j := range journals {
			var err error
			switch now := s.deps.Now(); {
			case !j.IsOpen():
				saved[cluster], err = time.Time{}, s.openJournal(ctx, cluster, j)
			case isLast || j.HasUnsaved() || now.Sub(saved[cluster]) >= journalIdle:
				saved[cluster], err = now, s.saveJournal(ctx, cluster, j)
			}
			if err != nil && ctx.Err() == nil {
				s.noteFailedWrite(err)
				s.deps.Log.Warn("the change log was not synced with the database, trying again", "cluster", cluster, "reason", storeReason(err), "error", err)
			}
		}
		if isLast {
			return
		}
		s.sleep(ctx, journalEvery, nil)
	}
}

func (s *Server) openJournal(ctx context.Context, cluster string, j *journal.Journal) error {
	now := s.deps.Now()
	readings, pages, err := s.store.Journal(ctx, cluster, now.Add(-journal.Memory))
	if err != nil {
		return err
	}
	var changes []diagnose.Change
	for _, page := range pages {
		var some []diagnose.Change
		if err := json.Unmarshal(page, &some); err != nil {
			s.deps.Log.Warn("stored changes are damaged; the change log starts over", "cluster", cluster, "error", err)
			readings = nil // with them it would claim to have compared that time
		}
		changes = append(changes, some...)
	}
	if err := j.Open(readings, changes, now); err != nil {
		s.deps.Log.Warn("the stored readings are damaged; the change log starts over", "cluster", cluster, "error", err)
	}
	return nil
}

func (s *Server) saveJournal(ctx context.Context, cluster string, j *journal.Journal) error {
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
	if err := s.store.SaveJournal(ctx, cluster, s.deps.Now(), c.Readings, page); err != nil {
		return err
	}
	j.MarkSaved(c)
	return nil
}

// recallChanges brings the changes of an incident's diagnosis up to date. It is nil if that has none.
func (s *Server) recallChanges(st incident.State, now time.Time) *diagnose.ChangeReport {
	j := s.listJournals()[s.refIn(st, "").Cluster]
	if j == nil || st.Diagnosis == nil || st.Diagnosis.Changes == nil {
		return nil
	}
	return j.Update(*st.Diagnosis.Changes, st.Diagnosis.Primary(), st.Since, now)
}
