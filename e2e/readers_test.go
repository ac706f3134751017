//go:build e2e && lab

package e2e

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

var (
	readersChosen  = flag.String("readers", "", "TestReaders: the readers, with commas (default all)")
	readersHealthy = flag.Duration("readers-healthy", 30*time.Minute, "TestReaders: the length of the healthy phase")
	readersFaults  = flag.String("readers-faults", "tuning", "TestReaders: tuning, held-out, held-out-2, or empty for no fault phase")
	readersApart   = flag.Duration("readers-apart", 4*time.Minute, "TestReaders: the time between the starts of two faults")
	readersLasts   = flag.Duration("readers-lasts", 8*time.Minute, "TestReaders: the time from a fault to the question about it")
)

// readersRun is real readers beside the bot.
type readersRun struct {
	t            *testing.T
	readers      []*lab.RunningReader
	w            *watcher
	events, took *log.Logger
	// asking keeps each answer under its question.
	asking sync.Mutex
}

// TestReaders runs real software beside the watcher, first healthy and then broken. It asserts that the healthy phase opens
// no thread, that each fault took and that each question is answered. The words are judged by reading threads.txt beside took.txt.
func TestReaders(t *testing.T) {
	chosen, err := lab.FindReaders(strings.FieldsFunc(*readersChosen, func(r rune) bool { return r == ',' }))
	must(t, err)
	if *readersFaults != "" {
		_, err := chosen[0].Fault(*readersFaults)
		must(t, err)
	}
	go build() // while the broker starts; newWatcher gets its result
	run := &readersRun{t: t, events: unseenLog(t, "events.log", log.Ltime|log.LUTC), took: unseenLog(t, "took.txt", 0)}
	s := &liveStage{Cluster: up(t.Context(), t, lab.Options{
		Version: "4.4.0", Name: "readers", Dir: t.ArtifactDir(), ScrapeInterval: 5 * time.Minute, NoOwnScrapes: true,
	})}
	for _, reader := range chosen {
		r, err := s.StartReader(t.Context(), reader)
		must(t, err)
		t.Cleanup(func() { run.ok(r.Stop(context.WithoutCancel(t.Context()))) })
		run.readers = append(run.readers, r)
	}
	run.each(func(_ int, r *lab.RunningReader) { run.wantHealthy(r) })
	if t.Failed() {
		return
	}
	run.startBot(s)
	defer func() {
		write(t, filepath.Join(t.ArtifactDir(), "threads.txt"), unseenThreads(run.w.slack.Journal(0)))
	}()

	run.each(run.playHealthy)
	run.events.Print("the healthy phase ends")
	run.w.wantNoCard(t, "")
	if *readersFaults != "" {
		run.each(run.playFault)
	}
}

func (run *readersRun) each(play func(i int, r *lab.RunningReader)) {
	var playing sync.WaitGroup
	for i, r := range run.readers {
		playing.Go(func() { play(i, r) })
	}
	playing.Wait()
}

// ok doesn't end the test, so that one reader's trouble leaves the others' results.
func (run *readersRun) ok(err error) bool {
	if err != nil {
		run.t.Error(err)
	}
	return err == nil
}

func (run *readersRun) startBot(s *liveStage) {
	run.w = s.newWatcher(run.t, "readers", nil)
	for _, r := range run.readers {
		if r.Connect != "" {
			addConnect(run.t, run.w.config, r.Connect)
		}
	}
	run.w.start(run.t.Context())
	run.events.Print("the bot runs")
}

func (run *readersRun) wantHealthy(r *lab.RunningReader) {
	change, err := r.WaitHealthy(run.t.Context())
	run.took.Printf("== %s is healthy: %t\nbefore %+v\nafter  %+v\n\n", r.Name, run.ok(err), change.Before, change.After)
}

// playHealthy redeploys the readers one after another in the middle third of the phase, and asks then and at its end.
func (run *readersRun) playHealthy(i int, r *lab.RunningReader) {
	end, third := time.Now().Add(*readersHealthy), *readersHealthy/3
	time.Sleep(third + third*time.Duration(i)/time.Duration(len(run.readers)))
	run.events.Printf("%s: %s", r.Name, r.Deploy)
	run.ok(r.Redeploy(run.t.Context()))
	run.ask("group " + r.Group)
	run.wantHealthy(r)
	time.Sleep(time.Until(end))
	run.askAndRecord(r, "healthy")
}

func (run *readersRun) playFault(i int, r *lab.RunningReader) {
	time.Sleep(time.Duration(i) * *readersApart)
	fault, err := r.Fault(*readersFaults)
	end := time.Now().Add(*readersLasts)
	run.events.Printf("%s: %s begins", r.Name, fault.Name)
	if !run.ok(err) || !run.ok(r.Break(run.t.Context(), fault)) {
		return
	}
	change, err := r.WaitBroken(run.t.Context(), fault)
	run.took.Printf("== %s, group %s on %s: %s took: %t\n%s\n%s\nright: %s\nbefore %+v\nafter  %+v\n\n",
		r.Name, r.Group, r.Topic, fault.Name, run.ok(err), fault.Source, fault.Text, fault.Right, change.Before, change.After)
	time.Sleep(time.Until(end))
	run.askAndRecord(r, fault.Name)
}

// askAndRecord also keeps the evidence, for the corpus.
func (run *readersRun) askAndRecord(r *lab.RunningReader, state string) {
	run.ask("group " + r.Group)
	run.ask("topic " + r.Topic)
	evidence := filepath.Join(run.t.ArtifactDir(), fmt.Sprintf("%s-%s.json.gz", r.Name, state))
	_, _, err := run.w.diagnose(run.t.Context(), evidence, "--group", r.Group)
	run.ok(err)
}

// ask waits for the private answer.
func (run *readersRun) ask(question string) {
	run.asking.Lock()
	defer run.asking.Unlock()
	run.events.Printf("ASKED %q", question)
	slack := run.w.slack
	before := len(slack.Journal(0))
	if _, err := slack.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose "+question); !run.ok(err) {
		return
	}
	ctx, cancel := context.WithTimeout(run.t.Context(), time.Minute)
	defer cancel()
	run.ok(slack.Wait(ctx, "an answer to "+question, func() bool {
		return slices.ContainsFunc(slack.Journal(0)[before:], func(e slackdouble.Entry) bool {
			return e.Message != nil && e.Message.OnlyFor != "" && strings.ContainsAny(e.Message.Terminal(), "🔴🟠🟡🟢⚪")
		})
	}))
}

// addConnect gives the cluster in a watcher's configuration a worker's address.
func addConnect(t *testing.T, config, url string) {
	t.Helper()
	text, err := os.ReadFile(config)
	must(t, err)
	before, after, found := strings.Cut(string(text), "watch: ")
	if !found {
		t.Fatalf("%s has no watcher", config)
	}
	write(t, config, fmt.Sprintf("%sconnect: {url: %q}, watch: %s", before, url, after))
}
