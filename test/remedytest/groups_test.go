//go:build lab

package remedytest

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// remedy is a step, the fault that it must ease, and the look-alike that must not print it.
type remedy struct {
	step      string
	fault     fault
	carryOut  func(*app, richtext.Step)
	harm      figure
	lookAlike fault
}

var remedies = []remedy{
	{"poll-interval/cap-the-batch", fullBatches, setAsPrinted, evictions, blockedCall},
	{"poll-interval/cap-the-batch", growingBatches, setAsPrinted, evictions, blockedCall},
	{"poll-interval/one-slow-record", blockedCall, setAsPrinted, evictions, pauses},
	{"poll-interval/one-slow-record", blockedCall.withMetrics(), setAsPrinted, evictions, pauses.withMetrics()},
	{"poll-interval/move-work-off", fullBatches, set("app.offload", "1"), evictions, pauses},
	{"poll-interval/restart-the-last-consumer", hungForGood, func(a *app, _ richtext.Step) { a.redeploy(nil) }, lagGrowth, blockedCall},
	{"poll-interval-static/cap-the-batch", fullBatches.withStaticIDs(), setAsPrinted, evictions, blockedCall.withStaticIDs()},
	{"poll-interval-static/cap-the-batch", growingBatches.withStaticIDs(), setAsPrinted, evictions, blockedCall.withStaticIDs()},
	{"poll-interval-static/move-work-off", fullBatches.withStaticIDs(), set("app.offload", "1"), evictions, pauses.withStaticIDs()},
	{"session-timeout/longer-session", pauses, setAsPrinted, evictions, killedForGood},
	{"session-timeout/longer-session", pauses.withMetrics(), setAsPrinted, evictions, blockedCall.withMetrics()},
	{"session-timeout/longer-session", longPauses, setAsPrinted, evictions, killedForGood},
	{"session-timeout/end-the-pauses", pauses, dropOwnSettings, evictions, killedForGood},
	{"client-unreachable/ride-out-short-gaps", outages.withMetrics(), setAsPrinted, evictions, killedForGood},
	{"rebalance-timeout/short-callback", blockedRevoke, shortenCallback, late, blockedCall},
	{"rebalance-timeout/cooperative", blockedRevoke, assignCooperatively, late, blockedCall},
	{"sick-leader/restart-the-leader", hungAssignor, set("app.restart.ms", "4000"), late, blockedRevoke},
	{"sick-leader/cheaper-assignment", hungAssignor, mend, late, blockedRevoke},
	{"rebalance-storm/gentler-rebalances", probes, assignCooperatively, revoked, deploys},
	{"duplicate-static-id/stop-the-surplus", twins, func(a *app, _ richtext.Step) { a.end("close", 3) }, fencings, deploys.withStaticIDs()},
	{"duplicate-static-id/unique-ids", twins, dropOwnSettings, fencings, deploys.withStaticIDs()},
	{"crash-loop/go-back-a-version", poisonRecord, set("app.poison", "0"), crashes, fullBatches},
	{"process-gone/bring-members-back", killedForGood, startMissing, lagGrowth, pauses},
	{"process-gone/close-on-sigterm", killedAtScaleIn, func(a *app, st richtext.Step) { a.start(2, 3, 4); mend(a, st) }, late, deploys},
	{"process-replaced/close-in-time", killedAtDeploy, mend, late, deploys},
	{"process-replaced/streams-and-static", killedAtDeploy, giveStaticIDs, late, deploys},
	{"rolling-deploy/cheaper-deploys", deploys, giveStaticIDs, rebalances, deploys.withStaticIDs()},
	{"rolling-deploy/finish-the-deploy", stuckDeploy, startMissing, lagGrowth, deploys},
	{"stray-commits/move-the-subscriber", takenGroupID, moveToOwnGroup(1), rejections, outsider},
	{"lag-stable-group/add-consumers", slow, scaleAsPrinted, lagGrowth, hotKey},
	{"lag-stable-group/more-partitions", verySlow, scaleAsPrinted, lagGrowth, hotKey},
}

func setAsPrinted(a *app, st richtext.Step) {
	if key, _ := settingOf(st); key == "" {
		a.t.Fatalf("%q offers no setting", st.Title)
	}

	change := settings{}
	for line := range strings.SplitSeq(st.View.Command, "\n") {
		key, value, _ := strings.Cut(line, "=")
		change[key] = value
	}

	a.redeploy(change)
}

func set(key, value string) func(*app, richtext.Step) {
	return func(a *app, _ richtext.Step) { a.redeploy(settings{key: value}) }
}

func mend(a *app, _ richtext.Step) { a.mended = true }

func startMissing(a *app, _ richtext.Step) { a.start(2) }

func dropOwnSettings(a *app, _ richtext.Step) {
	clear(a.own)
	a.redeploy(nil)
}

// shrink goes back to two members, so that the rounds after a step are like those before it.
func (a *app) shrink() { a.end("close", a.running()[2:]...) }

func shortenCallback(a *app, st richtext.Step) {
	a.shrink()
	dropOwnSettings(a, st)
}

func assignCooperatively(a *app, _ richtext.Step) {
	a.shrink()
	a.redeploy(settings{"partition.assignment.strategy": "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"})
}

func giveStaticIDs(a *app, st richtext.Step) {
	change := settings{}
	timeouts := regexp.MustCompile(`(session\.timeout\.ms|max\.poll\.interval\.ms)=(\d+)`)
	for _, m := range timeouts.FindAllStringSubmatch(st.Text, -1) {
		change[m[1]] = m[2]
	}
	a.static = true
	a.redeploy(change)
}

func moveToOwnGroup(n int) func(*app, richtext.Step) {
	return func(a *app, _ richtext.Step) {
		a.end("close", n)
		a.config["group.id"] += "-own"
		a.start(n)
	}
}

func scaleAsPrinted(a *app, st richtext.Step) {
	_, rest, _ := strings.Cut(st.Title, " up to ")
	number, _, _ := strings.Cut(rest, " ")
	want, err := strconv.Atoi(number)
	check(a.t, err)
	for len(a.members) < want {
		a.start(len(a.members) + 1)
	}
}

// warmUp lets all consumers commit for a while; settle does so after a step.
const (
	warmUp = 25 * time.Second
	settle = 36 * time.Second
)

// All remedies play side by side, each in a group of its own.
func TestGroupRemedies(t *testing.T) {
	s := startStage(t, 0)
	jvms := map[string]*jvm{"": s.startMeteredJVM(t, "steady"), "16": s.startMeteredJVM(t, "pausing"), "36": s.startJVM(t, "pausing-long")}
	var rows, started, diagnosed, pauser sync.WaitGroup
	faultsBegin := sync.OnceValue(func() time.Time { started.Wait(); return time.Now().Add(warmUp) })
	var heard sync.Map // advice by fault
	// suffer plays a fault up to its diagnosis.
	suffer := func(t *testing.T, f fault, number int, harm figure) (*app, advice, float64) {
		defer diagnosed.Done()
		name := fmt.Sprintf("%s-%d", f.name, number)
		if f.metered {
			name = "metered-" + name
		}
		a := newApp(t, s, name, jvms)
		func() { defer started.Done(); f.begin(a) }()
		sleep(t, time.Until(faultsBegin()))
		before := f.play(a, 0, harm)
		said := s.ask(t, name, diagnose.Target{Group: name})
		heard.LoadOrStore(f.name, said)
		return a, said, before
	}
	played := map[string]bool{}
	for _, r := range remedies {
		played[r.fault.name] = true
	}
	run := func(name string, row func(*testing.T)) {
		started.Add(1)
		diagnosed.Add(1)
		rows.Go(func() {
			ran := false
			if t.Run(name, func(t *testing.T) { ran = true; row(t) }); !ran { // left out by -run
				started.Done()
				diagnosed.Done()
			}
		})
	}
	started.Add(1) // until all rows are counted
	for i, r := range remedies {
		if !played[r.lookAlike.name] {
			played[r.lookAlike.name] = true
			run("look-alike/"+r.lookAlike.name, func(t *testing.T) {
				a, _, _ := suffer(t, r.lookAlike, i, evictions)
				a.end("close", a.running()...)
			})
		}
		run(r.step, func(t *testing.T) {
			a, said, before := suffer(t, r.fault, i, r.harm)
			defer func() { a.end("close", a.running()...) }()
			step := said.require(t, r.step)
			r.carryOut(a, step)
			sleep(t, settle)
			requireBetter(t, step, r.harm.name, before, r.fault.play(a, rounds, r.harm))
			diagnosed.Wait()
			other, _ := heard.Load(r.lookAlike.name)
			if other == nil {
				t.Fatalf("the look-alike %s wasn't played", r.lookAlike.name)
			}
			other.(advice).forbid(t, r.lookAlike.name, step)
		})
	}
	started.Done()
	over := make(chan struct{})
	pauser.Go(func() { pauseEveryRound(t, jvms["16"], 16*time.Second, faultsBegin(), over) })
	pauser.Go(func() { pauseEveryRound(t, jvms["36"], 36*time.Second, faultsBegin(), over) })
	rows.Wait()
	close(over)
	pauser.Wait()
}

func pauseEveryRound(t *testing.T, j *jvm, pause time.Duration, first time.Time, over <-chan struct{}) {
	for at := first; ; at = at.Add(roundLength) {
		select {
		case <-over:
			return
		case <-time.After(time.Until(at.Add(4 * time.Second))):
		}
		stopped := j.Signal(syscall.SIGSTOP)
		time.Sleep(pause)
		if resumed := j.Signal(syscall.SIGCONT); stopped != nil || resumed != nil {
			t.Errorf("pausing the process: %v, %v", stopped, resumed)
		}
	}
}
