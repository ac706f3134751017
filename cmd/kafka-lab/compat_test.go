package main

import (
	"os"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// The commands that the user docs of the last release show are parsed, and not run, since they start brokers.
func TestCompatDocumentedCommands(t *testing.T) {
	lines, err := os.ReadFile("../kafka-oncall/testdata/documented/kafka-lab.txt")
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(lines)) {
		if err := parseCommand(strings.Fields(line)); err != nil {
			t.Errorf("kafka-lab %s: %v", strings.TrimSpace(line), err)
		}
	}
}

func parseCommand(words []string) error {
	cmd, rest, err := root().Find(words)
	if err != nil {
		return err
	}
	if err := cmd.ParseFlags(rest); err != nil {
		return err
	}

	args := cmd.Flags().Args()
	if err := cmd.ValidateArgs(args); err != nil {
		return err
	}

	switch cmd.Name() {
	case "kafka-lab": // an unknown command arrives here as an argument
		return cmd.RunE(cmd, args)
	case "run":
		return lab.KnowsScenario(args[0])
	}
	return nil
}
