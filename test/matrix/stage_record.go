package matrix

import (
	"encoding/json"
	"fmt"
	"os"
)

// MakeRecordFolder makes the folder of a play, and refuses one that is in use.
func MakeRecordFolder(dir string) error {
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		return fmt.Errorf("%s is not empty: record each play in a folder of its own", dir)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("making the play's folder: %w", err)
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
		return fmt.Errorf("recording the play: %w", err)
	}
	return nil
}
