package history

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

// changeSpan is how far back "what changed?" looks unless it is told.
const changeSpan = 24 * time.Hour

// ChangeQuery asks what changed about a target between two moments, by default in the last 24 hours.
type ChangeQuery struct {
	Target   diagnose.Target
	From, To time.Time
	// Retention is how long the database keeps changes.
	Retention time.Duration
	// Live is the change log of a working server. Without it, changes of the last minute may be missing.
	Live *changelog.ChangeLog
}

// Changes searches the stored change log.
func Changes(ctx context.Context, s *store.Store, q ChangeQuery, now time.Time) (report diagnose.ChangeReport, err error) {
	if q.To.IsZero() {
		q.To = now
	}
	if q.From.IsZero() {
		q.From = q.To.Add(-changeSpan)
	}

	last := q.Live
	if last == nil || !last.IsOpen() {
		readings, err := s.ChangeLogReadings(ctx, q.Target.Cluster)
		if err != nil {
			return report, err
		}

		last = changelog.New()
		if err := last.Open(readings, nil, now); err != nil {
			return report, err
		}
	}

	search := last.NewSearch(changelog.SubjectOf(q.Target), q.From, q.To)
	err = s.WalkChangeLog(ctx, q.Target.Cluster, q.From, func(page []byte) error {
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

	kept, err := s.ChangeLogKeptSince(ctx)
	if oldest := now.Add(-q.Retention); oldest.After(kept) {
		kept = oldest
	}

	return search.Report(kept), err
}
