//go:build e2e && lab

package e2e

import (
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

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

var unseenCheck = flag.Bool("unseen-check", false, "TestUnseenIncidents only checks that the faults take: short times, and no bot")

// unseenRun is one run of all incidents.
type unseenRun struct {
	t *testing.T
	// w is nil in a check.
	w            *watcher
	events, took *log.Logger
	// lasts is the usual length of an incident; answer is what is left of it after the question.
	healthy, apart, lasts, answer time.Duration
}

// TestUnseenIncidents re-creates twelve public incidents that the rules were not written for. It takes 30 minutes, and
// asserts only that each fault took. The answers are judged by reading threads.txt beside took.txt and events.log.
func TestUnseenIncidents(t *testing.T) {
	r := &unseenRun{
		t: t, events: unseenLog(t, "events.log", log.Ltime|log.LUTC), took: unseenLog(t, "took.txt", 0),
		// Starts that are further apart would not fit into half an hour.
		healthy: 6 * time.Minute, apart: 35 * time.Second, lasts: 8 * time.Minute, answer: 30 * time.Second,
	}
	if *unseenCheck {
		r.healthy, r.apart, r.lasts, r.answer = 25*time.Second, time.Second, 90*time.Second, 0
	} else {
		go build() // while the brokers start; newWatcher gets its result
	}
	s := startUnseenStage(t)
	var shapes []unseenShape
	for _, incident := range unseenSideBySide {
		shapes = append(shapes, incident.shape)
	}
	apps := startUnseenApps(t, s, slices.Concat(shapes, []unseenShape{unseenLast.shape}, unseenBystanders))
	r.events.Print("the applications run")
	if !*unseenCheck {
		time.Sleep(10 * time.Second) // the groups form
		r.w = s.newWatcher(t, "unseen", nil)
		r.w.start(t.Context())
		r.events.Print("the bot runs")
		defer func() { write(t, filepath.Join(t.ArtifactDir(), "threads.txt"), unseenThreads(r.w.slack.Journal(0))) }()
	}
	time.Sleep(r.healthy)

	var playing sync.WaitGroup
	for i, incident := range unseenSideBySide {
		playing.Go(func() {
			time.Sleep(time.Duration(i) * r.apart)
			r.play(incident, apps[i])
			r.mend(incident, apps[i])
		})
	}
	playing.Wait()
	for _, a := range apps[len(shapes)+1:] {
		r.took.Printf("== %s, a bystander\n%s\n\n", a.group, r.wantHealthy(a))
	}
	time.Sleep(10 * time.Second) // the last mended group forms
	if *unseenCheck {
		r.lasts /= 2
	}
	r.play(unseenLast, apps[len(shapes)])
}

func startUnseenStage(t *testing.T) *liveStage {
	t.Helper()
	s := &liveStage{Cluster: up(t.Context(), t, lab.Options{
		Version: "4.4.0", Brokers: 3, Name: "unseen", Dir: t.ArtifactDir(), ScrapeInterval: 5 * time.Minute, NoOwnScrapes: true,
	})}
	var err error
	s.client, err = kgo.NewClient(kgo.SeedBrokers(strings.Split(s.Info().Bootstrap, ",")...), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerBatchMaxBytes(64<<10), kgo.MaxBufferedRecords(100_000))
	must(t, err)
	t.Cleanup(s.client.Close)
	s.admin = kadm.NewClient(s.client)
	return s
}

// unseenLog writes an artifact line by line, so that a broken run leaves what it had.
func unseenLog(t *testing.T, name string, flags int) *log.Logger {
	t.Helper()
	file, err := os.Create(filepath.Join(t.ArtifactDir(), name))
	must(t, err)
	t.Cleanup(func() { _ = file.Close() })
	return log.New(file, "", flags)
}

// measure tries again, since a broker may just have gone.
func (r *unseenRun) measure(a *unseenApp) (unseenSample, bool) {
	s, err := a.sample()
	if err != nil {
		s, err = a.sample()
	}
	a.check(err)
	return s, err == nil
}

func (r *unseenRun) wantHealthy(a *unseenApp) unseenSample {
	const seconds = 20 // a few commit intervals
	s, ok := r.measure(a)
	if ok && (s.state != "Stable" || len(s.members) != a.members || s.leaderless > 0 || s.lag() > int64(seconds*a.rate*len(a.topics))) {
		r.t.Errorf("%s is not healthy: %s", a.group, s)
	}
	return s
}

func (r *unseenRun) play(incident unseenIncident, a *unseenApp) {
	lasts := r.lasts
	if !*unseenCheck {
		lasts += incident.longer
	}
	before, began := r.wantHealthy(a), time.Now()
	r.events.Printf("%s: the incident begins", a.group)
	incident.begin(a, lasts)
	r.events.Printf("%s: the fault is in place", a.group)
	time.Sleep(time.Until(began.Add(lasts / 2)))
	middle, hasMiddle := r.measure(a)
	time.Sleep(time.Until(began.Add(lasts - r.answer)))
	if r.w != nil {
		r.events.Printf("%s: ASKED %q", a.group, incident.question)
		_, err := r.w.slack.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose "+incident.question)
		a.check(err)
	}
	time.Sleep(time.Until(began.Add(lasts)))
	after, hasAfter := r.measure(a)
	// A partition that lost its leader by accident leaves no offsets to compare.
	measured := hasMiddle && hasAfter && before.end != nil && len(middle.end) == len(after.end) && (after.end != nil || a.replicas != nil)
	took := measured && incident.took(unseenChange{before, middle, after})
	if !took {
		r.t.Errorf("%s: the fault did not take; see took.txt", a.group)
	}
	r.took.Printf("== %s on %s: took %t\n%s\n%s\nright: %s\nuseful: %s\nbefore   %s\nhalf-way %s\nafter    %s\n\n",
		a.group, strings.Join(a.topics, ", "), took, incident.source, incident.account, incident.right, incident.useful, before, middle, after)
	r.events.Printf("%s: the incident ends", a.group)
}

// mend keeps an incident from blurring the last one.
func (r *unseenRun) mend(incident unseenIncident, a *unseenApp) {
	a.writes.Store(int32(a.rate))
	a.handle(unseenTaking(0))
	if incident.restart {
		a.roll(unseenRelease{}, 0)
	}
	r.events.Printf("%s: mended, consumers replaced: %t", a.group, incident.restart)
}

// unseenThreads gives every message and edit in full, by thread. A private answer stands under the question before it.
func unseenThreads(changeLog []slackdouble.Entry) string {
	var threads []*strings.Builder
	open := func(title string) *strings.Builder {
		thread := new(strings.Builder)
		fmt.Fprintf(thread, "======== %s\n\n", title)
		threads = append(threads, thread)
		return thread
	}
	var asked *strings.Builder
	byRoot := map[string]*strings.Builder{}
	for _, e := range changeLog {
		at := e.At.UTC().Format(time.TimeOnly)
		if e.Kind == slackdouble.Commanded {
			asked = open(fmt.Sprintf("ASKED at %s: %s", at, e.Detail))
		}
		if !slices.Contains([]slackdouble.Kind{slackdouble.Posted, slackdouble.Edited, slackdouble.Private, slackdouble.Deleted}, e.Kind) {
			continue
		}
		root, what := e.Message.TS, "card"
		if e.Message.ThreadTS != "" {
			root, what = e.Message.ThreadTS, "reply"
		}
		if e.Message.OnlyFor != "" {
			what = "answer (asked)"
		}
		if strings.Contains(e.Message.Text, mention) {
			what += ", with a mention"
		}
		switch {
		case byRoot[root] != nil:
		case e.Message.OnlyFor != "" && asked != nil:
			byRoot[root] = asked
		default:
			byRoot[root] = open("thread opened at " + at)
		}
		fmt.Fprintf(byRoot[root], "--- %s %s: %s\n%s\n\n", at, e.Kind, what, e.Message.Terminal())
	}
	var all strings.Builder
	for _, thread := range threads {
		all.WriteString(thread.String())
	}
	return all.String()
}
