//go:build ignore

// One consumer of franz-go, Sarama or kafka-go, built with consumer.mod. Arguments and orders: see ../member.go.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

type app struct {
	style, group, topic string
	brokers             []string
	settings            map[string]string
	reports             *os.File
	host                *net.TCPAddr

	mu          sync.Mutex
	stall, work time.Duration
	slowUntil   time.Time
}

func main() {
	reports, err := os.OpenFile(os.Args[2], os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	check(err)

	a := &app{
		style:    os.Args[1],
		reports:  reports,
		brokers:  strings.Split(os.Args[3], ","),
		group:    os.Args[4],
		topic:    os.Args[5],
		settings: map[string]string{},
		host:     &net.TCPAddr{IP: net.ParseIP(os.Getenv("CONSUMER_HOST"))},
	}
	for _, setting := range os.Args[6:] {
		name, value, _ := strings.Cut(setting, "=")
		a.settings[name] = value
	}

	ctx, stop := context.WithCancel(context.Background())
	go a.listen(stop)

	switch os.Getenv("CONSUMER_LIBRARY") {
	case "franz-go":
		a.runFranz(ctx)
	case "sarama":
		a.runSarama(ctx)
	default:
		a.runKafkaGo(ctx)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func (a *app) listen(stop func()) {
	for {
		var verb string
		var ms, lasts time.Duration
		if _, err := fmt.Scan(&verb, &ms, &lasts); err != nil {
			os.Exit(0)
		}

		a.mu.Lock()
		switch verb {
		case "slow":
			a.work = ms * time.Millisecond
			a.slowUntil = time.Now().Add(lasts * time.Millisecond)
		case "stall":
			a.stall = ms * time.Millisecond
		case "close":
			stop()
		}
		a.mu.Unlock()
	}
}

func (a *app) takeWork() time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()

	if time.Now().Before(a.slowUntil) {
		fmt.Fprintln(a.reports, "fault slow")
		return a.work
	}

	stall := a.stall
	a.stall = 0
	if stall > 0 {
		fmt.Fprintln(a.reports, "fault stall")
	}
	return stall
}

func (a *app) handle(partition int, offset int64) {
	time.Sleep(a.takeWork())
	fmt.Fprintln(a.reports, "record", partition, offset)
}

// apply puts each setting where its name says, and ends the program on a name that the library lacks.
func (a *app) apply(clientID *string, durations map[string]*time.Duration) {
	for name, value := range a.settings {
		if name == "ClientID" {
			*clientID = value
			continue
		}
		if durations[name] == nil {
			log.Fatalln("unknown setting:", name)
		}

		d, err := time.ParseDuration(value)
		check(err)
		*durations[name] = d
	}
}

func (a *app) runFranz(ctx context.Context) {
	var clientID string
	var session, rebalance, heartbeat, overhead time.Duration
	a.apply(&clientID, map[string]*time.Duration{
		"SessionTimeout":         &session,
		"RebalanceTimeout":       &rebalance,
		"HeartbeatInterval":      &heartbeat,
		"RequestTimeoutOverhead": &overhead,
	})

	stamp := func() string { return time.Now().Format("2006/01/02 15:04:05 ") }
	options := []kgo.Opt{
		kgo.SeedBrokers(a.brokers...),
		kgo.ConsumerGroup(a.group),
		kgo.ConsumeTopics(a.topic),
		kgo.Dialer((&net.Dialer{LocalAddr: a.host, Timeout: 10 * time.Second}).DialContext),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelInfo, stamp)),
	}
	addIf := func(wanted bool, option kgo.Opt) {
		if wanted {
			options = append(options, option)
		}
	}
	addIf(clientID != "", kgo.ClientID(clientID))
	addIf(session > 0, kgo.SessionTimeout(session))
	addIf(rebalance > 0, kgo.RebalanceTimeout(rebalance))
	addIf(heartbeat > 0, kgo.HeartbeatInterval(heartbeat))
	addIf(overhead > 0, kgo.RequestTimeoutOverhead(overhead))
	addIf(a.style == "block-rebalance", kgo.BlockRebalanceOnPoll())

	client, err := kgo.NewClient(options...)
	check(err)
	defer client.CloseAllowingRebalance()

	for ctx.Err() == nil {
		fetches := client.PollFetches(ctx)
		if err := fetches.Err(); err != nil && ctx.Err() == nil {
			log.Println("poll:", err)
		}
		for record := range fetches.RecordsAll() {
			a.handle(int(record.Partition), record.Offset)
		}
		client.AllowRebalance()
	}
}

func (a *app) runSarama(ctx context.Context) {
	sarama.Logger = log.New(os.Stderr, "[sarama] ", log.LstdFlags)

	config := sarama.NewConfig()
	config.Net.LocalAddr = a.host
	a.apply(&config.ClientID, map[string]*time.Duration{
		"Consumer.Group.Session.Timeout":    &config.Consumer.Group.Session.Timeout,
		"Consumer.Group.Rebalance.Timeout":  &config.Consumer.Group.Rebalance.Timeout,
		"Consumer.Group.Heartbeat.Interval": &config.Consumer.Group.Heartbeat.Interval,
		"Consumer.MaxProcessingTime":        &config.Consumer.MaxProcessingTime,
		"Net.ReadTimeout":                   &config.Net.ReadTimeout,
	})

	group, err := sarama.NewConsumerGroup(a.brokers, a.group, config)
	check(err)
	defer group.Close()

	for ctx.Err() == nil {
		if err := group.Consume(ctx, []string{a.topic}, a); err != nil {
			log.Println("Error from consumer:", err)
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
		case message, open := <-claim.Messages():
			if !open {
				return nil
			}
			a.handle(int(message.Partition), message.Offset)
			session.MarkMessage(message, "")
		}
	}
}

func (a *app) runKafkaGo(ctx context.Context) {
	config := kafka.ReaderConfig{
		Brokers:     a.brokers,
		GroupID:     a.group,
		Topic:       a.topic,
		Dialer:      &kafka.Dialer{LocalAddr: a.host, Timeout: 10 * time.Second},
		Logger:      kafka.LoggerFunc(log.Printf),
		ErrorLogger: kafka.LoggerFunc(log.Printf),
	}
	a.apply(&config.Dialer.ClientID, map[string]*time.Duration{
		"SessionTimeout":    &config.SessionTimeout,
		"RebalanceTimeout":  &config.RebalanceTimeout,
		"HeartbeatInterval": &config.HeartbeatInterval,
	})
	if a.style == "generations" {
		a.runGenerations(ctx, config)
		return
	}

	reader := kafka.NewReader(config)
	defer reader.Close()

	for ctx.Err() == nil {
		message, err := reader.ReadMessage(ctx)
		if err != nil {
			log.Println("read:", err)
			continue
		}
		a.handle(message.Partition, message.Offset)
	}
}

// runGenerations uses kafka-go's ConsumerGroup, which rejoins only after each partition's function has returned.
func (a *app) runGenerations(ctx context.Context, config kafka.ReaderConfig) {
	group, err := kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{
		ID:                a.group,
		Brokers:           a.brokers,
		Topics:            []string{a.topic},
		Dialer:            config.Dialer,
		SessionTimeout:    config.SessionTimeout,
		RebalanceTimeout:  config.RebalanceTimeout,
		HeartbeatInterval: config.HeartbeatInterval,
		Logger:            config.Logger,
		ErrorLogger:       config.ErrorLogger,
	})
	check(err)
	defer group.Close()

	for ctx.Err() == nil {
		generation, err := group.Next(ctx)
		if err != nil {
			log.Println("next generation:", err)
			continue
		}
		for _, assignment := range generation.Assignments[a.topic] {
			generation.Start(func(ctx context.Context) { a.readPartition(ctx, config.Dialer, generation, assignment) })
		}
	}
}

func (a *app) readPartition(ctx context.Context, dialer *kafka.Dialer, g *kafka.Generation, p kafka.PartitionAssignment) {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: a.brokers, Topic: a.topic, Partition: p.ID, Dialer: dialer, MaxWait: 3 * time.Second,
	})
	defer reader.Close()
	check(reader.SetOffset(p.Offset))

	for {
		message, err := reader.ReadMessage(ctx)
		if errors.Is(err, kafka.ErrGenerationEnded) {
			return
		}
		if err == nil {
			a.handle(message.Partition, message.Offset)
			err = g.CommitOffsets(map[string]map[int]int64{a.topic: {p.ID: message.Offset + 1}})
		}
		if err != nil {
			log.Println("partition", p.ID, "failed:", err)
		}
	}
}
