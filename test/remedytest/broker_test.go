//go:build lab

package remedytest

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// brokerFault shows in a broker's own counters, or stops the broker. So each has a broker to itself.
type brokerFault struct {
	name  string
	slots int
	// ofGroup asks about the app's group instead of the broker.
	ofGroup bool
	// warning asks before the harm, which the step is meant to prevent.
	warning bool
	begin   func(*site)
	// harm lets the fault go on for a while, and measures it.
	harm   func(*site) float64
	figure string
	// cures are carried out one after the other.
	cures []cure
}

type cure struct {
	step string
	// blind is a step that an account without ACLs on groups must get, with the same value.
	blind    string
	carryOut func(*site, richtext.Step)
	// lookAlike is another brokerFault, or afterRestart.
	lookAlike string
}

// afterRestart is the diagnosis of a healthy broker that was just restarted.
const afterRestart = "restart"

const thrashedSlots = 32

var brokerFaults = []brokerFault{
	{
		name: "thrashing", slots: thrashedSlots, begin: thrash, harm: countWave, figure: "FETCH_SESSION_ID_NOT_FOUND",
		cures: []cure{{"cache-thrash/raise-slots", "cache-thrash/raise-slots", restartAsPrinted, afterRestart}},
	},
	{
		name: "saturated", slots: 32, begin: func(s *site) { s.startReaders(48) }, harm: countSessionless, figure: "consumers without a session",
		cures: []cure{{"cache-saturated/raise-slots", "cache-saturated/raise-slots", restartAsPrinted, "stale-sessions"}},
	},
	{name: "stale-sessions", slots: 32, harm: countSessionless, begin: func(s *site) {
		s.startReaders(8)
		for range 60 {
			s.visit(false)
		}
	}},
	{
		name: "near-limit", slots: 64, warning: true, begin: func(s *site) { s.startReaders(52); s.sleep(15) },
		harm: deployBeside, figure: "consumers without a session in a deploy",
		cures: []cure{{"cache-near-limit/plan-slots", "", restartAsPrinted, "stale-sessions"}},
	},
	{
		name: "disabled", slots: 7, begin: func(s *site) { s.startReaders(8) }, harm: countSessionless, figure: "consumers without a session",
		cures: []cure{{"sessions-disabled/set-the-default", "", restartAsPrinted, afterRestart}},
	},
	{
		name: "leak", begin: startLeak, harm: func(s *site) float64 { return s.watchGrowth(sessions, 40) }, figure: "sessions added",
		cures: []cure{{"leaking-client/stop-the-suspect", "", func(s *site, _ richtext.Step) { s.tidy.Store(true) }, "short-lived"}},
	},
	{
		name: "short-lived", slots: 32, begin: startVisitors, harm: countRefused, figure: "newcomers refused a session",
		cures: []cure{
			{"dead-session-turnover/find-the-short-lived", "", func(s *site, _ richtext.Step) { s.tidy.Store(true); s.sleep(100) }, "leak"},
		},
	},
	{
		name: "outsider", ofGroup: true, figure: rejections.name,
		begin: func(s *site) { s.startPair(); s.sleep(15); outsider.round(s.app, 0) },
		harm:  func(s *site) float64 { return s.watchGrowth(rejections, 40) },
		cures: []cure{{"stray-commits/own-group-id", "", func(s *site, st richtext.Step) { moveToOwnGroup(3)(s.app, st); s.sleep(3) }, "frozen-broker"}},
	},
	{
		name: "frozen-broker", ofGroup: true, begin: func(s *site) { s.startPair(); s.startReaders(8) }, harm: freezeBroker, figure: evictions.name,
		cures: []cure{{"coordinator-trouble/longer-session", "", func(s *site, st richtext.Step) { setAsPrinted(s.app, st); s.sleep(8) }, "outsider"}},
	},
	{
		name: "lost-metadata", ofGroup: true, begin: loseMetadata, harm: func(s *site) float64 { return s.watchGrowth(lagGrowth, 30) }, figure: lagGrowth.name,
		cures: []cure{{"group-metadata-lost/restart-consumers", "", func(s *site, _ richtext.Step) { s.redeploy(nil) }, "frozen-broker"}},
	},
}

// site is a broker with one app, whose consumers may be in several groups.
type site struct {
	*app
	*hearing
	topicID [16]byte
	// tidy makes raw clients close their fetch sessions.
	tidy    atomic.Bool
	refused atomic.Int64
	// waveAfter is how long the first wave of evictions took to come.
	waveAfter time.Duration
}

var (
	sessions      = metric(`name="NumIncrementalFetchSessions"`)
	sessionErrors = metric(`_Count\{error="FETCH_SESSION_ID_NOT_FOUND"`)
)

// metric reads a series from the broker's exporter; one that isn't there yet is 0.
func metric(series string) figure {
	line := regexp.MustCompile(`(?m)^[^#].*` + series + `.* (\S+)$`)
	return figure{series, func(a *app) float64 {
		req, err := http.NewRequestWithContext(a.t.Context(), http.MethodGet, "http://"+a.Info().Brokers[0].Metrics+"/metrics", nil)
		check(a.t, err)
		resp, err := http.DefaultClient.Do(req)
		check(a.t, err)
		defer resp.Body.Close()
		page, err := io.ReadAll(resp.Body)
		check(a.t, err)
		m := line.FindSubmatch(page)
		if m == nil {
			return 0
		}
		n, err := strconv.ParseFloat(string(m[1]), 64)
		check(a.t, err)
		return n
	}}
}

func (s *site) watchGrowth(f figure, seconds time.Duration) float64 {
	before := f.read(s.app)
	s.sleep(seconds)
	return f.read(s.app) - before
}

func thrash(s *site) {
	stop, err := s.ThrashCache(s.t.Context(), s.Info().Slots)
	check(s.t, err)
	s.t.Cleanup(stop)
}

// countWave waits for the first wave of evictions, and after the cure for as long again.
func countWave(s *site) float64 {
	began, before := time.Now(), sessionErrors.read(s.app)
	if s.waveAfter == 0 {
		for sessionErrors.read(s.app) == before && time.Since(began) < 5*time.Minute {
			s.sleep(8)
		}
		s.sleep(15)
		s.waveAfter = time.Since(began)
		return sessionErrors.read(s.app) - before
	}
	sleep(s.t, s.waveAfter)
	// Clients that hadn't survived the restart would get no errors either.
	held := sessions.read(s.app)
	s.t.Logf("%.0f sessions after %.0f s", held, s.waveAfter.Seconds())
	if held <= thrashedSlots {
		s.t.Error("no more clients have a session than before")
	}
	return sessionErrors.read(s.app) - before
}

func (s *site) startPair() {
	s.feed(s.topic, 1, 0, 1, 2, 3)
	s.join(1, 2)
}

// startReaders adds consumers with one partition each, four to a group.
func (s *site) startReaders(n int) {
	var numbers []int
	for first := 100 + len(s.members); len(numbers) < n; {
		number := first + len(numbers)
		s.own[number] = settings{"group.id": fmt.Sprintf("readers-%d", number/partitions)}
		numbers = append(numbers, number)
	}
	s.join(numbers...)
	s.sleep(12)
}

func countSessionless(s *site) float64 {
	s.sleep(20)
	return float64(len(s.members)) - sessions.read(s.app)
}

// deployBeside runs a quarter more consumers for a while.
func deployBeside(s *site) float64 {
	usual := len(s.members)
	s.startReaders(usual / 4)
	without := float64(len(s.members)) - sessions.read(s.app)
	s.end("close", s.running()[usual:]...)
	s.sleep(4)
	return without
}

// fetchOnce opens a fetch session, and says whether it got one.
func (s *site) fetchOnce(client *kgo.Client, closeSession bool) (granted bool, err error) {
	req := kmsg.NewPtrFetchRequest()
	req.SessionEpoch = 0
	req.Topics = []kmsg.FetchRequestTopic{{TopicID: s.topicID, Partitions: []kmsg.FetchRequestTopicPartition{kmsg.NewFetchRequestTopicPartition()}}}
	resp, err := req.RequestWith(s.t.Context(), client.SeedBrokers()[0])
	if err != nil {
		return false, err
	}
	if closeSession && resp.SessionID != 0 {
		req.SessionID, req.SessionEpoch = resp.SessionID, -1
		_, err = req.RequestWith(s.t.Context(), client.SeedBrokers()[0])
	}
	return resp.SessionID != 0, err
}

// visit connects, fetches once and goes, as a cron job does.
func (s *site) visit(closeSession bool) {
	client, err := kgo.NewClient(kgo.SeedBrokers(s.Info().Bootstrap))
	if err != nil {
		s.t.Error(err)
		return
	}
	defer client.Close()
	if granted, err := s.fetchOnce(client, closeSession); err == nil && !granted {
		s.refused.Add(1)
	}
}

// repeat calls do until the test ends.
func (s *site) repeat(every time.Duration, do func()) {
	var running sync.WaitGroup
	s.t.Cleanup(running.Wait)
	running.Go(func() {
		for tick := time.Tick(every); s.t.Context().Err() == nil; <-tick {
			do()
		}
	})
}

func startVisitors(s *site) {
	s.startReaders(8)
	s.repeat(time.Second, func() { s.visit(s.tidy.Load()) })
	// One wave of evictions counts as a burst; it takes two to show that newcomers keep being refused.
	// The second begins after 240 s, and lasts until the visitors have hit every shard often enough.
	s.sleep(280)
}

func countRefused(s *site) float64 {
	refused := figure{read: func(*app) float64 { return float64(s.refused.Load()) }}
	return s.watchGrowth(refused, 40)
}

// startLeak plays Sarama 1.26.0, which is too old for this broker. Unlike the real one, it gives its name.
func startLeak(s *site) {
	s.startReaders(8)
	client, err := kgo.NewClient(kgo.SeedBrokers(s.Info().Bootstrap), kgo.SoftwareNameAndVersion("sarama", "1.26.0"))
	check(s.t, err)
	s.t.Cleanup(client.Close)
	s.repeat(200*time.Millisecond, func() { _, _ = s.fetchOnce(client, s.tidy.Load()) })
}

// freezeBroker does so three times: whether members expire is a race with their queued heartbeats.
func freezeBroker(s *site) float64 {
	before, broker := evictions.read(s.app), s.Info().Brokers[0]
	for range 3 {
		check(s.t, broker.Signal(syscall.SIGSTOP))
		time.Sleep(26 * time.Second) // a shorter freeze can hide between two scrapes
		check(s.t, broker.Signal(syscall.SIGCONT))
		s.sleep(16)
	}
	return evictions.read(s.app) - before
}

// loseMetadata deletes __consumer_offsets under a KIP-848 group, whose consumers nobody restarts.
func loseMetadata(s *site) {
	delete(s.config, "session.timeout.ms")
	delete(s.config, "heartbeat.interval.ms")
	s.config["group.protocol"], s.config["app.unsupervised"] = "consumer", "1"
	s.startPair()
	s.sleep(25)
	check(s.t, s.StopBroker(s.t.Context(), 1, syscall.SIGTERM))
	folders, err := filepath.Glob(filepath.Join(s.Info().Dir, "broker-1", "data", "__consumer_offsets-*"))
	check(s.t, err)
	for _, folder := range folders {
		check(s.t, os.RemoveAll(folder))
	}
	check(s.t, s.StartBroker(s.t.Context(), 1))
	s.sleep(10)
}

func restartAsPrinted(s *site, st richtext.Step) {
	key, value := settingOf(st)
	check(s.t, s.Reconfigure(lab.Setting{Broker: 1, Key: key, Value: value}))
	check(s.t, s.StopBroker(s.t.Context(), 1, syscall.SIGTERM))
	check(s.t, s.StartBroker(s.t.Context(), 1))
	s.sleep(25) // every consumer gets one error from the restart
	s.hear(afterRestart, diagnose.Target{Broker: new(int32(1))})
}

// hear asks with and without ACLs on groups, and keeps both answers under a name.
func (s *site) hear(name string, target diagnose.Target) answers {
	a := answers{s.ask(s.t, name, target), s.askWith(s.t, s.blindRunner, name+"-blind", target)}
	s.t.Logf("%s: %s; without ACLs on groups %s", name, a.full, a.blind)
	s.said[name] = a
	return a
}

type answers struct{ full, blind advice }

// hearing gathers what was printed for each fault, to be held against the look-alikes in the end.
type hearing struct {
	said   map[string]answers
	checks []func(*testing.T)
}

func (h *hearing) play(t *testing.T, f brokerFault) {
	st := startStage(t, f.slots)
	s := &site{app: newApp(t, st, f.name, map[string]*jvm{"": st.startJVM(t, f.name)}), hearing: h}
	created, err := s.admin.CreateTopic(t.Context(), partitions, 1, nil, s.topic)
	check(t, err)
	s.topicID = created.ID
	f.begin(s)
	target := diagnose.Target{Broker: new(int32(1))}
	if f.ofGroup {
		target = diagnose.Target{Group: s.name}
	}
	var said answers
	if f.warning {
		said = s.hear(f.name, target)
	}
	before := f.harm(s)
	if !f.warning {
		said = s.hear(f.name, target)
	}
	for _, c := range f.cures {
		step := said.full.require(t, c.step)
		c.carryOut(s, step)
		requireBetter(t, step, f.figure, before, f.harm(s))
		h.checks = append(h.checks, func(t *testing.T) {
			other, played := h.said[c.lookAlike]
			if !played {
				t.Errorf("the look-alike %s wasn't played", c.lookAlike)
				return
			}
			other.full.forbid(t, c.lookAlike, step)
			if c.blind == "" {
				return
			}
			t.Run(f.name+"-blind", func(t *testing.T) {
				variant := said.blind.require(t, c.blind)
				if variant.View.Command != step.View.Command {
					t.Errorf("it says %s, but %s was played", variant.View.Command, step.View.Command)
				}
				other.blind.forbid(t, c.lookAlike, variant)
			})
		})
	}
}

func (h *hearing) checkLookAlikes(t *testing.T) {
	for _, compare := range h.checks {
		compare(t)
	}
}

func TestBrokerRemedies(t *testing.T) {
	h := hearing{said: map[string]answers{}}
	for _, f := range brokerFaults {
		t.Run(f.name, func(t *testing.T) { h.play(t, f) })
	}
	h.checkLookAlikes(t)
}
