package main

import (
	"errors"
	"io"
	"path/filepath"
	"strings"
	"testing"
)

// A mistake in the command line ends with 2, as in kafka-oncall; what fails
// later with 1.
func TestExitCodes(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "nowhere")
	for line, want := range map[string]int{
		"": 0, "--help": 0, "run --help": 0,
		"frobnicate":                        exitUsage,
		"--frobnicate":                      exitUsage,
		"run":                               exitUsage,
		"run restart-burst another":         exitUsage,
		"record --help":                     0,
		"record":                            exitUsage,
		"record rec":                        exitUsage,
		"record rec no-such-scenario":       exitUsage,
		"record rec quiet --record other":   exitUsage,
		"record rec quiet --dir " + missing: exitFailed,
		"run no-such-scenario":              exitUsage,
		"up --brokers many":                 exitUsage,
		"up --set nonsense":                 exitUsage,
		"up extra":                          exitUsage,
		"corpus":                            exitUsage,
		"corpus --set seen x":               exitUsage,
		"run quiet --dir " + missing:        exitFailed,
		"broker":                            exitUsage,
		"broker kill":                       exitUsage,
		"broker freeze 1":                   exitUsage,
		"matrix --list":                     0,
		"matrix --list --cure --pairs spring-slow-batch": 0,
		"matrix --pairs nobody":                          exitUsage,
		"matrix --paste-log":                             exitUsage,
		"matrix --warm-up 30s":                           exitUsage,
		"matrix --length 3m":                             exitUsage,
		"matrix score":                                   exitUsage,
		"matrix score --paste-log " + missing:            exitUsage,
		"matrix score " + missing:                        exitFailed,
		"broker kill one":                                exitUsage,
		"broker kill 1 --dir " + missing:                 exitFailed,
	} {
		cmd := root()
		cmd.SetArgs(strings.Fields(line))
		cmd.SetOut(io.Discard)
		err := cmd.Execute()
		got := 0
		if err != nil {
			got = exitCode(err)
		}
		if got != want {
			t.Errorf("kafka-lab %s: %d (%v), want %d", line, got, err, want)
		}
	}
	if got := exitCode(errors.New("a broker did not start")); got != exitFailed {
		t.Error(got)
	}
}
