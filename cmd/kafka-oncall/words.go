package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// fileName is an argument that is meant as a file although there is none, unless a cluster may have that name.
var fileName = regexp.MustCompile(`^(\.{0,2}/\S*|\S+\.(log|txt|out|json|gz))$`)

// namesWait bounds the wait for a cluster's names. Without them a word is taken as it was typed.
const namesWait = 3 * time.Second

// takeArguments sorts the arguments into log files and words.
func (f *diagnoseFlags) takeArguments(args []string, hasBroker bool) error {
	var words []string
	for _, arg := range args {
		if f.isLogArgument(arg) {
			f.logs = append(f.logs, arg)
		} else {
			words = append(words, arg)
		}
	}

	f.logs = expandPatterns(f.logs)
	f.words = strings.Join(words, " ")

	// Beside a flag that names the subject, the words may still name an error.
	flagNamesSubject := hasBroker || f.group != "" || f.topic != ""
	if _, err := diagnose.ParseErrorName(f.words); err == nil && flagNamesSubject && f.errorName == "" {
		f.errorName = f.words
		f.words = ""
	}

	switch {
	case f.words != "" && flagNamesSubject:
		return usage("%q is no file, and a flag already says what to diagnose: ask about one of them", richtext.Clean(f.words, 200))
	case len(f.logs) > 0 && f.watch > 0:
		return usage("--watch and a log file exclude each other")
	}

	return nil
}

// isLogArgument reports whether an argument is meant as a log file, or as standard input. A folder is a word:
// a service's source often lies in one with the name of its group.
func (f *diagnoseFlags) isLogArgument(arg string) bool {
	if arg == "-" {
		return true
	}

	matches := expandPatterns([]string{arg})
	info, err := os.Stat(matches[0])
	isFile := err == nil && !info.IsDir()
	endsQuestion := strings.HasSuffix(arg, "?") // as a pattern, it may match a file by chance
	if isFile && !endsQuestion {
		return true
	}

	mayNameSubject := !f.offline() && !strings.Contains(arg, "/")
	return fileName.MatchString(arg) && !mayNameSubject
}

// answerWords matches words against the clusters' names, and answers what fits.
func (a *app) answerWords(ctx context.Context, f diagnoseFlags, r diagnose.Request) error {
	nowhere := f.offline() && (len(f.logs) > 0 || a.getenv(config.EnvConfig) == "")
	known, set, err := a.listKnown(ctx, f, nowhere)
	if err != nil {
		return err
	}

	in := intent.Read(f.words, known)
	in.ErrorName = cmp.Or(r.ErrorName, in.ErrorName)

	fitsSeveralClusters := !in.Named() && len(in.Fits) > 1
	lacksOneTarget := nowhere || fitsSeveralClusters

	switch {
	case in.Pasted:
		a.stdin = strings.NewReader(f.words)
		f.logs = append(f.logs, "-")
		if nowhere || len(in.Fits) == 0 {
			return a.diagnoseLogs(f, r)
		}
	case in.OfLine != nil && in.OfLine.Meaning != "":
		return a.printChoice(*in.OfLine, set, runbookFlags{})
	case in.Verb == intent.Playbook && (in.Class != "" || in.Term != ""):
		return a.explain(cmp.Or(string(in.Class), in.Term), set, runbookFlags{})
	case in.Term != "" && len(f.logs) == 0 && (lacksOneTarget || in.Verb == intent.Explanation):
		if !nowhere && in.Verb != intent.Explanation {
			_, _ = fmt.Fprintln(a.stderr, "To look for this error in a cluster, add --cluster NAME.")
		}
		return a.printChoice(intent.Found{Term: in.Term, Classes: intent.FindPlaybooks(in.Term, set).Classes}, set, runbookFlags{})
	case nowhere && len(f.logs) == 0:
		return usage("%q is no file. To ask about a name, say where Kafka is: --config FILE, or --bootstrap-server HOST:PORT", richtext.Clean(f.words, 200))
	}

	if err := checkIntent(in, known); err != nil {
		return err
	}

	if f.cluster = in.Fits[0].Cluster; !nowhere && f.offline() {
		f.config = a.getenv(config.EnvConfig)
	}

	// Of several answers, the first that isn't a plain one sets the exit code.
	for _, part := range in.Split() {
		err = cmp.Or(err, a.answerPart(ctx, f, r, part, set))
	}
	if len(in.Nearest) > 0 {
		_, _ = fmt.Fprintln(a.stderr, "\nI don't understand the rest of your message.")
	}

	return err
}

// answerPart answers those of a message's questions that need the same reading.
func (a *app) answerPart(ctx context.Context, f diagnoseFlags, r diagnose.Request, in intent.Intent, set *playbooks.Set) error {
	if in.Verb == intent.Lookup || in.Verb == intent.Owner {
		a.sayUnderstood(in, set)
		return a.lookUp(ctx, f, in)
	}

	t, at, query := in.Fits[0], r.At, a.newChangeQuery(r, in)
	r = diagnose.NewRequest(t, cmp.Or(r.Window, in.Window()))
	r.ErrorName = in.ErrorName
	r.At = at
	f.group = t.Group
	f.topic = t.Topic

	if in.ErrorName == "" {
		f.questions = in.Sure
	}

	if in.Verb == intent.Changes && !f.offline() {
		in.Since = 0 // the answer names its span
		a.sayUnderstood(in, set)
		return a.answerChanges(ctx, f, r, query)
	}

	if in.Verb == intent.Postmortem {
		_, _ = fmt.Fprintln(a.stderr, "This is a diagnosis. 'kafka-oncall incident export ID DIR' writes a postmortem.")
	} else if in.Past != nil {
		_, _ = fmt.Fprintln(a.stderr, "This is a diagnosis up to now. 'kafka-oncall incident list' tells past incidents.")
	}

	a.sayUnderstood(in, set)

	err := a.answer(ctx, f, r, nil)
	if in.AsksMeaning {
		_, _ = fmt.Fprintf(a.stderr, "\n%s\n", intent.Explain(in.Term, set).Text)
	}

	return err
}

// sayUnderstood tells what is diagnosed.
func (a *app) sayUnderstood(in intent.Intent, set *playbooks.Set) {
	explainsTerm := in.Term != "" && in.ErrorName == "" && in.Verb != intent.Lookup

	in.Verb = intent.Diagnose
	in.Past = nil
	_, _ = fmt.Fprintln(a.stderr, in.Understood())
	if explainsTerm {
		_, _ = fmt.Fprintln(a.stderr, intent.Explain(in.Term, set).Text)
	}
	_, _ = fmt.Fprintln(a.stderr)
}

var terminalVerbs = []intent.Verb{intent.Diagnose, intent.Changes, intent.Postmortem, intent.Lookup, intent.Owner, intent.Explanation}

// otherCommands answer the questions that the bot offers, but that diagnose doesn't take.
var otherCommands = map[intent.Verb]string{intent.List: "kafka-oncall incident list", intent.Help: "kafka-oncall --help"}

// checkIntent refuses words that don't lead to one diagnosis: a script must not get another's exit code.
func checkIntent(in intent.Intent, known intent.Known) error {
	switch {
	case in.Refused != "":
		var names []string
		for _, c := range known.Clusters {
			names = append(names, c.Name)
		}
		return usage("there is no cluster %q; there are: %s", richtext.Clean(in.Refused, 200), strings.Join(names, ", "))
	case in.Unknown != "" && len(in.Others) > 0:
		return usage("%s; did you mean %s?", in.NotFound(), asFlags(in.Others, len(known.Clusters) > 1))
	case in.Unknown != "", in.Doubted:
		var nearest []string
		for _, offer := range in.ListOffers() {
			caption := offer.Caption()
			if command := otherCommands[offer.Verb]; command != "" {
				caption += " (" + command + ")"
			}
			nearest = append(nearest, caption)
		}
		return usage("%s I can answer these:\n  %s", in.NotUnderstood(), strings.Join(nearest, "\n  "))
	}

	for _, part := range in.Split() {
		switch {
		case len(part.Fits) == 0 || !slices.Contains(terminalVerbs, part.Verb):
			return usage("that is no question for diagnose; 'kafka-oncall --help' lists the commands")
		case len(part.Fits) > 1:
			return usage("several fit; ask with %s", asFlags(part.Fits, len(known.Clusters) > 1))
		}
	}

	return nil
}

// asFlags writes targets as the flags that ask about them.
func asFlags(targets []diagnose.Target, withCluster bool) string {
	const most = 10
	var flags []string
	for _, t := range targets[:min(len(targets), most)] {
		flag := "--" + richtext.Clean(intent.Label(t), 300)
		if withCluster && !t.IsCluster() {
			flag += " --cluster " + t.Cluster
		}
		flags = append(flags, flag)
	}

	if more := len(targets) - most; more > 0 {
		flags = append(flags, say.Plural(more, "other", "others"))
	}

	return strings.Join(flags, " or ")
}

// listKnown reads the names of the clusters that the flags lead to. Where they lead nowhere
// there is one cluster without names, in which a word is taken as it was typed.
func (a *app) listKnown(ctx context.Context, f diagnoseFlags, nowhere bool) (known intent.Known, set *playbooks.Set, err error) {
	var cfg config.Config
	if nowhere {
		known.Clusters = []intent.Cluster{{}}
	} else if cfg, err = a.asked(f); err != nil {
		return known, nil, err
	}

	set, err = cfg.LoadPlaybooks()
	if err != nil {
		return known, nil, asUsage(err)
	}

	clusters := cfg.Clusters
	if f.cluster != "" {
		c, err := cfg.Cluster(f.cluster)
		if err != nil {
			return known, nil, usage("%w", err)
		}
		clusters = []config.Cluster{c}
	}

	known.Playbooks = set
	known.Terms, known.Now, known.Clusters = intent.ListTerms(set), a.now(), append(known.Clusters, make([]intent.Cluster, len(clusters))...)
	var wg sync.WaitGroup
	defer wg.Wait()

	for i, c := range clusters {
		known.Clusters[i].Name = c.Name
		silent := *a
		silent.stderr = io.Discard // the diagnosis warns of the same
		col, err := a.newCollector(c, &silent)
		if err != nil {
			return known, nil, &exitError{exitUsage, err}
		}

		if lister, ok := col.(interface {
			Names(context.Context) diagnose.Names
		}); ok {
			wg.Go(func() {
				ctx, cancel := context.WithTimeout(ctx, namesWait)
				defer cancel()
				known.Clusters[i].Names = lister.Names(ctx)
			})
		}
	}

	return known, set, nil
}
