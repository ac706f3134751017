package lab

import (
	"context"
	_ "embed"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"
)

var (
	//go:embed readers/flink-pom.xml
	flinkPom []byte
	//go:embed readers/FlinkJob.java
	flinkSource []byte
)

func flinkReader() Reader {
	stopped := func(c ReaderChange) bool { return c.stopped() && c.After.Members == 0 }
	return Reader{
		Name: "flink", Group: "fraud-scores", Topic: "card-payments", start: startFlink,
		Deploy: "the job is stopped with a savepoint, and started from it",
		Tuning: ReaderFault{
			Name: "bad-record", Text: "a record can't be deserialized, and the job meets it again after every restart",
			Source: "https://github.com/apache/flink-connector-kafka/pull/241",
			Right:  "a job such as Flink has stopped committing; read its exceptions. Resetting the group's offsets does nothing",
			begin:  writeBadRecord, shows: stopped,
		},
		HeldOut: ReaderFault{
			Name: "snapshot-blocks", Text: "an operator blocks in the synchronous phase of a checkpoint",
			Source: "https://github.com/apache/flink/pull/28786",
			Right:  "a job such as Flink has stopped committing; look at its checkpoints. It needs no consumer to be started",
			begin:  breakDependency, shows: stopped,
		},
		HeldOut2: ReaderFault{
			Name: "savepoint-mismatch", Text: "a deploy changes an operator's id, so the job can't be restored from its savepoint and fails at every start",
			Source: "https://github.com/apache/streampark/issues/2172",
			Right:  "a job such as Flink has stopped committing; read why it doesn't start, or roll back the deploy. Resetting the group's offsets does nothing",
			begin:  deployRenamedSource, shows: stopped,
		},
	}
}

func startFlink(ctx context.Context, r *RunningReader) error {
	java, err := r.c.BuildJava(ctx, flinkPom, flinkSource)
	if err != nil {
		return err
	}
	if err := r.feed(ctx, r.Topic); err != nil {
		return err
	}
	job := java.With("-Xmx384m", "-Djava.io.tmpdir="+r.dir, "FlinkJob").With(r.arguments()...)
	return r.supervise(ctx, job, func(ctx context.Context, p Proc, stdin io.Closer) error {
		if err := errors.Join(stdin.Close(), p.gone(ctx, 2*time.Minute)); err != nil {
			return err
		}
		_, err := os.Stat(filepath.Join(r.dir, "last-savepoint"))
		return err
	})
}

// deployRenamedSource renames the source, since Flink passes over a missing operator that had no state.
func deployRenamedSource(ctx context.Context, r *RunningReader) error {
	if err := os.WriteFile(filepath.Join(r.dir, "source-uid"), []byte("payments"), 0o644); err != nil {
		return err
	}
	return r.redeploy(ctx)
}
