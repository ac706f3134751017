package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func (a *app) explainCommand() *cobra.Command {
	var source playbookSource
	var flags runbookFlags

	c := &cobra.Command{
		Use:   "explain WHAT",
		Short: "Find the runbook for an error code, an alert, a setting or a cause",
		Long: `Say what something means, and what to do about it. Name what you see: an error
code, a log line, an alert, a setting, a cause, or one of "restart burst",
"sustained thrashing" and "eviction trigger". Where several causes fit, the main
ones come first, each with its sign and its fix.

A main cause's runbook begins with its usual fix. With -v it also has the special
cases, and every runbook says how the bot recognises its cause.
'kafka-oncall replay -v FILE' shows which of that was seen in recorded evidence.`,
		Example: "  kafka-oncall explain UNKNOWN_MEMBER_ID\n  kafka-oncall explain restart burst\n  kafka-oncall explain session-timeout --library sarama -v",
		Args:    someWords("WHAT"),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return classes(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error {
			set, err := source.load()
			if err != nil {
				return asUsage(err)
			}
			return a.explain(strings.Join(args, " "), set, flags)
		},
	}

	a.addPlaybookFlags(c, &source)
	flags.register(c)

	return c
}

// someWords takes what is named in one or more words.
func someWords(name string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error { return oneArg(name)(c, args[:min(1, len(args))]) }
}

func (a *app) explain(words string, set *playbooks.Set, flags runbookFlags) error {
	found := intent.FindPlaybooks(words, set)
	switch {
	case len(found.Classes) == 0 && found.Term == "":
		return noPlaybook(words)
	case len(found.Classes) != 1, found.Term == kafkaconfig.InventedKey: // a runbook would bury that it doesn't exist
		return a.printChoice(found, set, flags)
	}

	if meaning := found.Introduce(set); len(meaning) > 0 {
		p := render.Printer{Out: a.stdout}
		p.Wrapped("", richtext.Clean(found.Term, 200)+": "+meaning.String())
		p.Line("")
	}

	r, _ := set.RunbookWith(found.Classes[0], flags.options())
	if err := render.Runbook(a.stdout, a.env, r); err != nil || r.Shortened {
		return err
	}

	if !flags.verbose {
		p := render.Printer{Out: a.stdout}
		p.Line("How the bot recognises it: -v.")

		return p.Err
	}

	all := rules.Rules()
	return a.printRule(all[slices.IndexFunc(all, func(rule diagnose.Rule) bool { return rule.Class == r.Class })])
}

func (a *app) printRule(r diagnose.Rule) error {
	p := render.Printer{Out: a.stdout}
	p.Line("\nHow the bot recognises it")
	list := func(title string, items []string) {
		if len(items) > 0 {
			p.Line("\n%s", title)
		}

		for _, x := range items {
			p.Wrapped("  • ", x)
		}
	}

	var needs []string
	for _, n := range r.Needs {
		needs = append(needs, n.Words())
	}

	list("It needs", needs)
	list("All of this must hold", r.Conditions)
	list("One of these must hold", lost.ListConditions(r.Class))
	list("What confirms it", r.Corroboration)
	return p.Err
}

// printLosses shows, for each lost member, the rows that were chosen and what was measured.
func (a *app) printLosses(losses lost.Losses) error {
	p := render.Printer{Out: a.stdout}

	for _, l := range losses {
		at := l.Out.To.In(a.now().Location()).Format(clockForm)
		p.Line("\nWhat was seen of %s of group %s, dropped by %s: %s", richtext.Clean(l.Name(), 200), richtext.Clean(l.Group().ID, 200), at, l.Class())

		p.Wrapped("  Trigger: ", fmt.Sprintf("%s (%s), because %s", l.Row.Cause, l.Row.Support, l.Row.Because))
		if l.Reason.Because != "" {
			p.Wrapped("  Reason: ", l.Reason.Because)
		}
		for _, open := range l.ListOpenCauses() {
			p.Wrapped("  Still open: ", string(open.Class)+", because "+open.Because)
		}

		for _, feature := range l.ListMeasured(a.now().Location()) {
			p.Wrapped("  • ", richtext.Clean(a.localTimes(feature), 500))
		}
	}

	return p.Err
}

// clockForm is a moment of the day that is looked at.
const clockForm = "15:04:05 MST"

// localTimes writes the times in a sentence by the reader's clock.
func (a *app) localTimes(s string) string {
	for _, at := range slices.Backward(say.Moments(s)) {
		if t, err := time.Parse(time.RFC3339, s[at[0]:at[1]]); err == nil {
			s = s[:at[0]] + t.In(a.now().Location()).Format(clockForm) + s[at[1]:]
		}
	}
	return s
}
