package demo

import (
	"context"
	"embed"
	"fmt"
	"io/fs"
	"path"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
)

// This file answers questions about Kafka from evidence that kafka-oncall once
// recorded on real brokers, as if it happened now. It stands where the collectors stand;
// what follows is the real thing.

// The recordings: a folder for each, with what was read at one moment after another.
// README.md says how they came about.
//
//go:embed recordings/*/*.gz
var embedded embed.FS

// Recording is an incident as it was seen, look by look.
type Recording struct {
	// Snapshots are those while it lasted, Fixed those after it was repaired. There is at
	// least one check.
	Snapshots, Fixed []diagnose.Evidence
	// KeepsTimes leaves Fixed at its distance from Snapshots, however late the repair comes.
	KeepsTimes bool
}

// LoadRecording reads one of the recordings in this package.
func LoadRecording(name string) (Recording, error) {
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
			e, err = evidencefile.Decode(data)
		}

		if err != nil {
			return nil, fmt.Errorf("read %s: %w", f, err)
		}

		out = append(out, e)
	}

	return out, nil
}

// Player plays a recording to whoever collects evidence. Its first check is at once.
type Player struct {
	now func() time.Time

	mu sync.Mutex
	// left are the checks still to come. Each is due at its own time.
	left  []diagnose.Evidence
	shown diagnose.Evidence
	// fixed follow a repair. by is how far the recording's times were moved.
	fixed      []diagnose.Evidence
	by         time.Duration
	keepsTimes bool
}

// NewPlayer begins to play. It changes the recording.
func NewPlayer(r Recording, now func() time.Time) *Player {
	p := &Player{now: now, fixed: r.Fixed, keepsTimes: r.KeepsTimes, by: now().Sub(r.Snapshots[0].At)}
	p.enqueue(r.Snapshots)
	p.showDue()
	return p
}

func (p *Player) enqueue(checks []diagnose.Evidence) {
	for i := range checks {
		evidencefile.Shift(&checks[i], p.by)
	}
	p.left = checks
}

// showDue goes on by one check at most, so that a bot that is late misses none.
func (p *Player) showDue() {
	if len(p.left) > 0 && !p.left[0].At.After(p.now()) {
		p.shown = p.left[0]
		p.left = p.left[1:]
	}
}

// Fix goes on with what was seen after the repair, if that was recorded. It is moved to the present,
// unless the recording keeps its times.
func (p *Player) Fix() {
	p.mu.Lock()
	defer p.mu.Unlock()

	if len(p.fixed) == 0 {
		return
	}
	if !p.keepsTimes {
		p.by = p.now().Sub(p.fixed[0].At)
	}

	p.enqueue(p.fixed)
	p.fixed = nil
}

// Collect returns the check that is due. Nothing else was recorded, and so other
// questions get an error that says what to ask about.
func (p *Player) Collect(_ context.Context, r diagnose.Request) (diagnose.Evidence, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.showDue()
	if !about(p.shown.Target, r.Target) {
		return diagnose.Evidence{}, notRecorded{p.shown.Target}
	}
	return scopeToError(p.shown, r), nil
}

// scopeToError returns what the collectors would have read for a question that names an error.
func scopeToError(check diagnose.Evidence, r diagnose.Request) diagnose.Evidence {
	check.ErrorName = r.ErrorName

	// They read a group's history for an error of fetch sessions only if the question names the group.
	if r.ErrorName.IsAboutFetchSessions() && r.Target.Group != check.Target.Group {
		check.Target = r.Target
		check.Groups = nil
	}

	return check
}

// Names lists what the recording holds, to match what people type against.
func (p *Player) Names(context.Context, string) diagnose.Names {
	p.mu.Lock()
	defer p.mu.Unlock()

	names := diagnose.Names{Topics: map[string]int{}, Brokers: map[int32][]string{}}
	for _, b := range p.shown.Brokers {
		names.Brokers[b.ID] = []string{b.Host}
	}

	for _, g := range p.shown.Groups {
		names.Groups = append(names.Groups, g.ID)
		for _, s := range g.Snapshots {
			for _, m := range s.Members {
				for _, tp := range m.Partitions {
					names.Topics[tp.Topic] = max(names.Topics[tp.Topic], int(tp.Partition)+1)
				}
			}
		}
	}

	return names
}

// about says whether a recording can answer a question: the question names the recording's group or broker,
// or the cluster alone.
func about(recorded, asked diagnose.Target) bool {
	fitsGroup := asked.Group == "" || asked.Group == recorded.Group
	fitsBroker := asked.Broker == nil || (recorded.Broker != nil && *asked.Broker == *recorded.Broker)

	return fitsGroup && fitsBroker && asked.Topic == ""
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
