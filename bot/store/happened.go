package store

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store/legacy"
)

// Happened is one thing that happened to an incident. Body is JSON.
type Happened struct {
	Incident string
	At       time.Time
	Body     []byte
}

// What is kept of an incident: how it began, and the newest. An alert that comes and goes
// for weeks would fill the file.
const (
	FirstHappenedKept  = 100
	NewestHappenedKept = 400
)

// AddHappened stores what happened, and drops from the middle what is too much.
func (t *Tx) AddHappened(ctx context.Context, h Happened) error {
	if _, err := t.exec(ctx, "INSERT INTO happened (incident, at, body) VALUES (?, ?, ?)", h.Incident, h.At.UnixMilli(), h.Body); err != nil {
		return err
	}

	_, err := t.exec(ctx, `DELETE FROM happened WHERE incident = ?
AND seq > (SELECT seq FROM happened WHERE incident = ? ORDER BY seq LIMIT 1 OFFSET ?)
AND seq <= (SELECT seq FROM happened WHERE incident = ? ORDER BY seq DESC LIMIT 1 OFFSET ?)`,
		h.Incident, h.Incident, FirstHappenedKept-1, h.Incident, NewestHappenedKept)

	return err
}

// HappenedTo returns what is kept of an incident, oldest first.
func (s *Store) HappenedTo(ctx context.Context, incident string) ([]Happened, error) {
	return all(ctx, s, "reading what happened", func(scan func(...any) error) (Happened, error) {
		h := Happened{Incident: incident}
		at := int64(0)
		err := scan(&at, &h.Body)
		h.At = fromMilli(at)

		if err == nil && s.mayBeOld.Load() {
			if body, err := legacy.ConvertEntry(h.Body); err == nil {
				h.Body = body
			}
		}

		return h, err
	}, "SELECT at, body FROM happened WHERE incident = ? ORDER BY at, seq", incident)
}
