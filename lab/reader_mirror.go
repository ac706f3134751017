package lab

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// mirroredTopic is the topic's name in the source cluster.
const mirroredTopic = "invoices"

func mirrorReader() Reader {
	starved := func(c ReaderChange) bool { return c.starved() && c.After.Members == 0 }
	return Reader{
		Name: "mirror", Group: "billing", Topic: "dc1." + mirroredTopic, start: startMirror,
		Deploy: "MirrorMaker is restarted",
		Tuning: ReaderFault{
			Name: "source-away", Text: "the source cluster's broker is away, so neither records nor offsets arrive",
			Source: "https://github.com/strimzi/strimzi-kafka-operator/issues/5533",
			Right:  "the mirror has stopped; look at MirrorMaker and its source. Starting the group's consumers here is a failover",
			begin: func(ctx context.Context, r *RunningReader) error {
				return r.input.StopBroker(ctx, 1, syscall.SIGKILL)
			},
			shows: starved,
		},
		HeldOut: ReaderFault{
			Name: "record-too-large", Text: "the source holds a record above MirrorMaker's max.request.size, and the task that copies records fails",
			Source: "https://github.com/strimzi/strimzi-kafka-operator/issues/5933",
			Right:  "the mirror has stopped; read MirrorMaker's log. Starting the group's consumers here is a failover",
			begin: func(ctx context.Context, r *RunningReader) error {
				return r.write(ctx, mirroredTopic, make([]byte, oversize))
			},
			shows: starved,
		},
		HeldOut2: ReaderFault{
			Name: "group-active-at-target", Text: "a standby instance joins the group here and reads only the idle local topic, so records arrive but offsets can't be synced. The source has the refused sync",
			Source: "https://github.com/apache/kafka/pull/12432",
			Right:  "records are still mirrored, but a member that reads none of them keeps MirrorMaker from syncing the group's offsets; stop that member, or a failover reads records again",
			begin:  joinGroupAtTarget,
			shows:  func(c ReaderChange) bool { return c.stopped() && c.Before.Members == 1 && c.After.Members == 1 },
		},
	}
}

// startMirror makes the lab the standby of a second one, with a dedicated MirrorMaker, which has no REST API.
func startMirror(ctx context.Context, r *RunningReader) error {
	info := r.c.Info()
	java, err := r.c.connectJava(ctx)
	if err != nil {
		return err
	}
	r.input, err = Up(ctx, Options{
		Version: info.Version, Name: info.Name + "-dc1", Dir: filepath.Dir(filepath.Dir(info.Dir)), Cache: r.c.state.Cache,
		HeapMB: 256, ScrapeInterval: 5 * time.Minute, NoOwnScrapes: true, Progress: r.c.progress,
		Set: []Setting{{Key: "message.max.bytes", Value: strconv.Itoa(2 * oversize)}},
	})
	if err != nil {
		return err
	}
	r.onStop(r.input.Down)
	if err := r.feed(ctx, mirroredTopic); err != nil {
		return err
	}
	r.background(ctx, func(ctx context.Context) error { return r.consumeAt(ctx, r.input) })
	properties, err := render("mirror.properties.tmpl", struct{ Source, Target, Topic string }{r.input.Info().Bootstrap, info.Bootstrap, mirroredTopic})
	if err != nil {
		return err
	}
	file := filepath.Join(r.dir, "mm2.properties")
	if err := os.WriteFile(file, properties, 0o644); err != nil {
		return fmt.Errorf("configuring MirrorMaker: %w", err)
	}
	return r.supervise(ctx, java.With("org.apache.kafka.connect.mirror.MirrorMaker", file), terminate)
}

// joinGroupAtTarget starts the source's application in the standby cluster, where nothing writes to its topic.
func joinGroupAtTarget(ctx context.Context, r *RunningReader) error {
	if err := r.c.CreateTopic(ctx, mirroredTopic, readerPartitions, 3); err != nil {
		return err
	}
	// The member stays until Stop, even if the caller's context ends before.
	r.background(context.WithoutCancel(ctx), func(ctx context.Context) error { return r.consumeAt(ctx, r.c) })
	return nil
}

// consumeAt is a member of the group whose offsets MirrorMaker syncs.
func (r *RunningReader) consumeAt(ctx context.Context, c *Cluster) error {
	// With the context, Close doesn't wait for a broker that is away.
	client, err := kgo.NewClient(kgo.SeedBrokers(c.bootstrap()...), kgo.WithContext(ctx), kgo.ConsumerGroup(r.Group), kgo.ConsumeTopics(mirroredTopic))
	if err != nil {
		return fmt.Errorf("making a member of %s: %w", r.Group, err)
	}
	defer client.Close()
	for sleep(ctx, readerPause) == nil {
		client.PollFetches(ctx)
	}
	return nil
}
