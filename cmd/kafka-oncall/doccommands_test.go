package main

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

var (
	// typedCommand is a line of a code block, also behind a pipe, cd or kubectl exec.
	typedCommand = regexp.MustCompile(`(?m)^(?: {4}|- run: )(?:.*(?:\| |&& |-- /)|go run \./cmd/)?kafka-oncall ([^|<>#\n]*)`)
	// quotedCommand is in a sentence or in a help text, where it may be incomplete.
	quotedCommand = regexp.MustCompile("(?m)(?:`|^  )kafka-oncall ([a-z-][^`|<>#\n]*)")
	shellWord     = regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`)
)

// parseDocCommand splits a command line, and checks that its command and flags exist.
func parseDocCommand(t *testing.T, page, line string) []string {
	t.Helper()
	args := shellWord.FindAllString(line, -1)
	for i := range args {
		args[i] = strings.Trim(args[i], `'"`)
	}
	c, rest, err := (&app{}).root().Find(args)
	if err == nil {
		err = c.ParseFlags(rest)
	}
	if word := c.Flags().Arg(0); c.HasSubCommands() && word != "" && word != "completion" && word[0] != '[' {
		err = errors.New("no such command")
	}
	if err != nil && !errors.Is(err, pflag.ErrHelp) {
		t.Errorf("%s: kafka-oncall %s: %v", page, line, err)
	}
	return args
}

func TestDocCommandsParse(t *testing.T) {
	parsed := 0

	for page, text := range pages(t) {
		for _, command := range []*regexp.Regexp{typedCommand, quotedCommand} {
			for _, match := range command.FindAllStringSubmatch(text, -1) {
				parseDocCommand(t, page, match[1])
				parsed++
			}
		}
	}

	if parsed < 30 {
		t.Errorf("only %d commands were found", parsed)
	}
}
