//go:build lab

package commandtest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// The trials of a lane take turns: they would see each other's errors, as the broker's counters name no client.
func TestStepsHelpClients(t *testing.T) {
	c := startSite(t, lab.Options{}, time.Second)
	var all sync.WaitGroup
	for _, lane := range clientLanes {
		all.Go(func() { c.playInTurn(t, lane...) })
	}
	all.Go(func() { c.playAlike(t, revokedACL) })
	all.Wait()
	// Alone: its errors would also fit any group that loses a member in the same moment.
	c.playFault(t, revokedACL)
}

var revokedACL = trial{step: "access-denied/restore-the-acl", fault: playRevokedACL, alike: playStoppedService, gauge: lag, carryOut: func(s *stage) {
	s.allowReading()
	removeTrouble(s)
}}

var clientLanes = [][]trial{{
	{step: "session-timeout/longer-session", fault: playLoss("session-timeout"), alike: playLoss("client-unreachable"), carryOut: lengthenSession("session-timeout"), gauge: evictions, remembered: true},
	{step: "client-unreachable/ride-out-short-gaps", fault: playLoss("client-unreachable"), alike: playLoss("process-gone"), carryOut: lengthenSession("client-unreachable"), gauge: evictions, remembered: true},
	{step: "session-timeout/longer-session", fault: playUnmeteredPause, alike: playLoss("poll-interval"), carryOut: lengthenSession("session-timeout"), gauge: evictions, remembered: true},
}, {
	{step: "throttled-client/raise-it-where-it-is-set", fault: playUserQuota, alike: playOwnQuotaForMinutes, gauge: commitRate(40 * time.Second), carryOut: func(s *stage) {
		s.setQuota("user", lab.SASLUser, 10*userQuota)
	}},
}, {
	{step: "connect-task-failed/restart-failed-tasks", fault: playConnect("sink"), alike: playConnect("tolerated"), carryOut: restartTasks, gauge: runningTasks},
	{step: "topic-silent/allow-the-records", fault: playSilence(true), alike: playSilence(false), gauge: writeRate, carryOut: func(s *stage) {
		s.expectOutput(`max.message.bytes=1000 `)
		s.setConfig(kmsg.ConfigResourceTypeTopic, s.topic, "max.message.bytes", "2000")
	}},
}}

// idleChecker only learns the address of a scenario's Connect worker.
type idleChecker struct{}

func (idleChecker) Check(context.Context, lab.Target, string) ([]lab.Finding, error) { return nil, nil }

func (idleChecker) Close() error { return nil }

// playScenario returns at an event of one of the lab's scenarios, which goes on until the stage stops.
// Each effect that the brokers show counts as handled.
func (s *stage) playScenario(name, until string, p lab.Params) {
	reached := make(chan error, 10)
	p.Topic, p.Hold, p.Record = s.topic, time.Hour, s.TempDir()
	p.Checker = func(_ context.Context, info lab.Info, _ lab.Params) (lab.Checker, error) {
		s.worker = info.Connect
		return idleChecker{}, nil
	}
	p.OnEvent = func(event string, _ lab.Truth) {
		if event == lab.EventEffect {
			s.handled.Add(1)
		}
		if event == until {
			reached <- nil
		}
	}
	s.members = append(s.members, s.background(func(ctx context.Context) {
		_, err := s.running.Run(ctx, name, p)
		reached <- err
	}))
	check(s.T, <-reached)
}

// playLoss has a KIP-848 group of Java consumers lose a member.
func playLoss(scenario string) func(*stage) {
	return func(s *stage) {
		s.playScenario(scenario, lab.EventEffect, lab.Params{Protocol: "consumer", Group: s.group})
		time.Sleep(20 * time.Second)
	}
}

// playUnmeteredPause hides how long the pause was, which would give longer-session instead.
func playUnmeteredPause(s *stage) {
	s.unmetered = true
	playLoss("session-timeout")(s)
}

// lengthenSession plays the fault once more afterwards.
func lengthenSession(scenario string) func(*stage) {
	return func(s *stage) {
		s.stop()
		s.paste()
		s.handled.Store(0)
		s.playScenario(scenario, lab.EventFault, lab.Params{Protocol: "consumer", Group: s.group})
		time.Sleep(25 * time.Second)
	}
}

var evictions = gauge{"evictions by an outage of 10 s", func(s *stage) float64 { return float64(s.handled.Load()) }, falls}

func playOwnQuotaForMinutes(s *stage) {
	playOwnQuota(s)
	time.Sleep(160 * time.Second)
}

func playRevokedACL(s *stage) {
	s.open(0, 2, 2)
	s.allowReading()
	s.app.opts = s.login(lab.SASLUser)
	s.start(1)
	s.awaitMembers(1)
	time.Sleep(40 * time.Second)
	_, err := s.admin.DeleteACLs(s.Context(), kadm.NewACLs().Topics(s.topic).ResourcePatternType(kadm.ACLPatternLiteral).Allow().AllowHosts().Operations(kadm.OpRead))
	check(s.T, err)
}

func playStoppedService(s *stage) {
	s.open(0, 2, 2)
	s.start(1)
	s.awaitMembers(1)
	time.Sleep(40 * time.Second)
	s.stop()
	time.Sleep(130 * time.Second)
}

// playSilence has a topic reject its producer's records, or the producer stop.
func playSilence(rejected bool) func(*stage) {
	return func(s *stage) {
		s.target, s.recordBytes = diagnose.Target{Topic: s.topic}, 1500
		s.open(20*time.Minute, 1)
		if rejected {
			s.setConfig(kmsg.ConfigResourceTypeTopic, s.topic, "max.message.bytes", "1000")
		} else {
			s.rates.Store(&[]int{})
		}
		time.Sleep(130 * time.Second)
	}
}

var writeRate = gauge{"records written a second", func(s *stage) float64 {
	return measureRate(20*time.Second, func() float64 {
		ends, err := s.admin.ListEndOffsets(s.Context(), s.topic)
		check(s.T, err)
		return float64(ends[s.topic][0].Offset)
	})
}, rises}

func playConnect(how string) func(*stage) {
	return func(s *stage) {
		s.target = diagnose.Target{Topic: s.topic}
		s.playScenario("connect-task-failed", lab.EventEffect, lab.Params{How: how})
		var err error
		s.config.Connect, err = connect.New(connect.Config{URL: s.worker})
		check(s.T, err)
	}
}

// restartTasks first removes the record that they failed at, which alone starts none.
func restartTasks(s *stage) {
	ends, err := s.admin.ListEndOffsets(s.Context(), s.topic)
	check(s.T, err)
	_, err = s.admin.DeleteRecords(s.Context(), ends.Offsets())
	check(s.T, err)
	if n := runningTasks.read(s); n > 0 {
		s.Errorf("%.0f tasks run without the step", n)
	}
	s.paste(`"$CONNECT"`, s.worker)
}

func (s *stage) readConnectors() []byte {
	req, err := http.NewRequestWithContext(s.Context(), http.MethodGet, s.worker+"/connectors?expand=status", nil)
	check(s.T, err)
	resp, err := http.DefaultClient.Do(req)
	check(s.T, err)
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode >= http.StatusMultipleChoices {
		err = fmt.Errorf("%s: %s", resp.Status, answer)
	}
	check(s.T, err)
	return answer
}

var runningTasks = gauge{"tasks running", func(s *stage) (n float64) {
	time.Sleep(15 * time.Second) // one that fails again runs for a moment
	var connectors map[string]struct {
		Status struct{ Tasks []struct{ State string } }
	}
	check(s.T, json.Unmarshal(s.readConnectors(), &connectors))
	for _, c := range connectors {
		for _, task := range c.Status.Tasks {
			if task.State == "RUNNING" {
				n++
			}
		}
	}
	return n
}, rises}
