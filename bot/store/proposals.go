package store

import (
	"context"
	"time"
)

// SaveProposal keeps commands until somebody presses their button. body is JSON.
func (t *Tx) SaveProposal(ctx context.Context, id string, created time.Time, body []byte) error {
	_, err := t.exec(ctx, "INSERT INTO proposal (id, created, body) VALUES (?, ?, ?) ON CONFLICT (id) DO NOTHING", id, created.UnixMilli(), body)
	return err
}

// Proposal returns the body of a proposal; ok is false when there is none since that moment.
func (s *Store) Proposal(ctx context.Context, id string, since time.Time) (body []byte, ok bool, err error) {
	return first(ctx, s, "reading a proposed command", func(scan func(...any) error) (body []byte, err error) {
		err = scan(&body)
		return body, err
	}, "SELECT body FROM proposal WHERE id = ? AND created >= ?", id, since.UnixMilli())
}
