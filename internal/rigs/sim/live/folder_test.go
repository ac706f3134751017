//go:build long

package live

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/judge"
)

// The run of a test has one group with one busy partition, and a lead-in of 5 minutes.
const (
	from    = draw.LeadIn - 5*time.Minute
	faultAt = draw.LeadIn + 10*time.Minute
)

var start = time.Date(2026, 1, 2, 0, 0, 0, 0, time.Local)

// folder writes what a run would leave.
type folder struct {
	Recording
	t    *testing.T
	logs map[string]*strings.Builder
}

func newFolder(t *testing.T, until time.Duration, events ...draw.Event) *folder {
	g := draw.Group{
		Name: "orders01", Topic: "events01.v1", Seed: 1, Shares: []float64{1}, ReplicationFactor: 3, Traffic: draw.Traffic{Shape: draw.Steady, Rate: 30},
		Members: 1, Client: draw.Librdkafka, Work: time.Millisecond, Batch: 500, Order: draw.InTurn, Commits: draw.AutoCommit, Protocol: draw.Eager, Events: events,
	}
	return &folder{t: t, logs: map[string]*strings.Builder{commitsLog: {}}, Recording: Recording{
		Folder: t.TempDir(), Scenario: draw.Scenario{Groups: []draw.Group{g}}, Start: start, From: from, End: draw.End, Until: until,
		Transcripts: map[Opener][]judge.Message{ByWatcher: nil},
	}}
}

func (f *folder) open(name string) *strings.Builder {
	if f.logs[name] == nil {
		f.logs[name] = &strings.Builder{}
	}
	return f.logs[name]
}

func (f *folder) report(name string, at time.Duration, kind reportKind, words ...string) {
	writeReportAt(f.open(name), start.Add(at), kind, words...)
}

// logLine writes as a broker or a Java client does.
func (f *folder) logLine(name string, at time.Duration, text string) {
	fmt.Fprintf(f.open(name), "[%s] INFO %s\n", start.Add(at).Format("2006-01-02 15:04:05,000"), text)
}

// keepUp lets a process finish and commit each second's records.
func (f *folder) keepUp(name string, since, until time.Duration) {
	t := newTopic(f.Scenario.Groups[0], from)
	for at := since; at <= until; at += time.Second {
		offset := fmt.Sprint(t.ends[0][at/time.Second] - t.skipped[0])
		f.report(name, at+30*time.Millisecond, done, "0", offset)
		f.report(name, at+30*time.Millisecond, idle)
		f.report(commitsLog, at+40*time.Millisecond, committed, "0", offset)
	}
}

func (f *folder) mention(at time.Duration) {
	f.Transcripts[ByWatcher] = append(f.Transcripts[ByWatcher], judge.Message{At: at, Thread: at.String(), IsCard: true, Mentions: true, Lines: []string{"🔴 orders01"}})
}

const brokerLog = "../../run/play/broker-2/out.log"

func (f *folder) load() *Run {
	f.t.Helper()
	for name, text := range f.logs {
		path := filepath.Join(f.Folder, consumersFolder, "orders01", name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			f.t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text.String()), 0o600); err != nil {
			f.t.Fatal(err)
		}
	}
	if err := f.save(); err != nil {
		f.t.Fatal(err)
	}
	run, err := Load(f.Folder)
	if err != nil {
		f.t.Fatal(err)
	}
	return run
}
