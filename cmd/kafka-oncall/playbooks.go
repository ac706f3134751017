package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func (a *app) playbooksCommand() *cobra.Command {
	var source playbookSource
	parent := &cobra.Command{
		Use:   "playbooks",
		Short: "List, show and lint playbooks",
		Long: `A playbook is a YAML file with the description and the steps for one cause. Those
in a folder (--dir) extend or replace the built-in ones.`,
		Args: cobra.ArbitraryArgs,
		RunE: group,
	}

	a.addPlaybookFlags(parent, &source)
	parent.AddCommand(
		&cobra.Command{
			Use:   "list",
			Short: "List the playbooks",
			Args:  noArgs(""),
			RunE:  func(*cobra.Command, []string) error { return a.listPlaybooks(source) },
		},
		&cobra.Command{
			Use:   "lint",
			Short: "Check playbooks: steps without verify, numbers without arithmetic, unknown facts and settings",
			Long: `Check the built-in playbooks, with those of --dir put over them, against the
rules: every cause has a playbook, every step a verify, every number its
arithmetic, every fact and setting exists, and every text fits a card. Problems
are printed with file:line:column; exit code 2 when there are any. In your own
files, matters of style are warnings: the exit code stays 0, and the bot starts.`,
			Args: noArgs("dir"),
			RunE: func(*cobra.Command, []string) error { return a.lintPlaybooks(source) },
		},
		a.showPlaybookCommand(&source),
	)

	return parent
}

func (a *app) showPlaybookCommand(source *playbookSource) *cobra.Command {
	var output string
	var asCard, listsFacts bool
	var flags runbookFlags

	c := &cobra.Command{
		Use:   "show CLASS",
		Short: "Show a playbook as a runbook, a card or a whole file",
		Long: `Show what to look at first, and what to do in which case. CLASS is the code of a
cause, as 'kafka-oncall playbooks list' prints it. Instead of a code,
you can name what you see: an error code, an alert, a setting, or one of
"restart burst", "sustained thrashing" and "eviction trigger".`,
		Example: "  kafka-oncall playbooks show cache-thrash\n  kafka-oncall playbooks show poll-interval --card --team shop -c config.yaml",
		Args:    someWords("CLASS"),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return classes(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error {
			switch words := strings.Join(args, " "); {
			case asCard:
				return a.previewCard(*source, words)
			case listsFacts:
				return a.printFacts(*source, words)
			default:
				return a.showPlaybook(*source, words, output, flags)
			}
		},
	}

	c.Flags().StringVarP(&output, "output", "o", "text", "text, markdown, or yaml: the whole playbook")
	c.Flags().BoolVar(&asCard, "card", false, "preview the card, and each step that you have changed, with example values")
	c.Flags().BoolVar(&listsFacts, "facts", false, "list the facts that the playbook can use")
	c.MarkFlagsMutuallyExclusive("output", "card", "facts")

	flags.register(c)

	c.MarkFlagsMutuallyExclusive("library", "card")

	return c
}

func classes() []string {
	var out []string
	for _, e := range diagnose.Catalogue() {
		out = append(out, string(e.Class))
	}
	return out
}

func (a *app) lintPlaybooks(source playbookSource) error {
	if _, err := source.load(); err != nil && !config.IsProblems(err) {
		return asUsage(err)
	}

	ps, warnings := source.config.ReviewPlaybooks()
	for i := range warnings {
		warnings[i].Message = "warning: " + warnings[i].Message
	}

	printProblems(a.stdout, warnings)
	if len(ps) > 0 {
		printProblems(a.stdout, ps)
		return &exitError{code: exitUsage, err: fmt.Errorf("%s in the playbooks", richtext.Count(len(ps), "problem"))}
	}

	verdict := "playbooks: fine"
	if len(warnings) > 0 {
		verdict += ", " + richtext.Count(len(warnings), "warning")
	}

	_, err := fmt.Fprintln(a.stdout, verdict)
	return err
}

func (a *app) listPlaybooks(source playbookSource) error {
	set, err := source.load()
	if err != nil {
		return asUsage(err)
	}

	for _, b := range set.List() {
		e, _ := diagnose.Lookup(b.Class)
		if _, err := fmt.Fprintf(a.stdout, "%-20s %-8s %s\n", b.Class, richtext.Count(len(b.Steps), "step"), e.Headline); err != nil {
			return failed("print: %w", err)
		}
	}

	return nil
}

// asUsage gives faulty playbooks the exit code of faulty configuration.
func asUsage(err error) error {
	var e *exitError
	if errors.As(err, &e) {
		return err
	}
	return &exitError{exitUsage, err}
}

func (a *app) showPlaybook(source playbookSource, words, output string, flags runbookFlags) error {
	if !slices.Contains([]string{"text", "markdown", "yaml"}, output) {
		return usage("-o %s: wants text, markdown or yaml", output)
	}

	set, err := source.load()
	if err != nil {
		return asUsage(err)
	}

	found := intent.FindPlaybooks(words, set)
	switch {
	case len(found.Classes) == 0:
		return noPlaybook(words)
	case len(found.Classes) > 1 && output == "text":
		return a.printChoice(found, set, flags)
	case len(found.Classes) > 1:
		return usage("%s leads to several playbooks; name one of %s", found.Term, found.Classes)
	case output == "yaml":
		_, err := a.stdout.Write(set.Source(found.Classes[0]))
		return err
	}

	flags.verbose = flags.verbose || output == "markdown" // a page has no -v to offer

	r, _ := set.RunbookWith(found.Classes[0], flags.options())
	if output == "text" {
		return render.Runbook(a.stdout, a.env, r)
	}

	_, err = fmt.Fprint(a.stdout, playbooks.RunbookMarkdown(r))
	return err
}

func noPlaybook(words string) error {
	return usage("there is no playbook for %q%s\nName an error code, an alert, a setting, or a cause from 'kafka-oncall playbooks list'.",
		richtext.Clean(words, 200), say.DidYouMean(words, classes()))
}

// printChoice says what a term means, and lists the playbooks that it leads to.
func (a *app) printChoice(found intent.Found, set *playbooks.Set, flags runbookFlags) error {
	choice := found.Explain(set, flags.options().Library)
	if err := render.Answer(a.stdout, a.env, a.now().Location(), choice); err != nil || len(found.Classes) == 0 {
		return err
	}
	_, err := fmt.Fprintf(a.stdout, "\nFor a cause's steps: kafka-oncall explain %s\n", found.Classes[0])
	return err
}
