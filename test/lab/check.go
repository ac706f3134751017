package lab

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sort"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Moments of a run at which kafka-oncall looks.
const (
	CheckDuring = "during" // the brokers show the fault
	CheckSilent = "silent" // between two waves of evictions
	CheckAfter  = "after"  // the scenario is over, its clients still run; a broker that is down still is
	CheckLater  = "later"  // Params.Later after that
)

// Check is one diagnosis of the cluster while the lab had it broken.
type Check struct {
	Moment string    `json:"moment"`
	At     time.Time `json:"at"`
	// Evidence is the file that replays, relative to the recording.
	Evidence string    `json:"evidence,omitempty"`
	Findings []Finding `json:"findings"`
	// Error says why there is no verdict.
	Error string `json:"error,omitempty"`
}

// Finding is what a score needs of a diagnosis.
type Finding struct {
	Class        string   `json:"class"`
	Confidence   string   `json:"confidence"`
	Subject      string   `json:"subject,omitempty"`
	Alternatives []string `json:"alternatives,omitempty"`
}

// checks runs diagnoses beside the scenario, so that none delays it.
type checks struct {
	wg   sync.WaitGroup
	mu   sync.Mutex
	done []Check
}

func (l *checks) wait() []Check {
	l.wg.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	sort.Slice(l.done, func(i, j int) bool { return l.done[i].At.Before(l.done[j].At) })
	return l.done
}

// scrapeDelay lets Prometheus have one more scrape before a check.
func (c *Cluster) scrapeDelay() time.Duration {
	return max(c.state.ScrapeInterval, time.Second) + 500*time.Millisecond
}

// startDiagnosis lets the looker diagnose now and keep its evidence. Without one nothing
// happens. It does not wait: see looks.wait.
func (r *run) startDiagnosis(ctx context.Context, moment string) {
	if r.looker == nil {
		return
	}
	t := *r.t
	r.checks.wg.Go(func() {
		if sleep(ctx, r.c.scrapeDelay()) != nil {
			return
		}
		l := r.diagnose(ctx, moment, t)
		r.checks.mu.Lock()
		r.checks.done = append(r.checks.done, l)
		r.checks.mu.Unlock()
		r.c.progress(l.words())
	})
}

// checkIn looks after a while, at its own pace.
func (r *run) checkIn(ctx context.Context, d time.Duration, moment string) {
	r.checks.wg.Go(func() {
		if sleep(ctx, d) == nil {
			r.startDiagnosis(ctx, moment)
		}
	})
}

// checkLater takes the last check, after everything that was started before is over.
func (r *run) checkLater(ctx context.Context) error {
	r.checks.wg.Wait()
	if r.p.Later <= 0 {
		return nil
	}
	r.note("left alone for %s", r.p.Later)
	if err := sleep(ctx, r.p.Later); err != nil {
		return err
	}
	r.startDiagnosis(ctx, CheckLater)
	r.checks.wg.Wait()
	return nil
}

func (l Check) words() string {
	if l.Error != "" {
		return "look " + l.Moment + ": " + l.Error
	}
	var said []string
	for _, f := range l.Findings {
		said = append(said, f.Class+" ("+f.Confidence+")")
	}
	return "look " + l.Moment + ": " + cmp.Or(strings.Join(said, ", "), "nothing found")
}

// checkTimeout is more than kafka-oncall's own budget for reading.
const checkTimeout = 45 * time.Second

func (r *run) diagnose(ctx context.Context, moment string, t Truth) Check {
	l := Check{Moment: moment, At: now(), Evidence: filepath.Join(moment, "evidence.json.gz")}
	path := filepath.Join(r.p.Record, l.Evidence)
	err := os.MkdirAll(filepath.Dir(path), 0o755)
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, checkTimeout)
		defer cancel()
		l.Findings, err = r.looker.Check(ctx, t.target(), path)
	}
	if err != nil {
		l.Error = err.Error()
	}
	if !exists(path) {
		l.Evidence = ""
	}
	return l
}

// Target is whom a check asks about: a group, a broker, a topic, or (zero) the cluster.
type Target struct {
	Group  string
	Broker int
	Topic  string
}

// target is whom the fault hit; the whole cluster when it was several or none.
func (t Truth) target() Target {
	if t.Subject.Group != "" {
		return Target{Group: t.Subject.Group}
	}
	if t.Scenario == topicSilent {
		return Target{Topic: t.Subject.Topic}
	}
	return Target{Broker: t.Subject.Broker}
}

// Checker diagnoses a lab and keeps the evidence in a file (.json.gz).
type Checker interface {
	Check(ctx context.Context, t Target, evidence string) ([]Finding, error)
	Close() error
}

// Binary is a Checker that runs a kafka-oncall binary for each check. It has no
// memory: no watcher runs beside it.
func Binary(path string) func(context.Context, Info, Params) (Checker, error) {
	return func(_ context.Context, i Info, _ Params) (Checker, error) { return oncall{path, i}, nil }
}

type oncall struct {
	path string
	info Info
}

func (oncall) Close() error { return nil }

func (b oncall) Check(ctx context.Context, t Target, evidence string) ([]Finding, error) {
	cmd := exec.CommandContext(ctx, b.path, DiagnoseArgs(b.info, t, evidence)...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	err := cmd.Run()
	// An exit code may be part of a verdict: with all brokers dead it is 1.
	found, unread := ParseFindings(out.Bytes())
	if err != nil && len(found) == 0 {
		return nil, fmt.Errorf("kafka-oncall: %w: %s", err, tail(errs.String(), 300))
	}
	return found, unread
}

// DiagnoseArgs are the arguments with which kafka-oncall diagnoses t, prints JSON and
// records its evidence in path.
func DiagnoseArgs(i Info, t Target, path string) []string {
	args := []string{"diagnose", "--cluster", i.Name, "--bootstrap", i.Bootstrap, "--prometheus", i.Prometheus,
		"--selector", fmt.Sprintf("{cluster=%q}", i.Name), "-o", "json", "--record", path, "--budget", "20s"}
	if i.Connect != "" {
		args = append(args, "--connect", i.Connect)
	}
	switch {
	case t.Group != "":
		return append(args, "--group", t.Group)
	case t.Topic != "":
		return append(args, "--topic", t.Topic)
	case t.Broker != 0:
		return append(args, "--broker", strconv.Itoa(t.Broker))
	}
	return args
}

// ParseFindings reads the part of a diagnosis (JSON) that a score needs.
func ParseFindings(b []byte) ([]Finding, error) {
	var d struct {
		Findings []struct {
			Class        string            `json:"class"`
			Confidence   string            `json:"confidence"`
			Subject      string            `json:"subject"`
			Alternatives []json.RawMessage `json:"alternatives"`
		} `json:"findings"`
	}
	if err := json.Unmarshal(b, &d); err != nil {
		return nil, fmt.Errorf("reading the diagnosis: %w", err)
	}
	out := []Finding{}
	for _, f := range d.Findings {
		x := Finding{Class: f.Class, Confidence: f.Confidence, Subject: f.Subject}
		for _, a := range f.Alternatives {
			x.Alternatives = append(x.Alternatives, alternativeClass(a))
		}
		out = append(out, x)
	}
	return out, nil
}

// alternativeClass takes the class of an alternative, which is a plain string or
// an object that says why, too.
func alternativeClass(raw json.RawMessage) string {
	var s string
	if json.Unmarshal(raw, &s) == nil {
		return s
	}
	var o struct {
		Class string `json:"class"`
	}
	_ = json.Unmarshal(raw, &o)
	return o.Class
}
