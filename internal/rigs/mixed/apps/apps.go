//go:build ignore

// Sarama and kafka-go applications, built with apps.mod. Argument: BOOTSTRAP. Commands: see consumer.go.
package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"log"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
)

type app struct {
	group, topic string
	settings     map[string]string
	stop         context.CancelFunc
	work, stall  atomic.Int64
}

func main() {
	apps := map[string]*app{}
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		words := strings.Fields(in.Text())
		switch a := apps[words[1]]; words[0] {
		case "start":
			apps[words[1]] = startApp(words[2], words[3], words[4], words[5:])
		case "work":
			a.work.Store(int64(parseMillis(words[2])))
		case "stall":
			a.stall.Store(int64(parseMillis(words[2])))
		case "close":
			a.stop()
		default:
			log.Fatalln("unknown command:", words[0])
		}
	}
}

// parseMillis gives 0 for a setting that is absent.
func parseMillis(text string) time.Duration {
	ms, _ := strconv.Atoi(text)
	return time.Duration(ms) * time.Millisecond
}

func startApp(group, topic, library string, settings []string) *app {
	ctx, stop := context.WithCancel(context.Background())
	a := &app{group: group, topic: topic, stop: stop, settings: map[string]string{"bootstrap.servers": os.Args[1]}}
	for _, setting := range settings {
		key, value, _ := strings.Cut(setting, "=")
		a.settings[key] = value
	}
	if library == "sarama" {
		go a.runSarama(ctx)
	} else {
		go a.runKafkaGo(ctx)
	}
	return a
}

func (a *app) brokers() []string      { return strings.Split(a.settings["bootstrap.servers"], ",") }
func (a *app) session() time.Duration { return parseMillis(a.settings["session.timeout.ms"]) }

func (a *app) handle(value []byte) {
	if !json.Valid(value) {
		log.Fatalln(a.group, "crashed: the record is not JSON")
	}
	time.Sleep(time.Duration(a.work.Load() + a.stall.Swap(0)))
}

func (a *app) runSarama(ctx context.Context) {
	config := sarama.NewConfig()
	config.Consumer.Group.Session.Timeout = cmp.Or(a.session(), config.Consumer.Group.Session.Timeout)
	group, err := sarama.NewConsumerGroup(a.brokers(), a.group, config)
	if err != nil {
		log.Println(a.group, "crashed:", err)
		return
	}
	defer group.Close()
	for ctx.Err() == nil {
		if err := group.Consume(ctx, []string{a.topic}, a); err != nil {
			log.Println(a.group, err)
			time.Sleep(time.Second)
		}
	}
}

func (*app) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*app) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (a *app) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for {
		select {
		case <-session.Context().Done():
			return nil
		case m, open := <-claim.Messages():
			if !open {
				return nil
			}
			a.handle(m.Value)
			session.MarkMessage(m, "")
		}
	}
}

func (a *app) runKafkaGo(ctx context.Context) {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: a.brokers(), GroupID: a.group, Topic: a.topic, SessionTimeout: a.session()})
	defer reader.Close()
	for ctx.Err() == nil {
		if m, err := reader.ReadMessage(ctx); err == nil {
			a.handle(m.Value)
		} else if ctx.Err() == nil {
			log.Println(a.group, err)
			time.Sleep(time.Second)
		}
	}
}
