package lab

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	mirrorTask      = "mirror"
	toleratedRecord = "tolerated"
	connectTasks    = 2
	// mirrorLimit is the mirror's max.request.size, in bytes.
	mirrorLimit = 20_000
)

func connectScenarios() []Scenario {
	return []Scenario{{
		Name: "connect-task-failed", Class: "connect-task-failed", MinBrokers: 1, ClassicOnly: true, Hows: []string{"sink", mirrorTask, toleratedRecord},
		Text:    "a record that is no JSON ends both tasks of a sink; mirror: it is too large for a MirrorMaker task; tolerated: the sink skips it, and is healthy",
		connect: true, play: playConnectTaskFailed,
	}}
}

func playConnectTaskFailed(ctx context.Context, r *run) error {
	topic := r.name(r.p.Topic, "orders")
	r.t.Subject.Topic = topic
	if err := r.feedJSON(ctx, topic); err != nil {
		return err
	}
	stop, err := r.c.startWorker(ctx, r.name("", "workers"), r.worker)
	if err != nil {
		return err
	}
	r.undo(stop)
	name, tasks, config := r.name("", "archive"), connectTasks, configureSink()
	if r.p.How == mirrorTask {
		name, tasks, config = "east->west.MirrorSourceConnector", 1, configureMirror(r.c.Info().Bootstrap)
	} else {
		r.t.Subject.Group = "connect-" + name
	}
	config["topics"], config["tasks.max"] = topic, strconv.Itoa(tasks)
	after := "FAILED"
	if r.p.How == toleratedRecord {
		config["errors.tolerance"], after = "all", "RUNNING"
		r.t.Class, r.t.Family = "quiet", family("quiet")
	}
	if err := r.worker.create(ctx, name, config); err != nil {
		return err
	}
	if err := r.worker.waitTasks(ctx, name, tasks, "RUNNING"); err != nil {
		return err
	}
	if err := sleep(ctx, max(r.alone(), 10*time.Second)); err != nil {
		return err
	}
	r.at(EventReady, "connector %s runs on %s", name, r.worker)
	r.at(EventFault, "a large record that is no JSON is written to %s", topic)
	if err := r.c.client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: bytes.Repeat([]byte("<order/>"), mirrorLimit)}).FirstErr(); err != nil {
		return fmt.Errorf("writing to topic %s: %w", topic, err)
	}
	if err := r.worker.waitTasks(ctx, name, tasks, after); err != nil {
		return err
	}
	r.at(EventEffect, "its tasks are %s", after)
	return sleep(ctx, faultSettles)
}

func configureSink() map[string]string {
	return map[string]string{
		"connector.class": "org.apache.kafka.connect.file.FileStreamSinkConnector", "file": os.DevNull,
		"value.converter": "org.apache.kafka.connect.json.JsonConverter", "value.converter.schemas.enable": "false",
	}
}

// configureMirror copies a topic to east.TOPIC of the same cluster, which saves a second one.
func configureMirror(bootstrap string) map[string]string {
	return map[string]string{
		"connector.class":      "org.apache.kafka.connect.mirror.MirrorSourceConnector",
		"source.cluster.alias": "east", "source.cluster.bootstrap.servers": bootstrap,
		"target.cluster.alias": "west", "target.cluster.bootstrap.servers": bootstrap,
		"replication.factor": "1", "offset-syncs.topic.replication.factor": "1", "sync.topic.acls.enabled": "false",
		"producer.override.max.request.size": strconv.Itoa(mirrorLimit),
	}
}

// feedJSON creates a topic with a partition for each task, and writes to it until the run ends.
func (r *run) feedJSON(ctx context.Context, topic string) error {
	if err := r.c.CreateTopic(ctx, topic, connectTasks, 3); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	var writer sync.WaitGroup
	writer.Go(func() {
		for n := int32(0); sleep(ctx, 200*time.Millisecond) == nil; n++ {
			r.c.client.Produce(ctx, &kgo.Record{Topic: topic, Partition: n % connectTasks, Value: fmt.Appendf(nil, `{"order":%d}`, n)}, nil)
		}
	})
	r.undo(func(context.Context) error { stop(); writer.Wait(); return nil })
	return nil
}
