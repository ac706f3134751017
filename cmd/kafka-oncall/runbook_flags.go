package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// runbookFlags choose how much of a runbook is printed, and for which client.
type runbookFlags struct {
	verbose bool
	library libraryFlag
}

func (f *runbookFlags) register(c *cobra.Command) {
	c.Flags().BoolVarP(&f.verbose, "verbose", "v", false, "also show the special cases and the explanations")
	c.Flags().Var(&f.library, "library", "client library whose settings to show: "+joinLibraryNames())
}

func (f *runbookFlags) options() playbooks.RunbookOptions {
	return playbooks.RunbookOptions{Short: !f.verbose, Library: diagnose.Library(f.library)}
}

// libraryFlag takes only the names of known libraries.
type libraryFlag diagnose.Library

func (f *libraryFlag) String() string { return string(*f) }
func (f *libraryFlag) Type() string   { return "string" }

func (f *libraryFlag) Set(name string) error {
	library := diagnose.Library(strings.ToLower(name))
	if !slices.Contains(diagnose.Libraries(), library) {
		return errors.New("wants one of " + joinLibraryNames() + "; Spring is java, and confluent-kafka is librdkafka")
	}

	*f = libraryFlag(library)

	return nil
}

func joinLibraryNames() string {
	var names []string
	for _, library := range diagnose.Libraries() {
		names = append(names, string(library))
	}

	return strings.Join(names, ", ")
}
