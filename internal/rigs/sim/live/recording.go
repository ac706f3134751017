package live

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/judge"
)

// A run's folder has these, and the lab's own folder with the logs of brokers and servers.
const (
	recordingFile = "run.json"
	// consumersFolder has a folder for each group, with commitsLog and a log for each process.
	consumersFolder = "consumers"
	commitsLog      = "commits.log"
)

// Recording is what a run keeps beside its logs.
type Recording struct {
	Folder   string `json:"-"`
	Scenario draw.Scenario
	Kafka    string
	// Start is when the draw would have begun with its whole lead-in.
	Start time.Time
	// The run began at From, was to last until End, and has come as far as Until.
	From, End, Until time.Duration
	Starvation       Starvation
	Transcripts      map[Opener][]judge.Message
}

// save renames, so that the run can be judged while it plays.
func (r *Recording) save() error {
	path := filepath.Join(r.Folder, recordingFile)
	data, err := json.Marshal(r)
	if err == nil {
		err = os.WriteFile(path+".new", data, 0o644)
	}
	if err == nil {
		err = os.Rename(path+".new", path)
	}
	if err != nil {
		return fmt.Errorf("saving the run: %w", err)
	}
	return nil
}

func loadRecording(folder string) (Recording, error) {
	r := Recording{Folder: folder}
	data, err := os.ReadFile(filepath.Join(folder, recordingFile))
	if err == nil {
		err = json.Unmarshal(data, &r)
	}
	if err != nil {
		return r, fmt.Errorf("reading the run in %s, which must be the --record folder of kafka-lab play: %w", folder, err)
	}
	return r, nil
}
