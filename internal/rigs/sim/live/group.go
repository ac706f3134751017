package live

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/driver"
)

// startSpread is the time over which the groups start, so that their JVMs and their timers don't all fall together.
const startSpread = 40 * time.Second

// group has the real processes of a drawn group.
type group struct {
	draw.Group
	stage  *stage
	driver *driver.Driver
	topic  topic
	// processes are those that run, and launched counts all.
	processes []*process
	launched  int
	// told is the command with the conditions that they have.
	told string
}

func (s *stage) planGroup(drawn draw.Group) *group {
	g := &group{Group: drawn, stage: s, topic: newTopic(drawn, s.From)}
	g.driver = driver.New(drawn, g.topic.ends, &s.clock, g.launch)
	g.tellConditions()
	if !g.IsJob {
		s.clock.At(s.From+startSpread*time.Duration(g.Number)/draw.GroupsPerSeed, func() { g.driver.Scale(g.Members) })
	}
	for _, e := range g.Events {
		if e.At < s.From { // a job's run
			e.At, e.Lasts = s.From, e.End()-s.From
		}
		if e.Lasts > 0 {
			s.clock.At(e.At, func() { g.driver.Inject(e) })
		}
	}
	return g
}

// launch ends the run if it can't start a process.
func (g *group) launch(spec driver.Spec) driver.Process {
	g.launched++
	var p driver.Process
	log, err := openLog(filepath.Join(g.stage.Folder, consumersFolder, g.Name, fmt.Sprintf("%03d.log", g.launched)))
	switch {
	case err != nil:
	case spec.SkipsSync:
		p, err = g.startUnsynced(spec, log)
	default:
		p, err = g.startProcess(spec, log)
	}
	if err != nil {
		g.stage.fail(fmt.Errorf("starting a consumer of %s: %w", g.Name, err))
		return nil
	}
	writeReport(log, started, "127."+spec.Host)
	return p
}

func openLog(path string) (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	return os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
}

// tellConditions passes on what the driver has changed.
func (g *group) tellConditions() {
	c := g.driver.Conditions
	command := fmt.Sprint("conditions ", c.Work.Microseconds(), g.stage.Start.Add(c.DependencyBack).UnixMilli(),
		" ", g.locate(c.Blocked), " ", g.locate(c.Poison), " ", c.Poison != nil && c.Poison.Clean)
	if command == g.told {
		return
	}
	g.told = command
	for _, p := range g.processes {
		p.send(command)
	}
}

func (g *group) locate(r *driver.BadRecord) string {
	if r == nil {
		return "-1 0"
	}
	return fmt.Sprint(r.Partition, r.Offset-g.topic.skipped[r.Partition])
}
