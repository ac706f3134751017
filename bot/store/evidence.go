package store

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
)

// Evidence is what one diagnosis rested on. Body and Diagnosis are JSON.
type Evidence struct {
	ID        string
	Incident  string
	Taken     time.Time
	Diagnosis []byte
	Body      []byte
}

// Packed is evidence that is ready to be stored.
type Packed struct {
	e    Evidence
	body []byte
}

// Pack compresses evidence. It takes milliseconds (9 ms for 0.3 MB), so it has
// its own step, before the transaction.
func Pack(e Evidence) (Packed, error) {
	body, err := compress(e.Body)
	return Packed{e, body}, err
}

// AddEvidence stores evidence. The incident keeps no more than keep pieces: its first, then those whose ids are
// preferred, and then the newest.
func (t *Tx) AddEvidence(ctx context.Context, p Packed, keep int, preferred []string) error {
	e := p.e
	if _, err := t.exec(ctx, `INSERT INTO evidence (id, incident, taken, diagnosis, body) VALUES (?, ?, ?, ?, ?)
ON CONFLICT (id) DO NOTHING`, e.ID, e.Incident, e.Taken.UnixMilli(), e.Diagnosis, p.body); err != nil {
		return err
	}

	// The new piece ranks first: whether it is to be preferred isn't known yet.
	ranking := "CASE WHEN id = ? THEN 0 ELSE 2 END"
	args := []any{e.Incident, e.Incident, e.Incident, e.Incident, e.ID}
	if len(preferred) > 0 {
		ranking = "CASE WHEN id = ? THEN 0 WHEN id IN (?" + strings.Repeat(", ?", len(preferred)-1) + ") THEN 1 ELSE 2 END"
		for _, id := range preferred {
			args = append(args, id)
		}
	}

	const first = "(SELECT id FROM evidence WHERE incident = ? ORDER BY taken, id LIMIT 1)"
	_, err := t.exec(ctx, `DELETE FROM evidence WHERE incident = ? AND id NOT IN `+first+`
AND id NOT IN (SELECT id FROM evidence WHERE incident = ? AND id NOT IN `+first+`
ORDER BY `+ranking+`, taken DESC, id DESC LIMIT CAST(? AS bigint))`, append(args, keep-1)...)

	return err
}

// EvidenceOf returns what is kept of an incident, oldest first.
func (s *Store) EvidenceOf(ctx context.Context, incident string) ([]Evidence, error) {
	return all(ctx, s, "reading evidence", scanEvidence,
		"SELECT id, incident, taken, diagnosis, body FROM evidence WHERE incident = ? ORDER BY taken, id", incident)
}

// DiagnosesOf is [Store.EvidenceOf] without the bodies, each of which may unpack to tens of megabytes.
func (s *Store) DiagnosesOf(ctx context.Context, incident string) ([]Evidence, error) {
	return all(ctx, s, "reading diagnoses", scanDiagnosis,
		"SELECT id, incident, taken, diagnosis FROM evidence WHERE incident = ? ORDER BY taken, id", incident)
}

// EachDiagnosis hands over what was diagnosed since a moment, by incident and the oldest
// first, without the evidence. do must not ask the store.
func (s *Store) EachDiagnosis(ctx context.Context, since time.Time, do func(Evidence) error) error {
	_, err := all(ctx, s, "reading diagnoses", func(scan func(...any) error) (struct{}, error) {
		e, err := scanDiagnosis(scan)
		if err == nil {
			err = do(e)
		}

		return struct{}{}, err
	}, "SELECT id, incident, taken, diagnosis FROM evidence WHERE taken >= ? ORDER BY incident, taken, id", toMilli(since))

	return err
}

// Evidence returns one piece by its id; ok is false when it was removed.
func (s *Store) Evidence(ctx context.Context, id string) (Evidence, bool, error) {
	return first(ctx, s, "reading evidence", scanEvidence, "SELECT id, incident, taken, diagnosis, body FROM evidence WHERE id = ?", id)
}

func scanDiagnosis(scan func(...any) error) (Evidence, error) {
	var e Evidence
	var at int64

	err := scan(&e.ID, &e.Incident, &at, &e.Diagnosis)
	e.Taken = fromMilli(at)

	return e, err
}

func scanEvidence(scan func(...any) error) (Evidence, error) {
	var e Evidence
	var at int64
	var packed []byte

	if err := scan(&e.ID, &e.Incident, &at, &e.Diagnosis, &packed); err != nil {
		return e, err
	}

	e.Taken = fromMilli(at)
	var err error
	e.Body, err = unpack(packed)

	return e, err
}

// compressors are reused, since a new one allocates about a megabyte.
var compressors = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

func compress(body []byte) ([]byte, error) {
	var b bytes.Buffer
	z := compressors.Get().(*gzip.Writer)
	defer compressors.Put(z)

	z.Reset(&b)
	if _, err := z.Write(body); err != nil {
		return nil, fmt.Errorf("packing evidence: %w", err)
	}

	if err := z.Close(); err != nil {
		return nil, fmt.Errorf("packing evidence: %w", err)
	}

	return b.Bytes(), nil
}

func unpack(packed []byte) ([]byte, error) {
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("unpacking evidence: %w", err)
	}

	body, err := io.ReadAll(z)
	if err != nil {
		return nil, fmt.Errorf("unpacking evidence: %w", err)
	}

	return body, nil
}
