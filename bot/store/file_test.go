//go:build !postgres

package store

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// place is a new database for a test. With the tag postgres it is one of PostgreSQL.
func place(t *testing.T) Options {
	t.Helper()
	return Options{Path: filepath.Join(t.TempDir(), "db")}
}

// It holds names of groups and hosts.
func TestOthersCannotReadTheFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db")
	if err := os.WriteFile(path, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, 0o644); err != nil {
		t.Fatal(err)
	}
	s := open(t, Options{Path: path})
	if err := s.Append(t.Context(), item("x")); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{path, path + "-wal", path + "-shm", path + ".lock"} {
		info, err := os.Stat(file)
		if err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v %v", filepath.Base(file), info.Mode(), err)
		}
	}
}

func TestASecondProcessIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db")
	s := open(t, Options{Path: path})
	if _, err := Open(t.Context(), Options{Path: path}); !errors.Is(err, ErrInUse) {
		t.Fatalf("got %v, want ErrInUse", err)
	}
	_ = s.Close()
	open(t, Options{Path: path})
}

func TestFullStorageIsTypedAndHeals(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db")
	s := open(t, Options{Path: path})
	_ = s.Close()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	full, err := Open(t.Context(), Options{Path: path, MaxPages: info.Size()/4096 + 4})
	if err != nil {
		t.Fatal(err)
	}
	defer full.Close()
	big := Item{Kind: "k", Body: make([]byte, 8192), Received: time.Now()}
	for range 50 {
		if err = full.Append(t.Context(), big); err != nil {
			break
		}
	}
	if !errors.Is(err, ErrFull) {
		t.Fatalf("got %v, want ErrFull", err)
	}
	rows, _ := full.Inbox(t.Context(), 50)
	if int64(len(rows)) != full.Waiting() {
		t.Errorf("%d rows on disk, %d counted", len(rows), full.Waiting())
	}
	err = full.Update(t.Context(), "freeing", func(tx *Tx) error { return tx.Take(t.Context(), rows[0].ID) })
	if err != nil {
		t.Fatal(err)
	}
	if err := full.Append(t.Context(), item("small again")); err != nil {
		t.Fatalf("after room was made: %v", err)
	}
}

func TestDamagedAndUnusableFiles(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "db")
	if err := os.WriteFile(path, []byte("this is not a database, whatever its name says, and it is long enough"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(t.Context(), Options{Path: path}); !errors.Is(err, ErrCorrupt) {
		t.Errorf("damaged: got %v, want ErrCorrupt", err)
	}
	if _, err := Open(t.Context(), Options{Path: filepath.Join(dir, "none", "db")}); !errors.Is(err, ErrReadOnly) {
		t.Errorf("no folder: got %v, want ErrReadOnly", err)
	}
}

// What waited as a job of River, or in the inbox, goes on as a timer.
func TestTimersOfTheVersionBefore(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db")
	s := open(t, Options{Path: path})
	_, err := s.write.Exec(`DROP TABLE timer; DELETE FROM schema_version WHERE version = 2;
CREATE TABLE river_job (id INTEGER PRIMARY KEY, kind TEXT, state TEXT, args BLOB);
INSERT INTO river_job (kind, state, args) VALUES
('kafka_oncall_timer', 'scheduled', jsonb('{"timer":"look","key":"a","seq":3,"at":"2026-12-01T10:00:00.25Z"}')),
('kafka_oncall_timer', 'scheduled', jsonb('{"timer":"look","key":"a","seq":2,"at":"2026-12-01T11:00:00Z"}')),
('kafka_oncall_timer', 'completed', jsonb('{"timer":"news","key":"a","seq":1,"at":"2026-12-01T09:00:00Z"}')),
('kafka_oncall_clean', 'available', jsonb('{}'));
INSERT INTO inbox (kind, body, received) VALUES
('timer', CAST('{"timer":"close","key":"b","seq":5,"at":"2026-12-01T09:00:00.123456789Z"}' AS BLOB), 1), ('alerts', '{}', 2)`)
	if err != nil {
		t.Fatal(err)
	}
	_ = s.Close()
	s = open(t, Options{Path: path})
	nine := time.Date(2026, 12, 1, 9, 0, 0, 0, time.UTC)
	wantTimers(t, s, Timer{"b", "close", 5, nine.Add(123 * time.Millisecond)}, Timer{"a", "look", 3, nine.Add(time.Hour + 250*time.Millisecond)})
	if s.Waiting() != 1 {
		t.Errorf("%d events wait, want the alerts alone", s.Waiting())
	}
}

// Who only looks leaves nothing behind: a file of another user would keep the bot from
// starting.
func TestReadingLeavesNoFiles(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "db")
	if err := open(t, Options{Path: path}).Close(); err != nil {
		t.Fatal(err)
	}
	r, err := OpenToRead(t.Context(), Options{Path: path})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.Incidents(t.Context(), ""); err != nil {
		t.Error(err)
	}
	_ = r.Close()
	files, err := os.ReadDir(dir)
	if err != nil || len(files) != 2 {
		t.Errorf("beside the database and its lock there are %v, %v", files, err)
	}
	if _, err := OpenToRead(t.Context(), Options{Path: path + "x"}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no database: %v", err)
	}
}

func TestFullFileIsUpgradedAndStaysLimited(t *testing.T) {
	old, o := makeSchema11(t)
	_ = old.Close()

	o.MaxPages = 1
	s := open(t, o)
	wantConverted(t, s)

	big := Item{Kind: "k", Body: make([]byte, 100*PageBytes), Received: time.Now()}
	if err := s.Append(t.Context(), big); !errors.Is(err, ErrFull) {
		t.Errorf("got %v, want ErrFull", err)
	}
}
