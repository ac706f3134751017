//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// basic is one fault of the basics and what everybody has to be told.
type basic struct {
	scenario string
	class    diagnose.Class
	// says is what the card's headline must say.
	says string
	// code is the exit code of diagnose.
	code int
	// unseen: a single command cannot know it. It sees the other class instead.
	unseen diagnose.Class
	// established: the group has to be older than the bot's watch, and than a trial run. A lone
	// consumer that came and went within minutes is nobody's outage.
	established bool
	// calm is the time to wait before the fault. A loss within 90 s of a broker's outage belongs to that thread.
	calm time.Duration
}

func basics() []basic {
	return []basic{
		{scenario: "empty-group", class: diagnose.GroupWithoutMembers, says: "has no consumers", code: 10, established: true},
		{scenario: "broker-down", class: diagnose.BrokerDown, says: "Broker 3 is ", code: 10},
		{scenario: "under-min-isr", class: diagnose.UnderReplicated, says: "Producers can't write to ", code: 10},
		{scenario: "no-controller", class: diagnose.ControllerTrouble, says: "The cluster has no active controller", code: 10},
		{scenario: "two-incidents", class: diagnose.ProcessGone, says: "lost a consumer", code: 10, calm: 100 * time.Second},
		// How full the disk was only the watcher remembers.
		{scenario: "disk-full", class: diagnose.DiskFull, says: "disk was full", code: 10, unseen: diagnose.BrokerDown},
		{scenario: "kafka-down", class: diagnose.KafkaUnreachable, says: "I can't reach Kafka", code: 1},
	}
}

// TestBasics breaks what every answer rests on, on one cluster, one after another, and
// asks in each way that people have: by an alert through Prometheus and Alertmanager,
// by `diagnose` without arguments, and by group where there is one.
func TestBasics(t *testing.T) {
	for _, version := range versions() {
		for round := range rounds() {
			t.Run(fmt.Sprintf("%s/round-%d", version, round+1), func(t *testing.T) { playBasics(t, version) })
		}
	}
}

func playBasics(t *testing.T, version string) {
	ctx, cancel := context.WithTimeout(t.Context(), 23*time.Minute)
	defer cancel()
	dir := t.TempDir()
	if err := os.MkdirAll(recordings(), 0o755); err != nil {
		t.Fatal(err)
	}
	rules, err := shortRules(dir, true)
	if err != nil {
		t.Fatal(err)
	}
	c := up(ctx, t, lab.Options{
		Version: version, Brokers: 3, Controllers: 3, SmallDisk: 3, Name: "basics", Dir: dir, RulesFile: rules,
		Set:            []lab.Setting{{Key: "replica.lag.time.max.ms", Value: "3000"}},
		ScrapeInterval: 3 * time.Second, NoOwnScrapes: true, HeapMB: 300,
	})
	slack, err := slackdouble.Start("127.0.0.1:0", slackdouble.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(slack.Close)
	b := newBot(t, dir, slack, site{c, time.Minute})
	b.start(ctx)
	if err := c.ScrapeBot(b.addr); err != nil {
		t.Fatal(err)
	}
	if err := c.SetWebhook(ctx, "http://"+b.addr+"/webhook/alertmanager", webhookToken); err != nil {
		t.Fatal(err)
	}
	for _, s := range basics() {
		t.Run(s.scenario, func(t *testing.T) { s.play(ctx, t, c, b, slack) })
	}
	b.stop(syscall.SIGTERM)
}

// play breaks the cluster, asks while the fault is there, and lets it be fixed.
func (s basic) play(ctx context.Context, t *testing.T, c *lab.Cluster, b *bot, slack *slackdouble.Server) {
	effect, looked, ended := make(chan lab.Truth, 1), make(chan struct{}), make(chan error, 1)
	ready, watched := make(chan struct{}), make(chan struct{})
	began := time.Now()
	go func() {
		_, err := c.Run(ctx, s.scenario, lab.Params{
			Hold: 10 * time.Minute, Release: looked, Record: filepath.Join(recordings(), s.scenario+"-"+c.Info().Version),
			OnEvent: func(event string, truth lab.Truth) {
				switch {
				case event == lab.EventReady && s.established:
					close(ready)
					<-watched
				case event == lab.EventReady:
					time.Sleep(s.calm)
				case event == lab.EventEffect:
					effect <- truth
				}
			},
		})
		ended <- err
	}()
	if s.established {
		select {
		case <-ready:
		case err := <-ended:
			t.Fatalf("the scenario ended early: %v", err)
		}
		b.stop(syscall.SIGTERM)
		b.start(ctx)
		time.Sleep(40 * time.Second)
		close(watched)
	}
	select {
	case truth := <-effect:
		s.ask(ctx, t, b, truth)
		s.alerted(ctx, t, b, slack, truth, began)
	case err := <-ended:
		t.Fatalf("the scenario ended early: %v", err)
	}
	close(looked)
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// ask runs diagnose without arguments, and by group where there is one. Brokers need
// some seconds to notice that another is dead.
func (s basic) ask(ctx context.Context, t *testing.T, b *bot, truth lab.Truth) {
	questions := map[string][]string{"cluster": nil}
	if g := truth.Subject.Group; g != "" {
		questions = map[string][]string{"group": {"--group", g}}
	}
	want := []string{string(s.class), string(s.unseen)}
	for name, args := range questions {
		var got []string
		var code int
		for deadline := time.Now().Add(90 * time.Second); time.Now().Before(deadline); {
			r, exit, err := b.diagnose(ctx, filepath.Join(recordings(), s.scenario+"-"+name+"-"+truth.Version+".evidence.json"), args...)
			if err != nil {
				t.Fatal(err)
			}
			got, code = nil, exit
			for _, f := range r.Findings {
				got = append(got, f.Class)
				if f.Class == string(diagnose.Quiet) {
					t.Errorf("by %s: quiet", name)
				}
			}
			if slices.Contains(want, got[0]) {
				break
			}
		}
		if !slices.Contains(want, got[0]) || code != s.code {
			t.Errorf("by %s: %v with exit code %d, want %s with %d", name, got, code, s.class, s.code)
		}
	}
}

// alerted waits for a thread that an alert began and whose card names the fault.
func (s basic) alerted(ctx context.Context, t *testing.T, b *bot, slack *slackdouble.Server, truth lab.Truth, began time.Time) {
	ctx, cancel := context.WithTimeout(ctx, 4*time.Minute)
	defer cancel()
	says := s.says
	if says == "" {
		entry, _ := diagnose.Lookup(s.class)
		says = entry.Headline
	}
	var roots []string
	err := slack.Wait(ctx, "a card that says “"+says+"”", func() bool {
		roots = nil
		for _, m := range slack.Messages(slackdouble.DefaultChannel) {
			if m.ThreadTS != "" {
				continue
			}
			roots = append(roots, m.Text)
			if strings.Contains(m.Text, says) && (truth.Subject.Group == "" || strings.Contains(m.Text, truth.Subject.Group)) {
				return true
			}
		}
		return false
	})
	if err != nil {
		t.Errorf("%v\nroots:\n%s\nlog: %s", err, strings.Join(roots, "\n"), b.tail())
		return
	}
	t.Logf("named in a thread after %s", time.Since(began).Round(time.Second))
}
