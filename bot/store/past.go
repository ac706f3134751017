package store

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"time"
)

// OpenToRead opens a database that exists, for looking only, also while the bot runs. Of
// the store's methods only those that read work.
func OpenToRead(ctx context.Context, o Options) (*Store, error) {
	const oldest = 5 // what later schemas add is read only where it is there
	return openToRead(ctx, o, oldest)
}

// OpenBeforeUpgrade is like OpenToRead, and also takes a database that an older program
// still uses. Only evidence can be read then: its table has always been the same.
func OpenBeforeUpgrade(ctx context.Context, o Options) (*Store, error) { return openToRead(ctx, o, 1) }

func openToRead(ctx context.Context, o Options, oldest int) (*Store, error) {
	s := &Store{log: slog.New(slog.DiscardHandler), done: make(chan struct{}), stop: make(chan struct{})}
	close(s.done) // nothing writes
	open := s.openFileToRead

	if IsPostgres(o.Path) {
		open = s.openPostgresToRead
	}
	if err := open(o); err != nil {
		return nil, err
	}
	if err := s.checkVersion(ctx, oldest); err != nil {
		return nil, errors.Join(err, s.Close())
	}

	return s, nil
}

// checkVersion refuses a database that an older or newer program wrote: only the bot may
// change it.
func (s *Store) checkVersion(ctx context.Context, oldest int) error {
	names, err := fs.Glob(migrations, "migrations/*.sql")
	if err != nil {
		return err
	}

	has, err := s.readSchemaVersion(ctx)
	if err != nil {
		return err
	}

	if has < oldest || has > len(names) {
		return &SchemaError{Has: has, Knows: len(names)}
	}

	s.mayBeOld.Store(has < casesSchema)
	return nil
}

// EachIncident hands over the incidents that have changed since a moment, newest first.
// Their states must hold all the given texts. do must not keep the body.
func (s *Store) EachIncident(ctx context.Context, since time.Time, texts []string, do func(Incident) error) error {
	query := incidentColumns + "changed >= ?"
	args := []any{toMilli(since)}
	for _, t := range texts {
		query = query + " AND " + s.holds("body")
		args = append(args, []byte(t))
	}

	_, err := all(ctx, s, "reading incidents", func(scan func(...any) error) (struct{}, error) {
		i, err := s.scanIncident(scan)
		if err == nil {
			err = do(i)
		}
		return struct{}{}, err
	}, query+" ORDER BY opened DESC, id", args...)

	return err
}

// OccurrencesOf returns how often an incident fired, oldest first.
func (s *Store) OccurrencesOf(ctx context.Context, incident string) ([]Occurrence, error) {
	return all(ctx, s, "reading occurrences", func(scan func(...any) error) (Occurrence, error) {
		o := Occurrence{Incident: incident}
		var started, ended int64
		err := scan(&o.Number, &started, &ended, &o.Class)
		o.Started, o.Ended = fromMilli(started), fromMilli(ended)
		return o, err
	}, "SELECT number, started, ended, class FROM occurrence WHERE incident = ? ORDER BY number", incident)
}

// GroupsByOccurrence returns what [Tx.SetOccurrenceGroups] has noted of an incident, by number.
func (s *Store) GroupsByOccurrence(ctx context.Context, incident string) (map[int][]string, error) {
	const since = 8 // OpenToRead takes older schemas too
	if has, err := s.readSchemaVersion(ctx); err != nil || has < since {
		return nil, err
	}

	found := map[int][]string{}
	_, err := all(ctx, s, "reading the groups of occurrences", func(scan func(...any) error) (struct{}, error) {
		var number int
		var text []byte
		var groups []string
		err := scan(&number, &text)

		if err == nil {
			err = json.Unmarshal(text, &groups)
		}

		found[number] = groups
		return struct{}{}, err
	}, "SELECT number, group_ids FROM occurrence WHERE incident = ?", incident)

	return found, err
}
