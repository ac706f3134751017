package mixed

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

const drawFile = "draw.json"

// Draw is a plan that was played: the truth and all answers.
type Draw struct {
	Plan
	Kafka   string    `json:"kafka"`
	Start   time.Time `json:"start"`
	Looks   []Look    `json:"looks"`
	Threads []Thread  `json:"threads,omitempty"`
	// BusyCommits and Leaves count what the neighbours did during the draw.
	BusyCommits int64  `json:"busy_commits,omitempty"`
	Leaves      int64  `json:"leaves,omitempty"`
	Dir         string `json:"-"`
}

func (d Draw) path(file string) string { return filepath.Join(d.Dir, file) }

// Look is one question with its answer, or with the reason why there is none.
type Look struct {
	Group string        `json:"group,omitempty"` // empty: the cluster
	Via   stage.Via     `json:"via"`
	Due   stage.Seconds `json:"due"`
	At    stage.Seconds `json:"at"`
	answer
	Error string `json:"error,omitempty"`
}

func (l Look) file(suffix string) string {
	return filepath.Join("looks", cmp.Or(l.Group, "cluster"), fmt.Sprintf("%04d.%s", l.Due, suffix))
}

func (l Look) evidenceFile() string { return l.file("json.gz") }
func (l Look) answerFile() string   { return l.file(string(l.Via) + ".json") }

func (l *Look) setAnswer(diagnosis []byte, err error) {
	l.answer, l.Error = answer{}, ""
	if err == nil {
		err = json.Unmarshal(diagnosis, &l.answer)
	}
	if err == nil && len(l.Findings) == 0 {
		err = errors.New("the diagnosis has no finding")
	}
	if err != nil {
		l.answer, l.Error = answer{}, err.Error()
	}
}

// Load reads the draw that Play recorded in dir.
func Load(dir string) (Draw, error) {
	d := Draw{Dir: dir}
	data, err := os.ReadFile(d.path(drawFile))
	if err == nil {
		err = json.Unmarshal(data, &d)
	}
	if err != nil {
		return d, fmt.Errorf("%s holds no finished draw: %w", dir, err)
	}
	return d, nil
}

// Replay returns the draw with the answers that a binary gives to its recordings. The
// server's answers are left out: its API records no evidence.
func Replay(ctx context.Context, d Draw, binary string) (Draw, error) {
	d.Looks = slices.DeleteFunc(slices.Clone(d.Looks), func(l Look) bool { return l.Via != stage.ViaDiagnose })
	var workers errgroup.Group
	workers.SetLimit(runtime.GOMAXPROCS(0))
	for batch := range slices.Chunk(d.Looks, 50) {
		workers.Go(func() error {
			d.replayBatch(ctx, binary, batch)
			return ctx.Err()
		})
	}
	return d, workers.Wait()
}

func (d Draw) replayBatch(ctx context.Context, binary string, batch []Look) {
	args := []string{"replay", "-o", "json", "--"}
	for _, l := range batch {
		args = append(args, d.path(l.evidenceFile()))
	}
	out, err := stage.RunOncall(ctx, binary, args)
	lines := slices.Collect(bytes.Lines(out))
	for i := range batch {
		switch len(batch) {
		case 1:
			batch[i].setAnswer(out, err)
		case len(lines):
			batch[i].setAnswer(lines[i], nil)
		default: // an unreadable file has no line, and the lines don't name their files
			d.replayBatch(ctx, binary, batch[i:i+1])
		}
	}
}
