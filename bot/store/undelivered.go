package store

import (
	"context"
	"time"
)

// withoutCard says of a thread t that it has no card, and that none waits to be sent.
const withoutCard = `t.root_ts = '' AND NOT EXISTS (SELECT 1 FROM outbox r WHERE r.thread = t.id AND r.kind = 'root')`

// ListWithoutCard returns the ids of incidents that are not closed and whose card was dropped.
func (s *Store) ListWithoutCard(ctx context.Context, closedPhase string) ([]string, error) {
	return all(ctx, s, "looking for incidents without a root", scanText,
		"SELECT t.id FROM thread t JOIN incident i ON i.id = t.id WHERE i.phase <> ? AND "+withoutCard+" ORDER BY i.opened, t.id", closedPhase)
}

// DropStranded removes rows that wait for a message that will never come: the card of a
// closed incident, or details that were dropped. The latter hold up the card's edits.
func (s *Store) DropStranded(ctx context.Context, closedPhase string) error {
	if s.isKnownEmpty(ctx, "outbox") {
		return nil
	}

	return s.Update(ctx, "dropping stranded messages", func(t *Tx) error {
		_, err := t.exec(ctx, `DELETE FROM outbox WHERE seq IN (
SELECT o.seq FROM outbox o JOIN thread t ON t.id = o.thread LEFT JOIN incident i ON i.id = t.id
WHERE (o.kind <> 'respond' AND (i.id IS NULL OR i.phase = ?) AND `+withoutCard+`)
OR (o.kind = 'edit_details' AND t.details_ts = '' AND NOT EXISTS (SELECT 1 FROM outbox d WHERE d.thread = t.id AND d.kind = 'details')))`, closedPhase)
		return err
	})
}

// Undelivered is how many incidents wait for a channel.
type Undelivered struct {
	Channel   string
	Incidents int
}

// CountUndelivered counts by channel the incidents that have no card, or a message that was
// tried in vain, although it was due before the given time.
func (s *Store) CountUndelivered(ctx context.Context, closedPhase string, before time.Time) ([]Undelivered, error) {
	scanCount := func(scan func(...any) error) (u Undelivered, err error) {
		err = scan(&u.Channel, &u.Incidents)
		return u, err
	}
	return all(ctx, s, "counting undelivered threads", scanCount, `SELECT t.lane, count(*) FROM thread t JOIN incident i ON i.id = t.id
WHERE t.id IN (SELECT thread FROM outbox WHERE wanted <= ? AND (kind = 'root' OR attempt > 0 AND kind <> 'respond'))
OR (`+withoutCard+` AND i.phase <> ?) GROUP BY t.lane ORDER BY t.lane`, before.UnixMilli(), closedPhase)
}
