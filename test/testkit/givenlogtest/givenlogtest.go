// Package givenlogtest adds logs to evidence in tests, as people do in a thread.
package givenlogtest

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

// Attach adds a log file to a group's evidence, as if it was pasted into the thread of an incident of 10 minutes.
func Attach(tb testing.TB, e diagnose.Evidence, path string) diagnose.Evidence {
	tb.Helper()

	content, err := os.ReadFile(path)
	if err == nil && strings.HasSuffix(path, ".gz") {
		content, err = evidencefile.Unzip(content)
	}
	if err != nil {
		tb.Fatal(err)
	}

	text, err := logs.Read(bytes.NewReader(content), logs.Options{Now: e.At})
	if err != nil {
		tb.Fatal(err)
	}

	lines, _ := logs.SelectGiven(text, e.Target.Group, e.At.Add(-10*time.Minute), e.At)

	return logs.AttachGiven(e, lines)
}
