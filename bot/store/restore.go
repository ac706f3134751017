package store

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
)

// RestoreFile puts a backup in the place of a database file, after checking it. It returns the new name of
// the database that was there, "" if there was none, and [ErrInUse] while the bot runs. The schema stays
// as it is, so the release that made the backup can read it.
func RestoreFile(ctx context.Context, file string, backup io.Reader) (previous string, err error) {
	if info, err := os.Stat(file); err == nil && !info.Mode().IsRegular() {
		return "", errors.New("it is not a file: name the database itself")
	}
	if _, err := os.Stat(filepath.Dir(file)); err != nil {
		return "", err
	}

	s := &Store{log: slog.New(slog.DiscardHandler)}
	defer func() { err = errors.Join(err, s.closeFiles()) }()

	if err := s.takeLock(ctx, file); err != nil {
		return "", err
	}
	if err := copyOwner(file, file+".lock"); err != nil {
		return "", err
	}

	staged := file + ".restoring"
	defer func() { _ = os.Remove(staged) }()

	if err := stageBackup(staged, backup); err != nil {
		return "", fmt.Errorf("copying the backup: %w", err)
	}
	if err := checkBackup(ctx, staged); err != nil {
		return "", fmt.Errorf("the backup can't be used, and nothing was changed: %w", err)
	}
	if err := copyOwner(file, staged); err != nil {
		return "", err
	}

	if previous, err = moveDatabaseAside(file); err != nil {
		return previous, err
	}

	return previous, os.Rename(staged, file)
}

func stageBackup(staged string, backup io.Reader) error {
	_ = os.Remove(staged) // left by a restore that was killed
	f, err := os.OpenFile(staged, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, backup)
	return errors.Join(err, f.Sync(), f.Close())
}

func checkBackup(ctx context.Context, file string) error {
	info, err := os.Stat(file)
	if err != nil {
		return err
	}

	// SQLite would fill a short last page with zeros.
	if info.Size() == 0 || info.Size()%PageBytes != 0 {
		return fmt.Errorf("its %d bytes are not a whole SQLite file; was it cut short, compressed, or sent through a terminal?", info.Size())
	}

	s := &Store{}
	if err := s.openFileToRead(Options{Path: file}); err != nil {
		return err
	}

	return errors.Join(s.checkIntegrity(ctx), s.closeFiles())
}

// moveDatabaseAside takes the write-ahead log along: it has the last commits, and would damage any other database.
func moveDatabaseAside(file string) (moved string, err error) {
	var aside string
	for n := 1; ; n++ {
		aside = fmt.Sprintf("%s.before-restore-%d", file, n)
		if _, err := os.Lstat(aside); err != nil {
			break
		}
	}

	for _, suffix := range []string{"", "-wal", "-shm"} {
		switch err := os.Rename(file+suffix, aside+suffix); {
		case err == nil && suffix == "":
			moved = aside
		case err != nil && !errors.Is(err, fs.ErrNotExist):
			return moved, fmt.Errorf("moving the database aside: %w", err)
		case suffix == "":
			aside = file + ".orphaned" // a log without its database must not meet a later one
		}
	}

	return moved, nil
}
