// Package intent reads what a person asks for. It finds the names, times and Kafka's terms among typed words, and matches
// the rest against the phrases of package question. It is pure. Slack and the command line share it.
package intent

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

// Verb says which part of the bot answers. Its value is stored with buttons, and is a label of the commands' metric.
type Verb string

// The verbs.
const (
	Diagnose   Verb = "diagnose"
	Help       Verb = "help"
	List       Verb = "list"
	History    Verb = "history"
	Status     Verb = "status"
	Playbook   Verb = "playbook"
	Postmortem Verb = "postmortem"
	// Changes asks the change log, Lookup asks Kafka, Owner the configuration, and Explanation what a term means.
	Changes     Verb = "changes"
	Lookup      Verb = "lookup"
	Owner       Verb = "owner"
	Explanation Verb = "explain"
	// FollowUp asks about the incident in whose thread it stands.
	FollowUp Verb = "question"
	// Thanks asks for nothing.
	Thanks Verb = "thanks"
)

// Cluster is a cluster that may be asked about.
type Cluster struct {
	Name string
	diagnose.Names
}

// Known is what words are matched against.
type Known struct {
	Clusters []Cluster
	// Home is the cluster that is meant where none is named; it may be empty.
	Home string
	// Closed names the clusters that may not be asked about.
	Closed []string
	// Terms are exceptions and alert names that can be explained, beside Kafka's error codes and settings.
	Terms []string
	// Playbooks are asked for by what they list. Without them, only by their class.
	Playbooks *playbooks.Set
	// Now dates times of day, which are read in its zone.
	Now time.Time
	// Incident is nil outside a thread.
	Incident *Incident
	// HasQuestionMark says that one was cut from the end of the text.
	HasQuestionMark bool
}

// Incident is the one in whose thread words stand.
type Incident struct {
	Target diagnose.Target
	// Subjects are all that its answers hold for: those on its card, and their topics.
	Subjects []diagnose.Target
}

func (i *Incident) has(target diagnose.Target) bool {
	return slices.ContainsFunc(i.Subjects, func(own diagnose.Target) bool {
		return own.Cluster == target.Cluster && Label(own) == Label(target)
	})
}

// Intent is what was understood.
type Intent struct {
	// Verb is that of the first question; see [Intent.Split].
	Verb Verb `json:"verb"`
	question.Reading
	// Thread is what the incident is about in whose thread the words stand. IsOfThread says that they name nothing else.
	Thread     *diagnose.Target `json:"thread,omitempty"`
	IsOfThread bool             `json:"is_of_thread,omitempty"`
	// Fits are what may be meant: one is answered, of several the person chooses. Without a
	// name they are whole clusters.
	Fits []diagnose.Target `json:"fits,omitempty"`
	// Others were named besides, or resemble an unknown name.
	Others []diagnose.Target `json:"others,omitempty"`
	// Typed is how the name was written. Loose says that it is only a part of the name, or an
	// everyday word. Guessed says that there were no names to match it against.
	Typed   string `json:"typed,omitempty"`
	Loose   bool   `json:"loose,omitempty"`
	Guessed bool   `json:"guessed,omitempty"`
	// Unknown is a name that fits nothing.
	Unknown string `json:"unknown,omitempty"`
	// Refused is a cluster that was named and isn't among the known ones.
	Refused string        `json:"refused,omitempty"`
	Since   time.Duration `json:"since,omitempty"`
	// Past is the span whose incidents are asked for; nil where the question is about now.
	Past *Period `json:"past,omitempty"`
	// Doubted says that nothing was understood, so that the nearest questions are only offered.
	Doubted bool `json:"doubted,omitempty"`
	// Term is an error code, exception, setting, alert or class.
	Term  string         `json:"term,omitempty"`
	Class diagnose.Class `json:"class,omitempty"`
	// OfLine is what a log line leads to whose playbook is asked for. The line itself isn't kept.
	OfLine *Found `json:"of_line,omitempty"`
	// AllSteps asks for the whole runbook of Class, with its special cases.
	AllSteps bool `json:"all_steps,omitempty"`
	// ErrorName is the error whose cause is asked for, typed or in the pasted lines. AsksMeaning says that the
	// words ask what it means.
	ErrorName   diagnose.ErrorName `json:"error_name,omitempty"`
	AsksMeaning bool               `json:"asks_meaning,omitempty"`
	// ImpliesError says that ErrorName wasn't typed, and stands for words such as "thrashing".
	ImpliesError bool `json:"implies_error,omitempty"`
	// Pasted says that the text is log lines.
	Pasted bool `json:"pasted,omitempty"`
	// Notes are sentences on what was assumed.
	Notes []string `json:"notes,omitempty"`
}

// Named reports whether a group, a topic or a broker was found.
func (in Intent) Named() bool { return len(in.Fits) > 0 && !in.Fits[0].IsCluster() }

// AsksOfPast reports whether the answer comes from what the bot has stored, which may have a name that Kafka has no more.
func (in Intent) AsksOfPast() bool {
	return in.Verb == History || in.Verb == Postmortem || in.Verb == Changes || in.Past != nil
}

// reader holds one text while its words are taken, the least ambiguous first.
type reader struct {
	Known
	Intent
	words    []word
	names    []name
	mentions []mention
	// calendar says that the span is named by days or has two ends; length is 0 where it has no end.
	calendar bool
	length   time.Duration
}

// Read understands a text. It never fails: what says nothing is about the cluster.
func Read(text string, k Known) Intent {
	r := newReader(splitWords(text), k)

	switch {
	case r.readPlaybook(text), r.readPasted(text):
		return r.Intent
	case len(r.words) == 0 && thankingEmoji.MatchString(text):
		return Intent{Verb: Thanks, Thread: r.Thread, IsOfThread: r.IsOfThread}
	}

	if r.read(); !r.Doubted && r.Unknown == "" {
		return r.Intent
	}

	// Without a dictionary, a mended word may have been a real one. So what is read from it is only offered.
	words, typo := r.mendTypos()
	if typo == "" {
		return r.Intent
	}

	mended := newReader(words, k)
	if mended.read(); mended.Verb == Thanks {
		return mended.Intent
	}
	if mended.Doubted || mended.Unknown != "" || mended.Verb == Playbook {
		return r.Intent
	}

	mended.Nearest = mended.Sure
	mended.Sure = nil
	mended.Unread = typo
	mended.TellsMore = true
	mended.doubt()

	return mended.Intent
}

func newReader(words []word, k Known) *reader {
	r := &reader{Known: k, Intent: Intent{Verb: Diagnose}, words: words}
	if k.HasQuestionMark && len(words) > 0 {
		words[len(words)-1].asks = true
	}

	if k.Incident != nil {
		r.Thread = &k.Incident.Target
		r.IsOfThread = true
	}

	return r
}

var thankingEmoji = regexp.MustCompile(`:(\+1|thumbsup|ok_hand|pray|raised_hands|clap|heart|100|white_check_mark):|[👍🙏👌]`)

// read takes the words, the least ambiguous first, and leaves the rest to the table of phrases.
func (r *reader) read() {
	r.takePostmortem()
	r.takeSummary()
	r.indexNames()
	r.takeClusters()
	r.takeWholeNames(1)
	r.takeSpan()

	for n := maxNameWords; n > 1; n-- {
		r.takeWholeNames(n)
	}

	r.takeTerms()
	r.takeBrokers()

	if r.takeClass() {
		return
	}

	r.takeNames()
	r.settle()
	r.adaptQuestions()
	r.readErrorWords()

	switch {
	case r.has(verbWord) && r.at(0).low != "why":
		r.Verb = Postmortem
		r.Reading = question.Reading{}
	case r.onlyNames() && r.Term == "":
		r.Reading = question.Reading{}
	case r.isTermAlone():
		r.Verb = Explanation
		r.Reading = question.Reading{Sure: []question.Question{{Kind: question.Meaning}}}
	case len(r.Sure)+len(r.Nearest) == 0:
		r.Verb = Thanks
	case len(r.Sure) > 0:
		r.Verb = r.findVerb(r.Sure[0])
	}

	r.Past = r.findPast()
	r.withdrawUnanswerable()

	if len(r.Sure) > 0 {
		r.Verb = r.findVerb(r.Sure[0])
	} else if len(r.Nearest) > 0 {
		r.doubt()
	}

	r.keepTypedName()
}

// onlyNames reports whether the words are no more than what to diagnose: "group orders since 2h".
func (r *reader) onlyNames() bool {
	return !r.has(summaryWord) && !slices.ContainsFunc(r.words, func(w word) bool {
		return w.role == free && !r.isTypedName(w) && keywordKinds[w.flat] == "" && !slices.Contains([]string{"broker", "diagnose"}, w.low)
	})
}

// isTermAlone reports whether the text is only a term, such as records-lead-min, whose parts ask nothing. An error
// that a diagnosis can trace to its cause is more than that.
func (r *reader) isTermAlone() bool {
	return len(r.words) == 1 && r.Term != "" && r.ErrorName == "" && !r.IsOfThread
}

// isTypedName reports whether a word that is still free is part of the name: an everyday word, or a guess.
func (r *reader) isTypedName(w word) bool { return slices.Contains(strings.Fields(r.Typed), w.text) }

// doubt fills the nearest questions up to three.
func (r *reader) doubt() {
	place := question.Place{InThread: r.IsOfThread, About: diagnose.SubjectCluster}
	if r.Named() {
		place.About = r.Fits[0].Kind()
	}

	r.Doubted = true
	r.Nearest = question.FillNearest(r.Nearest, place)
}

// takePostmortem takes the word that asks for one, unless it is said to be a name.
func (r *reader) takePostmortem() {
	for n := 1; n <= 2; n++ {
		for i := range r.words {
			if typed, ok := r.phrase(i, n); ok && spell(typed).flat == string(Postmortem) && !r.words[i].quoted && r.keywordBefore(i) == "" {
				r.take(i, n, verbWord)
			}
		}
	}
}

// takeSummary takes the words that ask for a summary, before they can fit a group such as order-summary. Quotes, or
// "group" or "topic" before one, still make it a name.
func (r *reader) takeSummary() {
	for i, w := range r.words {
		kind := r.keywordBefore(i)
		isName := w.quoted || kind == diagnose.SubjectGroup || kind == diagnose.SubjectTopic

		if !isName && slices.Contains(summaryWords, w.low) {
			r.take(i, 1, summaryWord)
		}
	}
}

// said joins the words that are left, to match phrases against.
func (r *reader) said() string {
	var left []string
	for _, w := range r.words {
		if w.role == free && !slices.Contains(courtesies, w.low) {
			left = append(left, w.low)
		}
	}
	return strings.Join(left, " ")
}

// has reports whether a word was taken in a role.
func (r *reader) has(as role) bool {
	return slices.ContainsFunc(r.words, func(w word) bool { return w.role == as })
}

// listClusters are the clusters that a question without a name can be about.
func (r *reader) listClusters() (all []diagnose.Target) {
	for _, c := range r.Clusters {
		all = append(all, diagnose.Target{Cluster: c.Name})
	}
	return r.preferHome(all)
}

func (r *reader) preferHome(all []diagnose.Target) []diagnose.Target {
	return prefer(all, func(t diagnose.Target) bool { return t.Cluster == r.Home })
}

// prefer keeps the elements that are good, or all if none is.
func prefer[T any](all []T, good func(T) bool) []T {
	if !slices.ContainsFunc(all, good) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return !good(x) })
}
