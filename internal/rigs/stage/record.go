package stage

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// MakeRecordFolder makes the folder of a draw, and refuses one that is in use.
func MakeRecordFolder(dir string) error {
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		return fmt.Errorf("%s is not empty: record each draw in a folder of its own", dir)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("making the draw's folder: %w", err)
	}
	return nil
}

// WriteJSON records a value in a file.
func WriteJSON[T any](path string, value T) error {
	data, err := json.Marshal(value)
	if err == nil {
		err = os.WriteFile(path, append(data, '\n'), 0o644)
	}
	if err != nil {
		return fmt.Errorf("recording the draw: %w", err)
	}
	return nil
}

// CloseAndKeep ends the servers, and copies their databases and all logs to dir.
func (s *Stage) CloseAndKeep(ctx context.Context, servers map[SetupName]*Server, dir string) (err error) {
	for _, srv := range servers {
		srv.Close()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	for name, srv := range servers {
		for running := srv.proc.Alive(); running; {
			running = Sleep(ctx, 100*time.Millisecond) && srv.proc.Alive()
		}
		err = errors.Join(err, s.keepDatabase(name, dir))
	}
	return errors.Join(err, s.KeepLogs(filepath.Join(dir, "logs")))
}

// DatabaseOf is the path of a set-up's database.
func (s *Stage) DatabaseOf(name SetupName) string {
	return filepath.Join(s.Cluster.Info().Dir, string(name.Via())+".db")
}

// keepDatabase wants the server ended. A write-ahead log that it has left is kept too.
func (s *Stage) keepDatabase(name SetupName, dir string) error {
	for _, suffix := range []string{"", "-wal"} {
		data, err := os.ReadFile(s.DatabaseOf(name) + suffix)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, string(name)+".db"+suffix), data, 0o600)
		}
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("keeping the database of %s: %w", name, err)
		}
	}
	return nil
}

// KeepLogs copies the logs of brokers, clients and servers into one folder.
func (s *Stage) KeepLogs(to string) error {
	if err := os.MkdirAll(to, 0o755); err != nil {
		return fmt.Errorf("keeping the logs: %w", err)
	}

	from := s.Cluster.Info().Dir
	for _, pattern := range []string{"broker-*/*.log", "client-*.log", "serve*.log"} {
		names, _ := fs.Glob(os.DirFS(from), pattern) // fails for a bad pattern only
		for _, name := range names {
			text, err := os.ReadFile(filepath.Join(from, name))
			if err == nil {
				err = os.WriteFile(filepath.Join(to, strings.ReplaceAll(name, "/", "-")), text, 0o644)
			}
			if err != nil {
				return fmt.Errorf("keeping the logs: %w", err)
			}
		}
	}
	return nil
}
