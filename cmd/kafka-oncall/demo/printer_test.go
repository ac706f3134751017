package demo

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
)

func TestTerminalShowsAlertThenCauseStepAndMention(t *testing.T) {
	s, err := newStack(Scenarios()[0], AnyPort, t.TempDir(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	p := newPrinter(&out, s.slack)
	s.onAlert = p.printAlert
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.run(ctx); stop() }()
	waited := errors.Join(s.awaitWords(ctx, "Why I think so"), s.awaitWords(ctx, "Press Acknowledge"))
	stop()
	if err := <-ended; err != nil || waited != nil {
		t.Fatal(err, waited)
	}
	p.follow(ctx)
	rest := out.String()
	for _, want := range []string{"Alertmanager · alert fires: KafkaGroupMemberLost for group orders", "max.poll.interval.ms", "Next: take fewer records per poll", "+ max.poll.records=10", "Why I think so"} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing or out of order:\n%s", want, &out)
		}
	}
	if !strings.Contains(out.String(), "@anna") {
		t.Errorf("nobody is mentioned:\n%s", &out)
	}
}
