//go:build lab

package commandtest

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// These steps are printed from a client's log alone.
func TestStepsHelpLoggedLimits(t *testing.T) {
	startSite(t, lab.Options{}, time.Second).playInTurn(t, []trial{
		{step: "limit-reached/fit-the-timeout", fault: playSession(4000, 1000), alike: playSession(6000, 9000), gauge: recordsPrinted, carryOut: func(s *stage) {
			s.runConsoleConsumer(6000, 1000)
		}},
		{
			step: "limit-reached/raise-read-timeout", fault: playSarama(3*time.Second, 8*time.Second), alike: playSarama(30*time.Second, 25*time.Second),
			carryOut: playSarama(30*time.Second, 8*time.Second), gauge: saramaJoins,
		},
	}...)
}

func playSession(sessionMS, heartbeatMS int) func(*stage) {
	return func(s *stage) {
		s.open(0, 2)
		s.runConsoleConsumer(sessionMS, heartbeatMS)
	}
}

// runConsoleConsumer has diagnoses read what it printed.
func (s *stage) runConsoleConsumer(sessionMS, heartbeatMS int) {
	out, _ := s.try(fmt.Sprintf(`kafka-console-consumer.sh --bootstrap-server "$BOOTSTRAP" --topic %s --group "$GROUP" --from-beginning --max-messages 5 `+
		`--consumer-property session.timeout.ms=%d --consumer-property heartbeat.interval.ms=%d | tr -d '\0'`, s.topic, sessionMS, heartbeatMS)) // it may fail
	s.readLog = func() []byte { return []byte(out) }
}

var recordsPrinted = gauge{"records read", func(s *stage) (n float64) {
	_, count, _ := strings.Cut(string(s.readLog()), "Processed a total of ")
	_, err := fmt.Sscan(count, &n)
	check(s.T, err)
	return n
}, rises}

const (
	saramaModule = "module joiner\n\ngo 1.26.0\n\nrequire github.com/IBM/sarama v1.62.0\n"
	// saramaSource has a second member join while the first is slow to give its partitions up.
	// It takes the bootstrap server, the group, the topic, Net.ReadTimeout and that delay.
	saramaSource = `package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/IBM/sarama"
)

type member struct {
	joined chan bool
	delay  time.Duration
}

func (m member) Setup(sarama.ConsumerGroupSession) error   { m.joined <- true; return nil }
func (m member) Cleanup(sarama.ConsumerGroupSession) error { time.Sleep(m.delay); return nil }
func (m member) ConsumeClaim(s sarama.ConsumerGroupSession, _ sarama.ConsumerGroupClaim) error {
	<-s.Context().Done()
	return nil
}

func join(delay time.Duration) bool {
	config := sarama.NewConfig()
	config.Net.ReadTimeout, _ = time.ParseDuration(os.Args[4])
	config.Consumer.Group.Rebalance.Timeout = 20 * time.Second
	config.Consumer.Group.Session.Timeout = 30 * time.Second
	group, err := sarama.NewConsumerGroup(os.Args[1:2], os.Args[2], config)
	if err != nil {
		log.Fatal(err)
	}
	m := member{make(chan bool, 100), delay}
	go func() {
		for {
			if err := group.Consume(context.Background(), os.Args[3:4], m); err != nil {
				log.Printf("Error from consumer: %v", err)
				m.joined <- false
				return
			}
		}
	}()
	return <-m.joined
}

func main() {
	sarama.Logger = log.New(os.Stderr, "[Sarama] ", log.LstdFlags)
	delay, _ := time.ParseDuration(os.Args[5])
	if !join(delay) || !join(0) {
		os.Exit(1)
	}
}`
)

// playSarama counts the second member's join as handled. A group of its own spares it the members of an earlier play.
func playSarama(readTimeout, delay time.Duration) func(*stage) {
	return func(s *stage) {
		p, err := s.running.BuildGo(s.Context(), []byte(saramaModule), []byte(saramaSource))
		check(s.T, err)
		if s.readLog == nil {
			s.createTopic(s.topic, 2)
		}
		out, err := exec.CommandContext(s.Context(), p.Path, s.plaintext, fmt.Sprintf("orders-%s-%s", readTimeout, delay), s.topic, readTimeout.String(), delay.String()).CombinedOutput()
		if err == nil {
			s.handled.Add(1)
		}
		s.Logf("Sarama logged:\n%s", out)
		s.readLog = func() []byte { return out }
	}
}

var saramaJoins = gauge{"members that joined in a slow rebalance", func(s *stage) float64 { return float64(s.handled.Load()) }, rises}
