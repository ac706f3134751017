package matrix

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
)

// A recorded matrix is matrixFile, and a folder for each pair with its two logs and the evidence of each set-up.
const (
	matrixFile         = "matrix.json"
	clientLogFile      = "client.log.gz"
	coordinatorLogFile = "coordinator.log.gz"
)

func (a Access) file() string { return string(a) + ".json.gz" }

// Run is a recorded play of the matrix.
type Run struct {
	Seed  uint64    `json:"seed"`
	Kafka string    `json:"kafka"`
	Start time.Time `json:"start"` // in the zone of the logs
	Pairs []Pair    `json:"pairs"`

	dir string
	// logs has each pair's, by its name.
	logs map[string]pairLogs
}

// pairLogs end at the check. The client's begins with the first episode, and the coordinator's with the group.
type pairLogs struct{ client, coordinator string }

// Load reads what Play has recorded so far.
func Load(dir string) (Run, error) {
	run := Run{dir: dir}

	text, err := os.ReadFile(filepath.Join(dir, matrixFile))
	if err == nil {
		err = json.Unmarshal(text, &run)
	}
	if err != nil {
		return run, fmt.Errorf("reading the matrix in %s: %w", dir, err)
	}

	err = run.readLogs()
	return run, err
}

func (r *Run) readLogs() error {
	r.logs = map[string]pairLogs{}

	for _, pair := range r.Pairs {
		if pair.Failure != "" {
			continue
		}
		client, err := r.readPacked(pair, clientLogFile)
		if err != nil {
			return err
		}
		coordinator, err := r.readPacked(pair, coordinatorLogFile)
		if err != nil {
			return err
		}
		r.logs[pair.Name()] = pairLogs{string(client), string(coordinator)}
	}
	return nil
}

func (r Run) readPacked(pair Pair, file string) ([]byte, error) {
	data, err := os.ReadFile(filepath.Join(r.dir, pair.Name(), file))
	if err == nil {
		data, err = evidencefile.Unzip(data)
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s of %s: %w", file, pair.Name(), err)
	}
	return data, nil
}

func writePacked(dir, file string, data []byte) error {
	packed, err := evidencefile.Pack(data, gzip.BestCompression)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, file), packed, 0o644)
}
