package memory

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

// ChangeLogs stores the collector's change logs, and searches them.
type ChangeLogs struct {
	Deps
}

const (
	// ChangeLogEvery is how often changes are saved. What a crash loses is found again, with a wider span.
	ChangeLogEvery = time.Minute
	// changeLogIdle is how often readings without a change are saved. They date the next change after a crash.
	changeLogIdle = 5 * time.Minute
)

func (m *ChangeLogs) listChangeLogs() map[string]*changelog.ChangeLog {
	if keeper, ok := m.Collector.(env.ChangeLogKeeper); ok {
		return keeper.ChangeLogs()
	}
	return nil
}

// Run holds the change logs open while this replica leads. Each goes on from what is stored, whoever stored it.
func (m *ChangeLogs) Run(ctx context.Context) {
	changeLogs := m.listChangeLogs()
	for _, changeLog := range changeLogs {
		defer changeLog.Close()
	}

	savedAt := map[string]time.Time{}
	for ctx.Err() == nil {
		isLastRound := m.Loops.Stopping(ctx)

		for cluster, changeLog := range changeLogs {
			now := m.Now()

			var err error
			switch {
			case !changeLog.IsOpen():
				err = m.openChangeLog(ctx, cluster, changeLog)
				savedAt[cluster] = time.Time{}
			case isLastRound || changeLog.HasUnsaved() || now.Sub(savedAt[cluster]) >= changeLogIdle:
				err = m.saveChangeLog(ctx, cluster, changeLog)
				savedAt[cluster] = now
			}

			if err != nil && ctx.Err() == nil {
				m.StoreHealth.NoteFailedWrite(err)
				m.Log.Warn("the change log was not synced with the database, trying again",
					"cluster", cluster, "reason", env.StoreReason(err), "error", err)
			}
		}

		if isLastRound {
			return
		}

		m.Loops.Sleep(ctx, ChangeLogEvery, nil)
	}
}

func (m *ChangeLogs) openChangeLog(ctx context.Context, cluster string, changeLog *changelog.ChangeLog) error {
	now := m.Now()
	readings, pages, err := m.Store.ChangeLog(ctx, cluster, now.Add(-changelog.Memory))
	if err != nil {
		return err
	}

	var changes []diagnose.Change
	for _, page := range pages {
		var pageChanges []diagnose.Change
		if err := json.Unmarshal(page, &pageChanges); err != nil {
			m.Log.Warn("stored changes are damaged; the change log starts over", "cluster", cluster, "error", err)
			readings = nil // or the change log would claim to know the changes of that time
		}

		changes = append(changes, pageChanges...)
	}

	if err := changeLog.Open(readings, changes, now); err != nil {
		m.Log.Warn("the stored readings are damaged; the change log starts over", "cluster", cluster, "error", err)
	}

	return nil
}

func (m *ChangeLogs) saveChangeLog(ctx context.Context, cluster string, changeLog *changelog.ChangeLog) error {
	checkpoint, err := changeLog.Checkpoint()
	if err != nil {
		return err
	}

	var page []byte
	if len(checkpoint.Changes) > 0 {
		page, err = json.Marshal(checkpoint.Changes)
		if err != nil {
			return fmt.Errorf("encoding changes: %w", err)
		}
	}

	if err := m.Store.SaveChangeLog(ctx, cluster, m.Now(), checkpoint.Readings, page); err != nil {
		return err
	}

	changeLog.MarkSaved(checkpoint)
	return nil
}

// RecallChanges brings the changes of an incident's diagnosis up to date. It is nil if that has none.
func (m *ChangeLogs) RecallChanges(state incident.State, now time.Time) *diagnose.ChangeReport {
	cluster := m.Config().NameCluster(state.Cluster)
	changeLog := m.listChangeLogs()[cluster]
	if changeLog == nil || state.Diagnosis() == nil || state.Diagnosis().Changes == nil {
		return nil
	}

	return changeLog.Update(*state.Diagnosis().Changes, state.Diagnosis().Primary(), state.Since, now)
}

// Search answers "what changed?" about a target. Zero moments mean the last day.
func (m *ChangeLogs) Search(ctx context.Context, target diagnose.Target, from, to time.Time) (diagnose.ChangeReport, error) {
	query := history.ChangeQuery{
		Target:    target,
		From:      from,
		To:        to,
		Retention: m.Config().Retention,
		Live:      m.listChangeLogs()[target.Cluster],
	}
	return history.Changes(ctx, m.Store, query, m.Now())
}
