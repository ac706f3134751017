//go:build lab

package commandtest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// trial shows that a step helps on its fault, and isn't printed for the nearest look-alike.
type trial struct {
	// step is CLASS/ID.
	step         string
	fault, alike func(*stage)
	// carryOut does what the step says. The stage has the step as it was printed.
	carryOut func(*stage)
	gauge    gauge
	// stays is set where the step only limits the harm, so that the class is still found.
	stays bool
	// remembered is set where the fault is an eviction, which keeps its trigger once the step is done.
	// Its class may change, since the trial replaces the consumers.
	remembered bool
	// alikeFirst is set where the broker's percentiles would remember the fault.
	alikeFirst bool
}

// gauge measures a fault without the product's help.
type gauge struct {
	unit   string
	read   func(*stage) float64
	better func(before, after float64) bool
}

func rises(before, after float64) bool { return after > 1.2*before }

func falls(before, after float64) bool { return after < before/2 }

const (
	askEvery = 30 * time.Second
	// patience bounds the wait for a step to be printed, and for its effect.
	patience = 6 * time.Minute
)

// site is a lab, with the collectors and playbooks of `serve`.
type site struct {
	*cluster
	running *lab.Cluster
	config  collect.RunnerConfig
	books   *playbooks.Set
	// due is how long faults and look-alikes last before the first diagnosis.
	due time.Duration
	// asking and pasting limit the diagnoses and the tools that run at once.
	asking, pasting chan struct{}
}

func startSite(t *testing.T, o lab.Options, due time.Duration) *site {
	t.Helper()
	o.Version, o.Name, o.Dir, o.ScrapeInterval = "4.4.0", "steps", t.ArtifactDir(), 5*time.Second
	o.Cache = cmp.Or(os.Getenv("KAFKA_LAB_CACHE"), "../../.klab")
	var err error
	o.SASLAddr, err = lab.FreeAddr()
	check(t, err)
	running, err := lab.Up(t.Context(), o)
	check(t, err)
	t.Cleanup(func() { check(t, running.Down(context.WithoutCancel(t.Context()))) })
	info := running.Info()
	first, _, _ := strings.Cut(info.Bootstrap, ",")
	c := &cluster{version: o.Version, plaintext: first, bootstrap: first, sasl: o.SASLAddr}
	c.tools, err = lab.InstallTools(t.Context(), o)
	check(t, err)
	c.client = fixture{T: t, cluster: c}.connect()
	c.admin = kadm.NewClient(c.client)

	s := &site{cluster: c, running: running, due: due, asking: make(chan struct{}, 3), pasting: make(chan struct{}, 2)}
	s.books, err = playbooks.Default()
	check(t, err)
	log := slog.New(slog.DiscardHandler)
	s.config = collect.RunnerConfig{Cluster: o.Name, Budget: 20 * time.Second}
	s.config.Kafka, err = collect.NewKafka(readkafka.Config{BootstrapServers: strings.Split(info.Bootstrap, ",")}, log)
	check(t, err)
	t.Cleanup(s.config.Kafka.Close)
	s.config.Prometheus, err = prom.New(prom.Config{URL: info.Prometheus, Selector: fmt.Sprintf("{cluster=%q}", o.Name)}, log)
	check(t, err)
	s.config.Watcher, err = collect.NewWatcher(watch.Config{Cluster: o.Name, LagInterval: askEvery}, s.config.Kafka, log)
	check(t, err)
	var watching sync.WaitGroup
	watching.Go(func() { _ = s.config.Watcher.Run(t.Context()) })
	t.Cleanup(watching.Wait)
	return s
}

// playSideBySide doesn't use t.Parallel, which would run only as many trials as there are cores.
func (c *site) playSideBySide(t *testing.T, trials []trial) {
	var all sync.WaitGroup
	for _, x := range trials {
		all.Go(func() { c.playFault(t, x) })
		all.Go(func() { c.playAlike(t, x) })
		time.Sleep(time.Second)
	}
	all.Wait()
}

func (c *site) playInTurn(t *testing.T, trials ...trial) {
	for _, x := range trials {
		first, second := c.playFault, c.playAlike
		if x.alikeFirst {
			first, second = second, first
		}
		first(t, x)
		second(t, x)
	}
}

func (c *site) playFault(t *testing.T, x trial) {
	t.Run(x.name("fault"), func(t *testing.T) {
		s := c.newStage(t, x.name("fault"))
		x.fault(s)
		time.Sleep(c.due)
		s.awaitStep(x.step)
		before := x.gauge.read(s)
		x.carryOut(s)
		after := x.gauge.read(s)
		s.poll("an improvement", 5*time.Second, func() bool {
			if !x.gauge.better(before, after) {
				after = x.gauge.read(s)
			}
			return x.gauge.better(before, after)
		})
		t.Logf("RESULT %s: %.4g → %.4g %s", x.step, before, after, x.gauge.unit)
		var second verdict
		s.poll("a diagnosis without the fault", askEvery, func() bool {
			second = s.diagnose()
			found := strings.HasPrefix(x.step, string(second.Primary().Class)+"/")
			if x.remembered {
				class, _, _ := strings.Cut(x.step, "/")
				return second.Primary().Class.Trigger() == diagnose.Class(class).Trigger() && second.find(x.step) == nil
			}
			return second.isConclusive() && (x.stays || !found)
		})
		t.Logf("RESULT %s: then %s", x.step, second)
	})
}

func (c *site) playAlike(t *testing.T, x trial) {
	t.Run(x.name("alike"), func(t *testing.T) {
		s := c.newStage(t, x.name("alike"))
		x.alike(s)
		time.Sleep(c.due)
		var v verdict
		s.poll("a conclusive diagnosis", askEvery, func() bool {
			v = s.diagnose()
			if step := v.find(x.step); step != nil {
				t.Fatalf("the look-alike prints: %s\n%s", step.Title, step.View.Command)
			}
			return v.isConclusive()
		})
		t.Logf("RESULT %s: look-alike %s", x.step, v)
	})
}

// name is also that of the group.
func (x trial) name(role string) string { return strings.ReplaceAll(x.step, "/", "-") + "-" + role }

// verdict is a diagnosis with the steps that it prints.
type verdict struct {
	diagnose.Diagnosis
	steps []richtext.Step
	ofLog bool
}

func (v verdict) find(step string) *richtext.Step {
	for _, s := range v.steps {
		if string(s.Playbook)+"/"+s.ID == step {
			return &s
		}
	}
	return nil
}

func (v verdict) isHealthy() bool { return len(v.Health) > 0 && v.Health[0].Healthy() }

// isConclusive is false while the evidence is too young, or a busy machine makes the broker time out.
func (v verdict) isConclusive() bool {
	class := v.Primary().Class
	starved := v.Target.Broker == nil && (class == diagnose.BrokerUnresponsive || class == diagnose.BrokerOverloaded || class == diagnose.CoordinatorTrouble)
	return v.ofLog || v.isHealthy() || !starved && class != diagnose.Undecided
}

func (v verdict) String() string {
	if len(v.Health) == 0 {
		return string(v.Primary().Class)
	}
	return fmt.Sprintf("%s (%s)", v.Primary().Class, v.Health[0].State)
}

func (s *stage) collect() diagnose.Evidence {
	if s.readLog == nil {
		return collect.NewRunner(s.config, slog.New(slog.DiscardHandler)).Collect(s.Context(), diagnose.NewRequest(s.target, 0))
	}
	text, err := logs.Read(bytes.NewReader(s.readLog()), logs.Options{Now: time.Now()})
	check(s.T, err)
	return logs.Evidence(text, time.Now())
}

// diagnose keeps the evidence as an artifact, for `kafka-oncall replay`.
func (s *stage) diagnose() verdict {
	s.asking <- struct{}{}
	defer func() { <-s.asking }()
	e := s.collect()
	if s.givenLog != "" {
		text, err := logs.Read(strings.NewReader(s.givenLog), logs.Options{Now: e.At})
		check(s.T, err)
		e = logs.AttachGiven(e, text.Findings)
	}
	if s.unmetered {
		e.Clients = nil
	}
	data, err := diagnose.Encode(e)
	check(s.T, err)
	check(s.T, os.WriteFile(filepath.Join(s.ArtifactDir(), e.At.Format("150405")+".json"), data, 0o600))
	d := rules.Classify(e, diagnose.DefaultLimits())
	v := verdict{d, s.books.Steps(d), s.readLog != nil}
	var ids []string
	for _, step := range v.steps {
		ids = append(ids, step.ID)
	}
	s.Logf("%s %s: %s: %s %v", e.At.Format(time.TimeOnly), s.group, v, d.Primary().Headline, ids)
	return v
}

func (s *stage) awaitStep(id string) {
	s.poll("the step "+id, askEvery, func() bool {
		v := s.diagnose()
		s.step = v.find(id)
		return s.step != nil
	})
	s.command = s.step.View.Command
	s.Logf("PRINTED %s\n%s\n%s", s.step.Title, s.step.Text, s.command)
}

func (s *stage) poll(what string, every time.Duration, holds func() bool) {
	s.Helper()
	for end := time.Now().Add(patience); !holds(); time.Sleep(every) {
		if time.Now().After(end) {
			s.Fatalf("never saw %s", what)
		}
	}
}

// paste runs the printed command, after the edits (old, new, …) that the step asks for.
func (s *stage) paste(edits ...string) {
	s.Helper()
	if s.command == "" {
		s.Fatal("the step has no command")
	}
	s.pasting <- struct{}{}
	defer func() { <-s.pasting }()
	s.run(edits...)
}
