package main

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	releasesDir = "../kafka-oncall/testdata/releases"
	surfaceFile = "kafka-lab.txt"
)

var releaseDir = flag.String("release", "", "first record the binary kafka-lab in this folder, which is named like its release")

func TestCompatSurface(t *testing.T) {
	if *releaseDir != "" {
		recordRelease(t)
	}

	today := probe(runToday)

	// Only the folders of releases have this file.
	markers, err := filepath.Glob(filepath.Join(releasesDir, "*", "surface.txt"))
	if err != nil || len(markers) == 0 {
		t.Fatalf("no release is recorded: %v", err)
	}

	for _, marker := range markers {
		release := filepath.Dir(marker)
		promises, err := os.ReadFile(filepath.Join(release, surfaceFile))
		if err != nil {
			t.Fatal(err)
		}

		for promise := range strings.SplitSeq(strings.TrimSpace(string(promises)), "\n") {
			if !today[promise] {
				t.Errorf("%s offered, and today's kafka-lab doesn't: %s", filepath.Base(release), promise)
			}
		}
	}
}

func recordRelease(t *testing.T) {
	offered := probe(func(args ...string) (string, bool) {
		command := exec.CommandContext(t.Context(), filepath.Join(*releaseDir, "kafka-lab"), args...)
		output, err := command.CombinedOutput()
		if command.ProcessState == nil {
			t.Fatal(err)
		}
		return string(output), err == nil
	})

	text := strings.Join(slices.Sorted(maps.Keys(offered)), "\n") + "\n"
	file := filepath.Join(releasesDir, filepath.Base(*releaseDir), surfaceFile)
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// program runs some version of kafka-lab, and returns its output with its error.
type program func(args ...string) (output string, succeeded bool)

func runToday(args ...string) (string, bool) {
	var output strings.Builder
	cmd := root()
	cmd.SetArgs(args)
	cmd.SetOut(&output)

	if err := cmd.Execute(); err != nil {
		return err.Error(), false
	}
	return output.String(), true
}

// surface is what a program offers, one promise a line: "flag kafka-lab up --brokers int".
type surface map[string]bool

func (s surface) add(format string, args ...any) { s[fmt.Sprintf(format, args...)] = true }

// probe asks a release's binary and today's code in the same way. It starts no broker.
func probe(run program) surface {
	offered := surface{}
	offered.probeCommand(run)
	offered.probeFaults(run)
	if offered["command kafka-lab mixed"] {
		offered.probeMixed(run)
	}
	return offered
}

var (
	helpCommands  = regexp.MustCompile(`(?s)Available Commands:\n(.*?)\n\n`)
	helpScenarios = regexp.MustCompile(`(?s)Scenarios:\n(.*?)\n\n`)
	helpFlag      = regexp.MustCompile(`(?m)^  (?:-\w, |    )(--[\w-]+)( \w+)?  +(.*)`)
	// helpChoice finds stop|kill|start in a line of usage.
	helpChoice = regexp.MustCompile(`Usage:\n.*?([\w-]+(?:\|[\w-]+)+)`)
	// listedValues finds "a, b or c" after a colon or at the start of a flag's help, and "of [a b c]".
	listedValues = regexp.MustCompile(`(?:^|: )([\w.-]+(?:(?:, | or )[\w.-]+)+)(?:$|;| \()| of \[(.*?)\]`)
	knownForms   = regexp.MustCompile(`the lab knows (.*)`)
	separator    = regexp.MustCompile(`, | or |[ |]`)
)

// find returns what the pattern's groups hold at its first match.
func find(pattern *regexp.Regexp, text string) string {
	match := pattern.FindStringSubmatch(text)
	if match == nil {
		return ""
	}
	return strings.Join(match[1:], "")
}

func splitValues(text string) []string { return strings.Fields(separator.ReplaceAllString(text, " ")) }

func (s surface) probeCommand(run program, path ...string) {
	name := strings.Join(append([]string{"kafka-lab"}, path...), " ")
	help, _ := run(append(slices.Clone(path), "--help")...)
	s.add("command %s", name)

	for _, choice := range splitValues(find(helpChoice, help)) {
		s.add("value %s %s", name, choice)
	}

	for _, match := range helpFlag.FindAllStringSubmatch(help, -1) {
		flagName, flagType, text := match[1], match[2], match[3]
		s.add("flag %s %s%s", name, flagName, flagType)

		for _, value := range splitValues(find(listedValues, text)) {
			s.add("value %s %s %s", name, flagName, value)
		}
	}

	for line := range strings.Lines(find(helpCommands, help)) {
		s.probeCommand(run, append(slices.Clone(path), strings.Fields(line)[0])...)
	}
}

// probeFaults reads the help of run, which is printed from the table that run plays.
func (s surface) probeFaults(run program) {
	help, _ := run("run", "--help")

	var scenario string
	for line := range strings.Lines(find(helpScenarios, help)) {
		first, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		if first != "--how" {
			scenario = first
			s.add("scenario kafka-lab run %s", scenario)
			continue
		}

		for _, how := range splitValues(rest) {
			s.add("scenario kafka-lab run %s --how %s", scenario, how)
		}
	}
}

// probeMixed counts a scenario only if its plan can be drawn, because this help is written by hand.
func (s surface) probeMixed(run program) {
	for _, promise := range slices.Collect(maps.Keys(s)) {
		scenario, isScenario := strings.CutPrefix(promise, "value kafka-lab mixed --scenario ")
		if !isScenario {
			continue
		}

		if _, isDrawn := run("mixed", "--list", "--scenario", scenario); isDrawn {
			s.add("scenario kafka-lab mixed --scenario %s", scenario)
		}

		refusal, _ := run("mixed", "--list", "--scenario", scenario, "--forms", "?")
		for _, form := range splitValues(find(knownForms, refusal)) {
			s.add("scenario kafka-lab mixed --scenario %s --forms %s", scenario, form)
		}
	}
}
