// Package playback answers questions about Kafka from evidence that kafka-oncall once
// recorded on real brokers, as if it happened now. It stands where the collectors stand;
// what follows is the real thing.
package playback

import (
	"context"
	"embed"
	"fmt"
	"io/fs"
	"path"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidencefile"
)

// The recordings: a folder for each, with what was read at one moment after another.
// README.md says how they came about.
//
//go:embed recordings/*/*.gz
var embedded embed.FS

// Recording is an incident as it was seen, look by look.
type Recording struct {
	// Snapshots are those while it lasted, Fixed those after it was repaired. There is at
	// least one look.
	Snapshots, Fixed []diagnose.Evidence
}

// Load reads one of the recordings in this package.
func Load(name string) (Recording, error) {
	var r Recording
	var err error
	if r.Snapshots, err = load(name, "look-*.json.gz"); err == nil && len(r.Snapshots) == 0 {
		err = fmt.Errorf("there is no recording %s", name)
	}
	if err == nil {
		r.Fixed, err = load(name, "fixed-*.json.gz")
	}
	return r, err
}

func load(name, pattern string) ([]diagnose.Evidence, error) {
	files, err := fs.Glob(embedded, path.Join("recordings", name, pattern))
	if err != nil {
		return nil, fmt.Errorf("find the recording %s: %w", name, err)
	}
	var out []diagnose.Evidence
	for _, f := range files {
		data, err := embedded.ReadFile(f)
		if err == nil {
			data, err = evidencefile.Unpack(data)
		}
		var e diagnose.Evidence
		if err == nil {
			e, err = diagnose.Decode(data)
		}
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", f, err)
		}
		out = append(out, e)
	}
	return out, nil
}

// Takes is the time from the first look to the last.
func (r Recording) Takes() time.Duration {
	return r.Snapshots[len(r.Snapshots)-1].At.Sub(r.Snapshots[0].At)
}

// Player plays a recording to whoever collects evidence. Its first look is at once.
type Player struct {
	now func() time.Time

	mu sync.Mutex
	// left are the looks still to come, at the times at which they are due.
	left  []diagnose.Evidence
	shown diagnose.Evidence
	// fixed are moved when their time has come.
	fixed []diagnose.Evidence
}

// NewPlayer begins to play. It changes the recording.
func NewPlayer(r Recording, now func() time.Time) *Player {
	p := &Player{now: now, fixed: r.Fixed}
	p.play(r.Snapshots)
	return p
}

func (p *Player) play(looks []diagnose.Evidence) {
	by := p.now().Sub(looks[0].At)
	for i := range looks {
		evidencefile.Shift(&looks[i], by)
	}
	p.shown, p.left = looks[0], looks[1:]
}

// Fix goes on with what was seen after the repair, if that was recorded.
func (p *Player) Fix() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.fixed) > 0 {
		p.play(p.fixed)
		p.fixed = nil
	}
}

// Collect returns what was read last by now. Nothing else was recorded, and so other
// questions get an error that says what to ask about.
func (p *Player) Collect(_ context.Context, r diagnose.Request) (diagnose.Evidence, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(p.left) > 0 && !p.left[0].At.After(p.now()) {
		p.shown, p.left = p.left[0], p.left[1:]
	}
	if !about(p.shown.Target, r.Target) {
		return diagnose.Evidence{}, notRecorded{p.shown.Target}
	}
	return p.shown, nil
}

// about says whether a question can be answered by a recording of have: it names the same,
// or the cluster alone.
func about(have, asked diagnose.Target) bool {
	return (asked.Group == "" || asked.Group == have.Group) && asked.Topic == "" &&
		(asked.Broker == nil || have.Broker != nil && *asked.Broker == *have.Broker)
}

type notRecorded struct{ have diagnose.Target }

func (n notRecorded) Error() string { return n.Safe() }

// Safe is the error in words for everybody.
func (n notRecorded) Safe() string {
	what := "group " + n.have.Group
	if n.have.Broker != nil {
		what = fmt.Sprintf("broker %d", *n.have.Broker)
	}
	return "Only " + what + " was recorded for this demo. Ask about that."
}
