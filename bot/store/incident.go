package store

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store/legacy"
)

// Incident is a stored state.
type Incident struct {
	ID      string
	Cluster string
	Phase   string
	Opened  time.Time
	Changed time.Time
	Body    []byte
}

// SaveIncident inserts or replaces.
func (t *Tx) SaveIncident(ctx context.Context, i Incident) error {
	_, err := t.exec(ctx, `INSERT INTO incident (id, cluster, phase, opened, changed, body) VALUES (?, ?, ?, ?, ?, ?)
ON CONFLICT (id) DO UPDATE SET phase = excluded.phase, changed = excluded.changed, body = excluded.body`,
		i.ID, i.Cluster, i.Phase, i.Opened.UnixMilli(), i.Changed.UnixMilli(), i.Body)
	return err
}

// Occurrence is one firing of an incident, for later questions.
type Occurrence struct {
	Incident string
	Number   int
	Started  time.Time
	Ended    time.Time
	Class    string
	// ReplacesStart says that Started holds even if an earlier start was saved. It isn't stored.
	ReplacesStart bool
}

// SaveOccurrence inserts or replaces. Without ReplacesStart its start only moves back, as a diagnosis dates the trouble
// before its alert.
func (t *Tx) SaveOccurrence(ctx context.Context, o Occurrence) error {
	started := `CASE WHEN excluded.started < occurrence.started THEN excluded.started ELSE occurrence.started END`
	if o.ReplacesStart {
		started = `excluded.started`
	}

	_, err := t.exec(ctx, `INSERT INTO occurrence (incident, number, started, ended, class) VALUES (?, ?, ?, ?, ?)
ON CONFLICT (incident, number) DO UPDATE SET ended = excluded.ended, class = excluded.class, started = `+started,
		o.Incident, o.Number, toMilli(o.Started), toMilli(o.Ended), o.Class)
	return err
}

// SetOccurrenceGroups notes which groups a saved occurrence was about.
func (t *Tx) SetOccurrenceGroups(ctx context.Context, o Occurrence, groups []string) error {
	text, err := json.Marshal(groups)
	if err != nil {
		return fmt.Errorf("encoding the groups of an occurrence: %w", err)
	}
	_, err = t.exec(ctx, "UPDATE occurrence SET group_ids = ? WHERE incident = ? AND number = ?", string(text), o.Incident, o.Number)
	return err
}

const incidentColumns = "SELECT id, cluster, phase, opened, changed, body FROM incident WHERE "

// Incidents returns the stored states that are not in the given phase, oldest
// first.
func (s *Store) Incidents(ctx context.Context, notPhase string) ([]Incident, error) {
	return all(ctx, s, "reading incidents", s.scanIncident, incidentColumns+"phase <> ? ORDER BY opened, id", notPhase)
}

// Incident returns one stored state; ok is false when there is none.
func (s *Store) Incident(ctx context.Context, id string) (Incident, bool, error) {
	return first(ctx, s, "reading an incident", s.scanIncident, incidentColumns+"id = ?", id)
}

func (s *Store) scanIncident(scan func(...any) error) (Incident, error) {
	var i Incident
	var opened, changed int64
	err := scan(&i.ID, &i.Cluster, &i.Phase, &opened, &changed, &i.Body)
	i.Opened, i.Changed = fromMilli(opened), fromMilli(changed)

	// A body that can't be converted stays as it is. Its reader can't decode it either, and says so.
	if err == nil && s.mayBeOld.Load() {
		if body, err := legacy.ConvertIncident(i.Body, ""); err == nil {
			i.Body = body
		}
	}

	return i, err
}

// Clean removes what is older than before: closed incidents with all that
// belongs to them, questions, ids of Slack deliveries, and what groups did.
func (s *Store) Clean(ctx context.Context, closedPhase string, before time.Time) error {
	at := before.UnixMilli()
	const old = "(SELECT id FROM incident WHERE phase = ? AND changed < ?)"

	return s.Update(ctx, "cleaning up", func(t *Tx) error {
		for _, q := range []string{
			"DELETE FROM evidence WHERE incident IN " + old,
			"DELETE FROM happened WHERE incident IN " + old,
			"DELETE FROM occurrence WHERE incident IN " + old,
			"DELETE FROM incident WHERE phase = ? AND changed < ?",
		} {
			if _, err := t.exec(ctx, q, closedPhase, at); err != nil {
				return err
			}
		}

		const orphans = "DELETE FROM thread WHERE id NOT IN (SELECT id FROM incident) AND id NOT IN (SELECT thread FROM outbox)"
		if _, err := t.exec(ctx, orphans); err != nil {
			return err
		}

		for _, q := range []string{
			"DELETE FROM ask WHERE created < ?", "DELETE FROM seen WHERE at < ?", "DELETE FROM proposal WHERE created < ?",
			"DELETE FROM planned_work WHERE expires < ?",
			"DELETE FROM evidence WHERE taken < ? AND incident NOT IN (SELECT id FROM incident)",
		} {
			if _, err := t.exec(ctx, q, at); err != nil {
				return err
			}
		}

		if err := t.forgetSchedules(ctx, at); err != nil {
			return err
		}
		if err := t.forgetChangeLogs(ctx, at, maxChangeLogBytes); err != nil {
			return err
		}

		return t.forgetEpisodes(ctx, at)
	})
}
