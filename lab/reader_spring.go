package lab

import (
	"context"
	_ "embed"
	"os"
	"path/filepath"
)

var (
	//go:embed readers/spring-pom.xml
	springPom []byte
	//go:embed readers/SpringListener.java
	springSource []byte
)

func springReader() Reader {
	return Reader{
		Name: "spring", Group: "mailer", Topic: "mail-requests", retryTopic: "mail-requests-retry-10000", start: startSpring,
		Deploy: "SIGTERM and a new process, while records wait in a retry topic",
		Tuning: ReaderFault{
			Name: "all-records-fail", Text: "the listener throws, and the record goes through the retry topics to the dead-letter topic. The source has single records; here it is all",
			Source: "https://github.com/spring-projects/spring-kafka/issues/2415",
			Right:  "the group has no lag, but its records all go to retry topics; read the listener's exception",
			begin:  breakDependency,
			shows:  func(c ReaderChange) bool { return c.standing() == 0 && 10*c.retried() > 9*c.written() },
		},
		HeldOut: ReaderFault{
			Name: "wrong-serializer", Text: "after a deploy the producer can't serialize a failed record for the retry topic, so the listener gets it for ever",
			Source: "https://github.com/spring-projects/spring-kafka/issues/3187",
			Right:  "a live consumer is stuck on a record; read its log, or roll back the deploy. A restart meets the same record",
			begin:  deployWrongSerializer,
			shows: func(c ReaderChange) bool {
				return c.written() > 0 && c.standing() > 0 && c.retried() == 0 && c.Before.Members == 1 && c.After.Members == 1
			},
		},
		HeldOut2: ReaderFault{
			Name: "container-stops", Text: "the listener runs out of memory on a record. An Error is not retried: its container stops, while the process and the retry topics' consumers go on",
			Source: "https://github.com/spring-projects/spring-kafka/issues/850",
			Right:  "the consumer has left the group, though its process may look healthy; read the last error in its log. A restart meets the same record",
			begin: func(ctx context.Context, r *RunningReader) error {
				return r.write(ctx, r.Topic, []byte(`{"attachment":"video"}`))
			},
			shows: func(c ReaderChange) bool { return c.stopped() && c.retried() == 0 && c.After.Members == 0 },
		},
	}
}

func startSpring(ctx context.Context, r *RunningReader) error {
	java, err := r.c.BuildJava(ctx, springPom, springSource)
	if err != nil {
		return err
	}
	if err := r.feed(ctx, r.Topic); err != nil {
		return err
	}
	return r.supervise(ctx, java.With("-Xmx128m", "SpringListener").With(r.arguments()...), terminate)
}

func deployWrongSerializer(ctx context.Context, r *RunningReader) error {
	const serializer = "org.apache.kafka.common.serialization.ByteArraySerializer"
	if err := os.WriteFile(filepath.Join(r.dir, "serializer"), []byte(serializer), 0o644); err != nil {
		return err
	}
	if err := r.redeploy(ctx); err != nil {
		return err
	}
	return r.write(ctx, r.Topic, readerValue(flakyEvery))
}
