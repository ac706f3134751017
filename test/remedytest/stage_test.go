//go:build lab

// Package remedytest carries out the playbooks' changing steps on a real broker; see docs/maintainers/testing.md.
package remedytest

import (
	"cmp"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// stage is one broker, with kafka-oncall's collectors and watcher beside it.
type stage struct {
	*lab.Cluster
	cache, artifacts string
	client           *kgo.Client
	admin            *kadm.Client
	// blindRunner has no ACL on groups.
	runner, blindRunner *collect.Runner
	java                lab.Program
	asking              chan struct{} // many diagnoses at once would starve the consumers
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func sleep(t *testing.T, d time.Duration) {
	t.Helper()
	select {
	case <-time.After(d):
	case <-t.Context().Done():
		t.FailNow()
	}
}

func startStage(t *testing.T, slots int) *stage {
	t.Helper()
	cache, err := filepath.Abs(cmp.Or(os.Getenv("KAFKA_LAB_CACHE"), "../../.klab"))
	check(t, err)
	s := &stage{cache: cache, artifacts: t.ArtifactDir(), asking: make(chan struct{}, 2)}
	sasl, err := lab.FreeAddr()
	check(t, err)
	s.Cluster, err = lab.Up(t.Context(), lab.Options{
		Version: version, Name: "remedies", Dir: s.artifacts, Cache: cache, Slots: slots, ScrapeInterval: 10 * time.Second, NoOwnScrapes: true, SASLAddr: sasl,
	})
	check(t, err)
	t.Cleanup(func() { check(t, s.Down(context.WithoutCancel(t.Context()))) })

	s.client, err = kgo.NewClient(kgo.SeedBrokers(s.Info().Bootstrap), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(100*time.Millisecond))
	check(t, err)
	t.Cleanup(s.client.Close)
	s.admin = kadm.NewClient(s.client)

	pom, err := os.ReadFile("../matrix/libraries/plain.pom.xml")
	check(t, err)
	source, err := os.ReadFile("testdata/Consumers.java")
	check(t, err)
	s.java, err = s.BuildJava(t.Context(), pom, source)
	check(t, err)
	s.runner = s.startCollectors(t, readkafka.Config{BootstrapServers: []string{s.Info().Bootstrap}}, true)

	_, err = s.admin.CreateACLs(t.Context(), kadm.NewACLs().Allow("User:"+lab.SASLUser).Topics("*").Clusters().
		ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpDescribe, kadm.OpDescribeConfigs))
	check(t, err)
	password := filepath.Join(s.artifacts, "sasl.password")
	check(t, os.WriteFile(password, []byte(lab.SASLUser), 0o600))
	s.blindRunner = s.startCollectors(t, readkafka.Config{
		BootstrapServers: []string{sasl}, SASL: readkafka.SASLConfig{Mechanism: "PLAIN", Username: lab.SASLUser, PasswordFile: password},
	}, false)
	return s
}

const version = "4.4.0"

func (s *stage) startCollectors(t *testing.T, login readkafka.Config, watches bool) *collect.Runner {
	t.Helper()
	info, log := s.Info(), slog.New(slog.DiscardHandler)
	kafka, err := collect.NewKafka(login, log)
	check(t, err)
	prom, err := prom.New(prom.Config{URL: info.Prometheus, Selector: fmt.Sprintf("{cluster=%q}", info.Name)}, log)
	check(t, err)
	t.Cleanup(kafka.Close)
	config := collect.RunnerConfig{Cluster: info.Name, Kafka: kafka, Prometheus: prom, Budget: 30 * time.Second}
	if !watches {
		return collect.NewRunner(config, log)
	}
	// Its pace is scaled like the consumers' timeouts.
	config.Watcher, err = collect.NewWatcher(watch.Config{Cluster: info.Name, Interval: 3 * time.Second, FullInterval: 15 * time.Second, LagInterval: 15 * time.Second}, kafka, log)
	check(t, err)
	var running sync.WaitGroup
	running.Go(func() { _ = config.Watcher.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return collect.NewRunner(config, log)
}

// advice is what the product says about a fault.
type advice struct {
	class diagnose.Class
	steps []richtext.Step
}

// ask diagnoses a target, and keeps the evidence among the test's artifacts.
func (s *stage) ask(t *testing.T, name string, target diagnose.Target) advice {
	t.Helper()
	return s.askWith(t, s.runner, name, target)
}

func (s *stage) askWith(t *testing.T, runner *collect.Runner, name string, target diagnose.Target) advice {
	t.Helper()
	s.asking <- struct{}{}
	defer func() { <-s.asking }()
	e := runner.Collect(t.Context(), diagnose.Request{Target: target})
	data, err := diagnose.Encode(e)
	check(t, err)
	data, err = evidencefile.Pack(data, gzip.BestSpeed)
	check(t, err)
	check(t, os.WriteFile(filepath.Join(s.artifacts, name+".json.gz"), data, 0o600))
	set, err := playbooks.Default()
	check(t, err)
	d := rules.Classify(e, diagnose.DefaultLimits())
	// These are the true answers for a paused consumer. A look-alike must not be harmed by them either.
	answers := map[string]diagnose.Answer{"ask-about-a-restart": diagnose.No, "read-the-client-log": diagnose.Yes}
	answers["ask-about-a-deploy"] = diagnose.Yes // the trials of ended processes stop them on purpose
	if d.Primary().Class == diagnose.ProcessReplaced {
		answers["ask-the-platform"] = diagnose.Yes
	}

	view := set.Fill(wording.View{Diagnosis: &d, Situation: wording.Situation{Answers: answers}}, nil)

	return advice{d.Primary().Class, view.Steps}
}

func (a advice) String() string {
	var ids []string
	for _, st := range a.steps {
		ids = append(ids, st.ID)
	}
	return fmt.Sprintf("%s (%s)", a.class, strings.Join(ids, ", "))
}

// require returns the step CLASS/ID, which must have been printed.
func (a advice) require(t *testing.T, name string) richtext.Step {
	t.Helper()
	i := slices.IndexFunc(a.steps, func(st richtext.Step) bool { return string(st.Playbook)+"/"+st.ID == name })
	if i < 0 {
		t.Fatalf("its fault doesn't print it, but %s", a)
	}
	return a.steps[i]
}

// forbid fails if a look-alike prints the step, or changes its setting in another.
func (a advice) forbid(t *testing.T, lookAlike string, step richtext.Step) {
	t.Helper()
	key, _ := settingOf(step)
	for _, st := range a.steps {
		if other, _ := settingOf(st); st.ID == step.ID || key != "" && other == key {
			t.Errorf("the look-alike %s prints %s/%s: %s", lookAlike, st.Playbook, st.ID, st.Title)
		}
	}
	t.Logf("%s/%s, look-alike %s: %s", step.Playbook, step.ID, lookAlike, a)
}

// settingOf is the first line that a step offers to copy; empty if it is no setting.
func settingOf(st richtext.Step) (key, value string) {
	line, _, _ := strings.Cut(st.View.Command, "\n")
	key, value, found := strings.Cut(line, "=")
	if !found || strings.Contains(key, " ") {
		return "", ""
	}
	return key, value
}

// requireBetter demands that a figure of harm falls by more than a quarter.
func requireBetter(t *testing.T, step richtext.Step, figure string, before, after float64) {
	t.Helper()
	t.Logf("%q: %s %.0f → %.0f", step.Title, figure, before, after)
	if before <= 0 || after >= before*3/4 {
		t.Error("the step didn't help")
	}
}

// jvm is a process with consumers.
type jvm struct {
	lab.Proc
	stdin io.Writer
	log   string
}

func (s *stage) startJVM(t *testing.T, name string, flags ...string) *jvm {
	t.Helper()
	p := s.java.With("Consumers")
	p.Args = slices.Concat(flags, p.Args)
	proc, stdin, err := s.StartProgram(name, p)
	check(t, err)
	t.Cleanup(func() { _ = stdin.Close() })
	return &jvm{Proc: proc, stdin: stdin, log: filepath.Join(s.Info().Dir, name+".log")}
}

// startMeteredJVM exports the client metrics of groups whose names begin with "metered".
func (s *stage) startMeteredJVM(t *testing.T, name string) *jvm {
	t.Helper()
	addr, err := lab.FreeAddr()
	check(t, err)
	config := filepath.Join(s.Info().Dir, name+".yml")
	check(t, os.WriteFile(config, []byte(`includeObjectNames: ["kafka.consumer:type=consumer-metrics,client-id=consumer-metered-*"]`), 0o600))
	target := fmt.Appendf(nil, `[{"targets": [%q], "labels": {"cluster": %q}}]`, addr, s.Info().Name)
	check(t, os.WriteFile(filepath.Join(s.Info().Dir, "targets", "client-"+name+".json"), target, 0o600))
	return s.startJVM(t, name, fmt.Sprintf("-javaagent:%s=%s:%s", filepath.Join(s.cache, "k"+version, "agent.jar"), addr, config))
}
