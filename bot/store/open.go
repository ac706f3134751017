package store

import (
	"context"
	"crypto/rand"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

//go:embed migrations/*.sql
var migrations embed.FS

// Options say where the database is and how much may wait.
type Options struct {
	// Path is the database file, whose folder must exist, or the address of a
	// PostgreSQL database: postgres://USER@HOST/DATABASE.
	Path string
	// Password is PostgreSQL's; "" = as psql finds it (PGPASSWORD, PGPASSFILE).
	Password string
	// MaxInbox is the number of rows that may wait in the inbox; beyond it
	// Append answers ErrQueueFull. 0 = 50,000.
	MaxInbox int64
	// MaxPages bounds a file in pages of PageBytes, 0 = the disk's size.
	MaxPages int64
	Log      *slog.Logger
	// Now is this machine's clock; nil = time.Now.
	Now func() time.Time
}

// Store is the open database.
type Store struct {
	write *sql.DB
	read  *sql.DB
	// password replaces that of the options, once it is set.
	password atomic.Pointer[string]
	// prepared is nil for one-off readers, and for PostgreSQL, whose driver sees to it.
	prepared *statementCache
	// preparedWrites and idle are nil where prepared is.
	preparedWrites *statementCache
	idle           *idleCache
	// lock keeps other processes from a file, and holds the lease of PostgreSQL.
	lock *sql.DB
	log  *slog.Logger
	// postgres says which words the database wants, see bind.
	postgres bool
	term     atomic.Pointer[term]
	// name tells this process from others.
	name string
	// ahead is what the database's clock is ahead of this machine's.
	ahead atomic.Int64
	// databaseMS is the last reading of the database's clock.
	databaseMS atomic.Int64
	now        func() time.Time
	timerClock timerClock
	// mayBeOld says that the database may not have reached casesSchema yet.
	mayBeOld atomic.Bool

	maxInbox int64
	waiting  atomic.Int64
	appends  chan appending
	done     chan struct{}
	stop     chan struct{}
	stopOnce sync.Once
	arrived  chan struct{}
}

// Open opens the database, brings its schema up to date and starts the writer of
// the inbox. A file is created. In PostgreSQL, the migrations that earlier
// releases can't work with are left to [Store.Lead].
func Open(ctx context.Context, o Options) (*Store, error) {
	s := &Store{
		log: o.Log, now: o.Now, maxInbox: o.MaxInbox, name: rand.Text(),
		appends: make(chan appending, 1024),
		done:    make(chan struct{}), stop: make(chan struct{}),
		arrived: make(chan struct{}, 1),
	}

	if s.log == nil {
		s.log = slog.New(slog.DiscardHandler)
	}
	if s.now == nil {
		s.now = time.Now
	}
	if s.maxInbox == 0 {
		s.maxInbox = 50_000
	}
	if err := s.open(ctx, o); err != nil {
		return nil, errors.Join(err, s.closeFiles())
	}

	go s.writeInbox()
	if s.postgres {
		go s.watchInbox()
	}

	return s, nil
}

func (s *Store) open(ctx context.Context, o Options) error {
	open := s.openFile
	if IsPostgres(o.Path) {
		open = s.openPostgres
	}

	if err := open(ctx, o); err != nil {
		return err
	}
	if err := s.migrate(ctx); err != nil {
		return err
	}

	var n int64
	if err := s.read.QueryRowContext(ctx, "SELECT count(*) FROM inbox").Scan(&n); err != nil {
		return typed("counting the inbox", err)
	}

	s.waiting.Store(n)
	s.mayBeOld.Store(true)

	if s.postgres {
		return nil
	}
	return s.upgradeFile(ctx, o.MaxPages)
}

// migrate applies the migrations that only add to the schema.
func (s *Store) migrate(ctx context.Context) error {
	const table = "CREATE TABLE IF NOT EXISTS schema_version (version INTEGER PRIMARY KEY)"
	err := s.inTx(ctx, "reading the schema version", func(tx *sql.Tx) error {
		if err := s.alone(ctx, tx); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, s.script(table)); err != nil {
			return err
		}

		return s.markIfNew(ctx, tx)
	})

	if err != nil {
		return err
	}

	return s.applyMigrations(ctx, 1, casesSchema-1)
}

// applyMigrations applies the numbered files from first to last that the
// database has not seen yet, each in a transaction of its own.
func (s *Store) applyMigrations(ctx context.Context, first, last int) error {
	names, err := fs.Glob(migrations, "migrations/*.sql")
	if err != nil {
		return err
	}

	sort.Strings(names)
	for _, name := range names {
		number, _, _ := strings.Cut(path.Base(name), "_")
		version, err := strconv.Atoi(number)
		if err != nil {
			return fmt.Errorf("migration %s has no number: %w", name, err)
		}

		if version < first || version > last {
			continue
		}
		if err := s.migrateTo(ctx, version, name); err != nil {
			return err
		}
	}

	return s.checkNotNewer(ctx, len(names))
}

func (s *Store) migrateTo(ctx context.Context, version int, name string) error {
	script, err := migrations.ReadFile(name)
	if err != nil {
		return err
	}

	t := &Tx{s: s}
	err = s.inTxOf(ctx, s.chooseMigrator(version), "updating the schema", func(tx *sql.Tx) error {
		t.tx = tx
		if err := s.alone(ctx, tx); err != nil {
			return err
		}

		var n int
		err := t.row(ctx, "SELECT count(*) FROM schema_version WHERE version = ?", version).Scan(&n)
		if err != nil || n > 0 {
			return err
		}

		if version == casesSchema {
			if err := t.convertToCases(ctx); err != nil {
				return err
			}
		}

		if _, err := tx.ExecContext(ctx, s.script(string(script))); err != nil {
			return err
		}

		_, err = t.exec(ctx, "INSERT INTO schema_version (version) VALUES (?)", version)
		return err
	})

	if err == nil {
		s.waiting.Add(t.put)
	}
	return err
}

func (s *Store) checkNotNewer(ctx context.Context, known int) error {
	var newest int
	if err := s.write.QueryRowContext(ctx, "SELECT max(version) FROM schema_version").Scan(&newest); err != nil {
		return typed("reading the schema version", err)
	}

	if newest > known {
		return fmt.Errorf("the database has schema %d and this program knows %d: use a newer program or another file", newest, known)
	}

	return nil
}

// Close stops the writer after what it holds, gives the lease up, and closes the database.
func (s *Store) Close() error {
	s.stopOnce.Do(func() { close(s.stop) })
	<-s.done
	if err := s.Resign(context.Background()); err != nil {
		s.log.Warn("another replica takes over only when the lease has ended", "error", err)
	}
	return s.closeFiles()
}

func (s *Store) closeFiles() error {
	if s.idle != nil {
		s.idle.beginWrite() // never ended, so that reads fail from here on
	}

	var errs []error
	for _, db := range []*sql.DB{s.read, s.write, s.lock} {
		if db != nil {
			errs = append(errs, db.Close())
		}
	}

	return errors.Join(errs...)
}

// Ping proves that the database can be written.
func (s *Store) Ping(ctx context.Context) error {
	_, err := s.write.ExecContext(ctx,
		"INSERT INTO lease (name, holder, expires) VALUES ('probe', '', 0) ON CONFLICT (name) DO UPDATE SET expires = lease.expires + 1")
	return typed("writing a probe", err)
}
