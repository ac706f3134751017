package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/internal/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/internal/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/nearest"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func (a *app) playbooksCommand() *cobra.Command {
	var dir string
	parent := &cobra.Command{
		Use:   "playbooks",
		Short: "List, show and lint playbooks",
		Long: `Playbooks hold the words and steps of each class, one YAML file a class. Those
in a folder (--dir) replace the built-in ones or add to them.`,
		Args: cobra.ArbitraryArgs,
		RunE: group,
	}
	parent.PersistentFlags().StringVar(&dir, "dir", "", "folder of playbooks that replace or add to the built-in ones")
	parent.AddCommand(
		&cobra.Command{
			Use:   "list",
			Short: "List the playbooks",
			Args:  noArgs(""),
			RunE:  func(*cobra.Command, []string) error { return a.listPlaybooks(dir) },
		},
		&cobra.Command{
			Use:   "lint",
			Short: "Check playbooks: steps without verify, numbers without arithmetic, unknown facts and settings",
			Long: `Check the built-in playbooks, with those of --dir put over them, against the
rules: every judged class has a playbook, every step a verify, every number its
arithmetic, every fact and setting exists, and every text fits a card. Problems
are printed with file:line:column; exit code 2 when there are any. In your own
files, matters of style are warnings: the exit code stays 0, and the bot starts.`,
			Args: noArgs("dir"),
			RunE: func(*cobra.Command, []string) error { return a.lintPlaybooks(dir) },
		},
		a.showPlaybookCommand(&dir),
	)
	return parent
}

func (a *app) showPlaybookCommand(dir *string) *cobra.Command {
	var output string
	c := &cobra.Command{
		Use:     "show CLASS",
		Short:   "Show the playbook of a class",
		Example: "  kafka-oncall playbooks show cache-thrash\n  kafka-oncall playbooks show poll-interval -o yaml > playbooks/poll-interval.yaml",
		Args:    oneArg("CLASS"),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return classes(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error { return a.showPlaybook(*dir, args[0], output) },
	}
	c.Flags().StringVarP(&output, "output", "o", "text", "text, markdown, or yaml: the file to change")
	return c
}

func classes() []string {
	var out []string
	for _, e := range diagnose.Catalogue() {
		out = append(out, string(e.Class))
	}
	return out
}

func (a *app) lintPlaybooks(dir string) error {
	if _, err := config.LoadPlaybooks(dir); err != nil && !config.IsProblems(err) {
		return asUsage(err)
	}
	ps, warnings := config.LintPlaybooks(dir)
	for i := range warnings {
		warnings[i].Message = "warning: " + warnings[i].Message
	}
	printProblems(a.stdout, warnings)
	if len(ps) > 0 {
		printProblems(a.stdout, ps)
		return &exitError{code: exitUsage, err: fmt.Errorf("%s in the playbooks", playbooks.Count(len(ps), "problem"))}
	}
	verdict := "playbooks: fine"
	if len(warnings) > 0 {
		verdict += ", " + playbooks.Count(len(warnings), "warning")
	}
	_, err := fmt.Fprintln(a.stdout, verdict)
	return err
}

func (a *app) listPlaybooks(dir string) error {
	set, err := config.LoadPlaybooks(dir)
	if err != nil {
		return asUsage(err)
	}
	for _, b := range set.List() {
		e, _ := diagnose.Lookup(b.Class)
		if _, err := fmt.Fprintf(a.stdout, "%-20s %-8s %s\n", b.Class, playbooks.Count(len(b.Steps), "step"), e.Headline); err != nil {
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

func (a *app) showPlaybook(dir, class, output string) error {
	if !slices.Contains([]string{"text", "markdown", "yaml"}, output) {
		return usage("-o %s: wants text, markdown or yaml", output)
	}
	set, err := config.LoadPlaybooks(dir)
	if err != nil {
		return asUsage(err)
	}
	b, ok := set.Show(diagnose.Class(class))
	if !ok {
		return usage("there is no playbook for %q%s; 'kafka-oncall playbooks list' shows them", class, nearest.DidYouMean(class, classes()))
	}
	switch output {
	case "markdown":
		return writePlaybookMarkdown(a.stdout, b)
	case "yaml":
		_, err := a.stdout.Write(set.Source(b.Class))
		return err
	}
	return writePlaybook(a.stdout, b)
}

func writePlaybook(w io.Writer, b playbooks.Playbook) error {
	e, _ := diagnose.Lookup(b.Class)
	p := render.Printer{Out: w}
	p.Line("%s (%s)", e.Headline, b.Class)
	p.Wrapped("", b.Meaning)
	p.Wrapped("", b.Impact)
	for _, name := range slices.Sorted(maps.Keys(b.Conditions)) {
		p.Wrapped("   "+name+" = ", b.Conditions[name])
	}
	for i, s := range b.Steps {
		p.Line("")
		p.Line("%d. %s [%s]", i+1, s.Title, s.Safety.Words())
		p.Field("only if", s.When)
		p.Wrapped("   ", s.Words()+" "+b.Undo(s))
		for _, c := range s.Compute {
			p.Field(c.Name+" =", strings.TrimSpace(c.Expr+"   "+only(c.When)+round(c.Round)))
		}
		p.Field("$", s.Command)
		if s.Avoid != nil {
			p.Wrapped("   ! ", s.Avoid.Text+" "+s.Avoid.Why)
		}
		for _, v := range s.Variants() {
			p.Wrapped("   "+v.Place()+": ", strings.TrimSpace(v.Words()))
			p.Field("$", v.Command)
		}
		if s.Verify != nil {
			p.Wrapped("   ✓ ", s.Verify.Read+" "+s.Verify.Shows)
		}
	}
	return p.Err
}

func round(s string) string {
	if s == "" {
		return ""
	}
	return "(round " + s + ")"
}

// only is the condition of a computed value.
func only(when string) string {
	if when == "" {
		return ""
	}
	return "(only if " + when + ") "
}

func writePlaybookMarkdown(w io.Writer, b playbooks.Playbook) error {
	e, _ := diagnose.Lookup(b.Class)
	p := render.Printer{Out: w}
	p.Line("# %s\n\n`%s`\n\n%s\n\n%s", e.Headline, b.Class, b.Meaning, b.Impact)
	for _, name := range slices.Sorted(maps.Keys(b.Conditions)) {
		p.Line("\n- `%s` = `%s`", name, strings.TrimSpace(b.Conditions[name]))
	}
	for i, s := range b.Steps {
		p.Line("\n## %d. %s\n\n*%s*", i+1, s.Title, s.Safety.Words())
		if s.When != "" {
			p.Line("\nOnly if `%s`.", strings.TrimSpace(s.When))
		}
		p.Line("\n%s", strings.TrimSpace(s.Words()+" "+b.Undo(s)))
		for _, c := range s.Compute {
			p.Line("\n- `%s` = `%s` %s", c.Name, strings.TrimSpace(c.Expr), only(c.When)+round(c.Round))
		}
		if s.Command != "" {
			p.Line("\n```\n%s\n```", s.Command)
		}
		if s.Avoid != nil {
			p.Line("\n**What not to do.** %s %s", s.Avoid.Text, s.Avoid.Why)
		}
		for _, v := range s.Variants() {
			p.Line("\n**%s.** %s", say.Upper(v.Place()), v.Words())
			if v.Command != "" {
				p.Line("\n```\n%s\n```", v.Command)
			}
		}
		if s.Verify != nil {
			p.Line("\n**How to see that it worked.** %s %s", s.Verify.Read, s.Verify.Shows)
		}
	}
	return p.Err
}
