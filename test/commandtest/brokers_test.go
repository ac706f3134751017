//go:build lab

package commandtest

import (
	"context"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// No broker goes down more than twice: a third time would make it one that keeps restarting, with other steps.
func TestStepsHelpThreeBrokers(t *testing.T) {
	startSite(t, lab.Options{Brokers: 3, HeapMB: 384, Set: []lab.Setting{{Broker: 2, Key: "num.io.threads", Value: "1"}}}, time.Second).playInTurn(t, []trial{
		{step: "broker-overloaded/add-handlers", fault: playOverload("queue"), alike: playOverload("disk"), carryOut: pasteCommand, gauge: writeRate, stays: true, alikeFirst: true},
		{step: "broker-down/wait-for-the-restart", fault: playKilled(3), alike: playFrozenBriefly, carryOut: replaceBroker(3), gauge: missingReplicas},
		{step: "broker-down/start-it", fault: playKilled(2), alike: playKilled(2), carryOut: replaceBroker(2), gauge: missingReplicas},
	}...)
}

func (s *stage) aimAt(broker int32) { s.target = diagnose.Target{Broker: &broker} }

func (s *stage) findBroker(id int) lab.Broker { return s.running.Info().Brokers[id-1] }

// restartBroker also starts one that is down.
func (s *stage) restartBroker(id int) {
	ctx := context.WithoutCancel(s.Context())
	if s.findBroker(id).Alive() {
		check(s.T, s.running.StopBroker(ctx, id, syscall.SIGKILL))
	}
	check(s.T, s.running.StartBroker(ctx, id))
}

func replaceBroker(id int) func(*stage) { return func(s *stage) { s.restartBroker(id) } }

func (s *stage) openReplicated(broker int) {
	s.aimAt(int32(broker))
	check(s.T, s.running.CreateTopic(s.Context(), s.topic, 3, 3))
	s.diagnose() // so that the broker has been seen
}

func playFrozenBriefly(s *stage) {
	s.openReplicated(3)
	check(s.T, s.findBroker(3).Signal(syscall.SIGSTOP))
	time.Sleep(15 * time.Second)
	check(s.T, s.findBroker(3).Signal(syscall.SIGCONT))
	time.Sleep(15 * time.Second)
}

// playKilled returns while the broker may still be restarting.
func playKilled(id int) func(*stage) {
	return func(s *stage) {
		s.openReplicated(id)
		check(s.T, s.running.StopBroker(s.Context(), id, syscall.SIGKILL))
		s.Cleanup(func() {
			if !s.findBroker(id).Alive() {
				s.restartBroker(id)
			}
		})
		time.Sleep(15 * time.Second)
	}
}

func playOverload(how string) func(*stage) {
	return func(s *stage) {
		s.aimAt(2)
		s.playScenario("broker-overloaded", lab.EventFault, lab.Params{How: how})
		time.Sleep(70 * time.Second)
	}
}

var missingReplicas = gauge{"replicas out of sync", func(s *stage) (n float64) {
	resp, err := (&kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &s.topic}}}).RequestWith(s.Context(), s.client.Broker(1))
	check(s.T, err)
	for _, p := range resp.Topics[0].Partitions {
		n += float64(len(p.Replicas) - len(p.ISR))
	}
	return n
}, falls}
