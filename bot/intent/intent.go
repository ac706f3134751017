// Package intent reads what a person asks for: it matches typed words against the names of
// clusters, spans of time and Kafka's terms. It is pure. Slack and the command line share it.
package intent

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Verb is what is asked for. The values are those of the slash command's grammar.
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
	// Changes asks the change log. The grammar has no such verb.
	Changes Verb = "changes"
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
}

// Intent is what was understood.
type Intent struct {
	Verb Verb `json:"verb"`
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
	// Doubted says that the words may ask for something else. Unread is one that couldn't be placed.
	Doubted bool   `json:"doubted,omitempty"`
	Unread  string `json:"unread,omitempty"`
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
	// AsksForPage says that the words are any other error's name, alone or with the question what it means.
	AsksForPage bool `json:"asks_for_page,omitempty"`
	// ImpliesError says that ErrorName wasn't typed, and stands for words such as "thrashing".
	ImpliesError bool `json:"implies_error,omitempty"`
	// Pasted says that the text is log lines.
	Pasted bool `json:"pasted,omitempty"`
	// Restart says that it asks whether a broker restarted.
	Restart bool `json:"restart,omitempty"`
	// Notes are sentences on what was assumed.
	Notes []string `json:"notes,omitempty"`
}

// Named reports whether a group, a topic or a broker was found.
func (in Intent) Named() bool { return len(in.Fits) > 0 && !in.Fits[0].IsCluster() }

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
	// mended is a word that was taken for a keyword's typo.
	mended string
}

// Read understands a text. It never fails: what says nothing is about the cluster.
func Read(text string, k Known) Intent {
	r := &reader{Known: k, Intent: Intent{Verb: Diagnose}, words: splitWords(text)}
	if r.readPlaybook(text) || r.readPasted(text) {
		return r.Intent
	}

	if r.asksForHandover() {
		return Intent{Verb: List}
	}
	if len(r.words) == 0 && thankingEmoji.MatchString(text) {
		return Intent{Verb: Thanks}
	}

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
	r.correctKeywords()
	r.takeBrokers()

	if r.takeClass() {
		r.Doubted, r.Unread = r.findDoubt()
		return r.Intent
	}

	r.takeNames()
	r.settle()
	r.Verb = r.findVerb()
	r.AsksMeaning = r.ErrorName != "" && asksErrorMeaning.MatchString(r.said())
	r.AsksForPage = r.asksForErrorPage()
	r.takeCacheWords()
	r.Restart = len(r.Fits) == 1 && r.Fits[0].Broker != nil && asksRestart.MatchString(r.said()) && !weighsRestart.MatchString(r.said())
	r.Past = r.findPast()
	r.Doubted, r.Unread = r.findDoubt()

	return r.Intent
}

var (
	asksMuted = regexp.MustCompile(`^(handover|(whats|what is|is anything|anything) (still )?(muted|silenced|ignored))$`)
	asksOwner = regexp.MustCompile(`^(whos|who is) (on|handling) \S+$`)
)

// asksForHandover reports whether all of the question is what is muted, or who is on a group's incident.
func (r *reader) asksForHandover() bool {
	var words []string
	for _, w := range r.words {
		words = append(words, w.low)
	}

	text := strings.Join(words, " ")
	hasGroup := func(name string) bool {
		return slices.ContainsFunc(r.Clusters, func(c Cluster) bool {
			return slices.ContainsFunc(c.Groups, func(g string) bool { return strings.EqualFold(g, name) })
		})
	}

	return (asksMuted.MatchString(text) && !hasGroup(text)) || (asksOwner.MatchString(text) && hasGroup(r.words[len(r.words)-1].text))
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

var (
	asksHistory = regexp.MustCompile(`\b(history|(past|previous|earlier|recent|old|last|prior|closed) (incidents?|outages?|problems|issues)|` +
		`(happen\w*|seen|had|broken?|failed|been|done) .*before$|last time|how often|incidents (of|for|on|with)$)`)
	asksChanges = regexp.MustCompile(`\b(what|whats|anything|something)( has| have| had| was| got| else| recently| exactly)* changed\b|` +
		`^((show|list|any|recent|latest|last|the|all|me|are|were|was|there|config|configuration|setting|acl|quota) )*changes\b|\bany( \S+)? changes?\b|` +
		`^(did|has|have) (\S+ ){0,2}changed?( anything| something| recently| lately)*( (in|on|for|to|about|with))?$`)
	asksHelp = regexp.MustCompile(`^(help( me)?|h|usage|commands|man|examples?|options|syntax|docs)$|\b(what (can|do) you (do|understand)|what can i (ask|type|say)|` +
		`how (do i|to|can i) (use|ask)|how (do you|does (this|it)( bot| thing)?) work|who are you|(what|which|your|show|list|available) commands)\b`)
	asksList   = regexp.MustCompile(`^(list|ls|open)( all)?$|\bincidents?\b|\b(whats|what is|anything) (still |currently )?(open|firing)\b|\b(open|active|firing|current|list|any) alerts\b`)
	asksStatus = regexp.MustCompile(`^(status|ping|version|uptime)$|\b(your|bot) (own )?(status|health)\b|\b(you|u|bot) (still )?(up|alive|there|ok|awake|working|running|connected)$`)
	thanks     = regexp.MustCompile(`^((ok|okay|great|cool|nice|many) )*(thanks?|thx|ty|cheers)( you| a lot| bot| mate)*$`)

	thankingEmoji = regexp.MustCompile(`:(\+1|thumbsup|ok_hand|pray|raised_hands|clap|heart|100|white_check_mark):`)

	asksRestart = regexp.MustCompile(`\b(did|has|was|when|any)\b.*\b(restart|bounc|reboot|recycl|crash|start|go down)|\b(restarted|bounced|rebooted|uptime)\b`)
	// weighsRestart is about a restart that somebody has made or plans.
	weighsRestart = regexp.MustCompile(`^(i|we|ive|weve|restarted|bounced|rebooted)\b|\b(should|safe|help|fix|work|because|cause)`)
)

func (r *reader) findVerb() Verb {
	switch said := r.said(); {
	case r.has(verbWord):
		return Postmortem
	case asksChanges.MatchString(said) && r.Term == "":
		return Changes
	case asksHistory.MatchString(said):
		return History
	case r.Named() || r.Term != "":
		return Diagnose
	case asksHelp.MatchString(said):
		return Help
	case r.Unknown != "":
		return Diagnose
	case r.has(summaryWord) && !hasGroupCue(said): // "lag summary" is about now
		return History
	case asksStatus.MatchString(said) && !r.has(clusterWord):
		return Status
	case asksList.MatchString(said) && r.Since > 0:
		return History
	case asksList.MatchString(said):
		return List
	case thanks.MatchString(said):
		return Thanks
	}

	return Diagnose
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
