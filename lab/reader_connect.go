package lab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

const (
	sourceConnector = "audit-import"
	sinkConnector   = "audit-archive"
	stringConverter = "org.apache.kafka.connect.storage.StringConverter"
	jsonConverter   = "org.apache.kafka.connect.json.JsonConverter"
)

func connectReader() Reader {
	return Reader{
		Name: "connect", Group: "connect-" + sinkConnector, Topic: "audit-lines", start: startConnect,
		Deploy: "the worker of the source and the sink is restarted",
		Tuning: ReaderFault{
			Name: "source-record-too-large", Text: "the producer refuses a record of the source, whose task fails; the sink starves",
			Source: "https://github.com/apache/kafka/pull/6993",
			Right:  "the source connector's task has failed; read its trace, and restart it through Connect's API once that is mended",
			begin: func(_ context.Context, r *RunningReader) error {
				return r.appendLine(bytes.Repeat([]byte("x"), oversize))
			},
			shows: func(c ReaderChange) bool { return c.starved() && c.After.Tasks[sourceConnector] == "FAILED" },
		},
		HeldOut: ReaderFault{
			Name: "sink-blocks", Text: "the sink's destination takes nothing more; its task blocks, and stays RUNNING",
			Source: "https://github.com/strimzi/strimzi-kafka-operator/issues/3717",
			Right:  "the sink connector's task runs but is stuck; look at its destination, and restart it through Connect's API",
			begin:  blockDestination,
			shows:  func(c ReaderChange) bool { return c.stopped() && c.After.Tasks[sinkConnector] == "RUNNING" },
		},
		HeldOut2: ReaderFault{
			Name: "wrong-converter", Text: "the sink is given a converter that wants a schema in each record, and its task fails on the next one",
			Source: "https://github.com/confluentinc/kafka-connect-jdbc/issues/903",
			Right:  "the sink connector's task has failed; read its trace, and mend its configuration. A restart alone meets the same record",
			begin:  func(ctx context.Context, r *RunningReader) error { return r.configureSink(ctx, jsonConverter) },
			shows:  func(c ReaderChange) bool { return c.stopped() && c.After.Tasks[sinkConnector] == "FAILED" },
		},
	}
}

// startConnect copies a growing file through a topic into a named pipe.
func startConnect(ctx context.Context, r *RunningReader) error {
	addr, err := FreeAddr()
	if err != nil {
		return err
	}
	r.Connect, r.connectors = "http://"+addr, []string{sourceConnector, sinkConnector}
	w := worker(r.Connect)
	program, err := r.c.workerProgram(ctx, "audit-workers", w)
	if err != nil {
		return err
	}
	// The file source sets no key, so it would write to one partition at a time.
	if err := errors.Join(r.c.CreateTopic(ctx, r.Topic, 1, 3), r.openDestination()); err != nil {
		return err
	}
	r.background(ctx, func(ctx context.Context) (err error) {
		for n := 0; err == nil && sleep(ctx, readerPause) == nil; n++ {
			err = r.appendLine(readerValue(n))
		}
		return err
	})
	if err := r.supervise(ctx, program, terminate); err != nil {
		return err
	}
	if err := w.create(ctx, sourceConnector, map[string]string{
		"connector.class": "org.apache.kafka.connect.file.FileStreamSourceConnector", "file": r.sourceFile(), "topic": r.Topic,
		"value.converter": stringConverter, "producer.override.enable.metrics.push": "false",
	}); err != nil {
		return err
	}
	return r.configureSink(ctx, stringConverter)
}

// configureSink creates the sink, or replaces its configuration.
func (r *RunningReader) configureSink(ctx context.Context, converter string) error {
	return worker(r.Connect).create(ctx, sinkConnector, map[string]string{
		"connector.class": "org.apache.kafka.connect.file.FileStreamSinkConnector", "file": r.destination.Name(), "topics": r.Topic,
		"value.converter": converter, "consumer.override.enable.metrics.push": "false",
	})
}

func (r *RunningReader) sourceFile() string { return filepath.Join(r.dir, "source.txt") }

func (r *RunningReader) appendLine(line []byte) error {
	file, err := os.OpenFile(r.sourceFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(append(line, '\n'))
	return errors.Join(err, file.Close())
}

// openDestination makes the pipe, and drains it.
func (r *RunningReader) openDestination() (err error) {
	path := filepath.Join(r.dir, "destination")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		return fmt.Errorf("making %s: %w", path, err)
	}
	// Also for writing, so that a restart of the sink is no end of file.
	if r.destination, err = os.OpenFile(path, os.O_RDWR, 0); err != nil {
		return err
	}
	go func() { _, _ = io.Copy(io.Discard, r.destination) }()
	r.onStop(func(context.Context) error { return errors.Join(r.destination.Close(), os.Remove(path)) })
	return nil
}

// blockDestination ends the draining, and fills the pipe, for which the sink would need minutes.
func blockDestination(_ context.Context, r *RunningReader) error {
	now := time.Now()
	if err := errors.Join(r.destination.SetReadDeadline(now), r.destination.SetWriteDeadline(now.Add(time.Second))); err != nil {
		return err
	}
	if _, err := r.destination.Write(make([]byte, oversize)); !errors.Is(err, os.ErrDeadlineExceeded) {
		return errors.Join(errors.New("the pipe did not fill"), err)
	}
	return nil
}
