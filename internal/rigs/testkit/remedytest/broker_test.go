//go:build lab

package remedytest

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/lab"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// brokerFault shows in a broker's own counters, or stops the broker. So each has a broker to itself.
type brokerFault struct {
	name  string
	slots int
	begin func(*site)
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
	carryOut func(*site, playbooks.Step)
	// lookAlike is another brokerFault, or afterRestart.
	lookAlike string
}

// afterRestart is the diagnosis of a healthy broker that was just restarted.
const afterRestart = "restart"

var brokerFaults = []brokerFault{
	{
		name: "saturated", slots: 32, begin: func(s *site) { s.startReaders(48) }, harm: countSessionless, figure: "consumers without a session",
		cures: []cure{{"cache-saturated/raise-slots", "cache-saturated/raise-slots-by-connections", restartAsPrinted, "stale-sessions"}},
	},
	{name: "stale-sessions", slots: 32, harm: countSessionless, begin: func(s *site) {
		s.startReaders(8)
		for range 60 {
			s.visit()
		}
	}},
}

// site is a broker with one app, whose consumers may be in several groups.
type site struct {
	*app
	*hearing
	topicID [16]byte
}

var sessions = metric(`name="NumIncrementalFetchSessions"`)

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

// visit opens a fetch session and goes, as a cron job does.
func (s *site) visit() {
	client, err := kgo.NewClient(kgo.SeedBrokers(s.Info().Bootstrap))
	check(s.t, err)
	defer client.Close()
	req := kmsg.NewPtrFetchRequest()
	req.SessionEpoch = 0
	req.Topics = []kmsg.FetchRequestTopic{{TopicID: s.topicID, Partitions: []kmsg.FetchRequestTopicPartition{kmsg.NewFetchRequestTopicPartition()}}}
	_, err = req.RequestWith(s.t.Context(), client.SeedBrokers()[0])
	check(s.t, err)
}

func restartAsPrinted(s *site, st playbooks.Step) {
	key, value := settingOf(st)
	check(s.t, s.Reconfigure(lab.Setting{Broker: 1, Key: key, Value: value}))
	check(s.t, s.StopBroker(s.t.Context(), 1, syscall.SIGTERM))
	check(s.t, s.StartBroker(s.t.Context(), 1))
	s.sleep(25) // every consumer gets one error from the restart
	s.said[afterRestart] = s.ask(s.t, afterRestart, diagnose.Target{Broker: new(int32(1))})
}

// hearing gathers what was printed for each fault, to be held against the look-alikes in the end.
type hearing struct {
	said   map[string]advice
	checks []func(*testing.T)
}

func (h *hearing) play(t *testing.T, f brokerFault) {
	st := startStage(t, f.slots)
	s := &site{app: newApp(t, st, f.name, map[string]*jvm{"": st.startJVM(t, f.name)}), hearing: h}
	created, err := s.admin.CreateTopic(t.Context(), partitions, 1, nil, s.topic)
	check(t, err)
	s.topicID = created.ID
	f.begin(s)
	before := f.harm(s)
	target := diagnose.Target{Broker: new(int32(1))}
	said := s.ask(t, f.name, target)
	blind := s.askWith(t, s.blindRunner, f.name+"-blind", target)
	h.said[f.name] = said
	t.Logf("%s; without ACLs on groups %s", said, blind)
	for _, c := range f.cures {
		step := said.require(t, c.step)
		c.carryOut(s, step)
		requireBetter(t, step, f.figure, before, f.harm(s))
		h.checks = append(h.checks, func(t *testing.T) {
			if c.blind != "" {
				t.Run(c.blind, func(t *testing.T) {
					if got := blind.require(t, c.blind).View.Command; got != step.View.Command {
						t.Errorf("it says %s, but %s was played", got, step.View.Command)
					}
				})
			}
			if other, played := h.said[c.lookAlike]; played {
				other.forbid(t, c.lookAlike, step)
			} else {
				t.Errorf("the look-alike %s wasn't played", c.lookAlike)
			}
		})
	}
}

func (h *hearing) checkLookAlikes(t *testing.T) {
	for _, compare := range h.checks {
		compare(t)
	}
}

func TestBrokerRemedies(t *testing.T) {
	h := hearing{said: map[string]advice{}}
	for _, f := range brokerFaults {
		t.Run(f.name, func(t *testing.T) { h.play(t, f) })
	}
	h.checkLookAlikes(t)
}
