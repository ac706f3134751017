package lab

import (
	"context"
	_ "embed"
	"os"
	"path/filepath"
)

var (
	//go:embed readers/quix-requirements.txt
	quixRequirements []byte
	//go:embed readers/quix_app.py
	quixSource []byte
)

func quixReader() Reader {
	return Reader{
		Name: "quix", Group: "meter-totals", Topic: "meter-readings", start: startQuix,
		Deploy: "SIGTERM and a new process, which keeps its state",
		Tuning: ReaderFault{
			Name: "crash-loop", Text: "an exception ends the application after every restart. The source's comes from recovery; here a record is no JSON",
			Source: "https://github.com/quixio/quix-streams/pull/1146",
			Right:  "the application ends soon after each start, without progress; read its last exception",
			begin:  writeBadRecord,
			shows:  func(c ReaderChange) bool { return c.stopped() && c.After.Members == 0 },
		},
		HeldOut: ReaderFault{
			Name: "sink-backpressure", Text: "the sink asks for a pause at every checkpoint, so the application seeks back and commits nothing. The source describes that mechanism",
			Source: "https://github.com/quixio/quix-streams/pull/439",
			Right:  "a live consumer commits nothing; read its log, and look at what it writes to",
			begin:  breakDependency,
			shows:  func(c ReaderChange) bool { return c.stopped() && c.Before.Members == 1 && c.After.Members == 1 },
		},
		HeldOut2: ReaderFault{
			Name: "partition-unfetched", Text: "the application silently stops fetching one partition, and goes on with the others. The source's follows broker timeouts; here the partition is paused",
			Source: "https://github.com/quixio/quix-streams/issues/1124",
			Right:  "a live consumer has stopped on partition 0 and keeps up with the others; restart that instance. No offset needs to be skipped",
			begin: func(_ context.Context, r *RunningReader) error {
				return os.WriteFile(filepath.Join(r.dir, "unfetched"), nil, 0o644)
			},
			shows: func(c ReaderChange) bool {
				return c.written() > 0 && c.standing() == 1 && c.After.Committed[0] == c.Before.Committed[0] && c.After.Members == 1
			},
		},
	}
}

func startQuix(ctx context.Context, r *RunningReader) error {
	python, err := r.c.BuildPip(ctx, quixRequirements, quixSource)
	if err != nil {
		return err
	}
	if err := r.feed(ctx, r.Topic); err != nil {
		return err
	}
	return r.supervise(ctx, python.With(r.arguments()...), terminate)
}
