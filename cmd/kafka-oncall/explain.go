package main

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/internal/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/internal/nearest"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func (a *app) explainCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "explain CLASS",
		Short: "Explain how a class is recognised",
		Long: `Say what a class is, what has to be readable to tell it, and what speaks for
and against it. 'kafka-oncall replay -v FILE' shows which of that was seen in
recorded evidence.`,
		Example: "  kafka-oncall explain session-timeout",
		Args:    oneArg("CLASS"),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return classes(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error { return a.explain(args[0]) },
	}
}

func (a *app) explain(class string) error {
	for _, r := range rules.Rules() {
		if string(r.Class) == class {
			return a.printRule(r)
		}
	}
	return usage("there is no class %q%s; 'kafka-oncall playbooks list' shows them", class, nearest.DidYouMean(class, classes()))
}

func (a *app) printRule(r diagnose.Rule) error {
	p := render.Printer{Out: a.stdout}
	e, _ := diagnose.Lookup(r.Class)
	p.Line("%s (%s)", e.Headline, e.Class)
	p.Wrapped("", say.Upper(e.Meaning)+".")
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
	said := map[string][]string{}
	var order []string
	for _, c := range groups.Clues(r.Class) {
		if said[c.Means] == nil {
			order = append(order, c.Means)
		}
		said[c.Means] = append(said[c.Means], c.Says)
	}
	for _, means := range order {
		list(say.Upper(means)+" it", said[means])
	}
	list("Seen as well, it is confirmed", r.Corroboration)
	p.Line("")
	p.Wrapped("Source: ", r.Source)
	return p.Err
}

// printWeighed shows how each lost member was weighed: the clues that were seen, and what
// they say.
func (a *app) printWeighed(all []groups.Weighed) error {
	p := render.Printer{Out: a.stdout}
	for _, w := range all {
		verdict := string(w.Class)
		if verdict == "" {
			verdict = "undecided"
		}
		p.Line("\nWhat was seen of %s of group %s, dropped by %s: %s", playbooks.Clean(w.Member, 200), playbooks.Clean(w.Group, 200), w.At.In(a.now().Location()).Format(clockForm), verdict)
		for _, c := range w.Clues {
			p.Wrapped("  • ", playbooks.Clean(a.localTimes(c.Says), 500))
			for _, of := range c.Of {
				var names []string
				for _, class := range of.Classes {
					names = append(names, string(class))
				}
				p.Wrapped("      "+of.Means+" ", strings.Join(names, ", "))
			}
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
