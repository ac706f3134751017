package past

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/journal"
)

// changeSpan is how far back "what changed?" looks unless it is told.
const changeSpan = 24 * time.Hour

// ChangeQuery asks what changed about a target between two moments, by default in the last 24 hours.
type ChangeQuery struct {
	Target   diagnose.Target
	From, To time.Time
	// Retention is how long the database keeps changes.
	Retention time.Duration
	// Live is the journal of a working server. Without it, changes of the last minute may be missing.
	Live *journal.Journal
}

// Changes searches the stored journal.
func Changes(ctx context.Context, s *store.Store, q ChangeQuery, now time.Time) (report diagnose.ChangeReport, err error) {
	if q.To.IsZero() {
		q.To = now
	}
	if q.From.IsZero() {
		q.From = q.To.Add(-changeSpan)
	}

	last := q.Live
	if last == nil || !last.IsOpen() {
		readings, err := s.JournalReadings(ctx, q.Target.Cluster)
		if err != nil {
			return report, err
		}

		last = journal.New()
		if err := last.Open(readings, nil, now); err != nil {
			return report, err
		}
	}

	search := last.NewSearch(journal.SubjectOf(q.Target), q.From, q.To)
	err = s.WalkJournal(ctx, q.Target.Cluster, q.From, func(page []byte) error {
		var some []diagnose.Change
		if err := json.Unmarshal(page, &some); err != nil {
			return fmt.Errorf("stored changes are damaged: %w", err)
		}

		search.Add(some)
		return nil
	})

	if err != nil {
		return report, err
	}

	kept, err := s.JournalKeptSince(ctx)
	if oldest := now.Add(-q.Retention); oldest.After(kept) {
		kept = oldest
	}

	return search.Report(kept), err
}
