package intent

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// This file reads the commands that people type: "ack", "silence orders 1h", "this is a nightly job".
// A clause is a command only if all of it fits a pattern, and no typo is corrected: whatever else is
// typed is a question.

// CommandKind is what a command asks for. The set is closed.
type CommandKind string

// The kinds.
const (
	Acknowledge  CommandKind = "acknowledge"
	Release      CommandKind = "release"
	Silence      CommandKind = "silence"
	Job          CommandKind = "job"
	Ignore       CommandKind = "ignore"
	Resolve      CommandKind = "resolve"
	NothingWrong CommandKind = "nothing_wrong"
	// AnswerWait says whether a group's wait is expected. Only buttons and forms give it.
	AnswerWait CommandKind = "answer_wait"
	// Undo asks to take back one of those that mute.
	Undo CommandKind = "undo"
	// Maintenance announces planned work: see [ReadMaintenance].
	Maintenance CommandKind = "maintenance"
)

// Mutes reports whether the command keeps the bot quiet about trouble that nobody has taken on.
func (k CommandKind) Mutes() bool { return k != Acknowledge && k != Release && k != Undo }

// IsOverride reports whether the command is about a group, with or without an incident.
func (k CommandKind) IsOverride() bool { return k == Job || k == Ignore || k == AnswerWait }

// The periods of a job.
const (
	Daily  = 24 * time.Hour
	Weekly = 7 * Daily
)

// Command is one command as it was typed.
type Command struct {
	Kind CommandKind `json:"kind"`
	// Name is a group, a topic or "broker 3"; empty for "this". Cluster is empty unless it was named.
	Name    string `json:"name,omitempty"`
	Cluster string `json:"cluster,omitempty"`
	// OfTopic says that a command to ignore calls its subject a topic: a group may have the same name.
	OfTopic bool `json:"of_topic,omitempty"`
	// For is how long to silence or ignore, Period how often a job runs; 0 if that wasn't said.
	For    time.Duration `json:"for,omitempty"`
	Period time.Duration `json:"period,omitempty"`
	// MoreNames are the further groups or topics to ignore, a line each.
	MoreNames string `json:"more_names,omitempty"`
	// UnreadTime is a time that was given and isn't understood, such as "until Monday".
	UnreadTime string `json:"unread_time,omitempty"`
	// Asked says that it may not be meant as a command: somebody asked how to give it, or it ends a sentence about something else.
	Asked bool `json:"asked,omitempty"`
}

// maxCommandText keeps pasted logs out.
const maxCommandText = 500

const (
	namePattern = `(?P<name>"[^"]+"|broker \d+|[^\s"]+)`
	// subjectPattern prefers a pronoun to a name.
	subjectPattern = `(?:(?:this|that|the|these)(?: (?:one|(?:consumer )?group|consumer|(?P<topic>topic)|alerts?|incident|card))?|it|` +
		`(?:the )?(?:alerts? (?:for|of|on) )?(?:(?:consumer )?group |(?P<topic>topic) )?` + namePattern + `(?: (?:consumer )?group)?(?: alerts?| incident| card)?)(?: (?:in|on) (?:cluster )?(?P<cluster>\S+)| cluster (?P<cluster>\S+))?`
	object = `(?: ` + subjectPattern + `)?`
	// timed prefers a time to a name: "silence 1h".
	timed = `(?:(?: ` + subjectPattern + `)?? ` + length + ` in (?:cluster )?(?P<cluster>\S+)|` +
		`(?: ` + subjectPattern + `)??(?: (?P<time>(?:for|until|till) .+|forever|permanently|` + commandSpan + `))?| ` + length + ` ` + subjectPattern + `)`
	length = `(?P<time>(?:for (?:the next )?)?` + commandSpan + `)`
)

// compileClause compiles a pattern for a whole clause when it is first used: most runs of the program read no command.
func compileClause(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?i)^(?:` + pattern + `)$`) })
}

var patterns = []struct {
	kind   CommandKind
	clause func() *regexp.Regexp
}{
	{Acknowledge, compileClause(`(?:ack|acknowledge)` + object + `|acked|acknowledged|(?:i'?m |i am )?on it`)},
	{Release, compileClause(`(?:release|unack(?:nowledge)?)` + object)},
	{Undo, compileClause(`undo(?: this| that| it)?|(?:unmute|unsilence|stop ignoring)` + object)},
	{Silence, compileClause(`(?:silence|mute|snooze)` + timed)},
	{Ignore, compileClause(`ignore` + timed)},
	{Resolve, compileClause(`resolve` + object + `|close ` + subjectPattern + `|mark ` + subjectPattern + ` (?:as )?resolved`)},
	{NothingWrong, compileClause(`(?:nothing(?: is|'?s)|there(?: is|'?s) nothing) wrong(?: here| with ` + subjectPattern + `)?|(?:` + subjectPattern + `(?: is|'s) a )?false (?:alarm|positive)`)},
	{Job, compileClause(`(?:its|` + subjectPattern + `(?: is|'s)) (?:just |only )?an? (?:(?:hourly|nightly|daily|weekly|batch|cron|scheduled) )*(?:cron)?job(?: (?:that|which) runs .+)?`)},
}

var (
	quotes   = strings.NewReplacer("’", "'", "‘", "'", "“", `"`, "”", `"`, "`", `"`)
	sentence = regexp.MustCompile(`(?s).+?(?:[.!?;]+(?:\s+|$)|\n|$)`)
	comma    = regexp.MustCompile(`(?i)[,:](?: |$)| [-–—] | (?:but|so|because) `)
	and      = regexp.MustCompile(`(?i) and `)
	courtesy = regexp.MustCompile(`(?i)^(?:(?:ok|okay|yes|please|pls|just) )+|(?: (?:please|pls|thanks|thx|(?:for )?now))+$`)
	// interjection says nothing, and speaker begins a part that can't continue what came before it.
	interjection = regexp.MustCompile(`(?i)^(?:ok|okay|yes|yep|sure|thanks|got it|oops|please)?$`)
	speaker      = regexp.MustCompile(`(?i)^i(?:'?m| am) `)
	// emoji stand apart from words, since a name may have colons.
	emoji    = regexp.MustCompile(`(?:^|\s)(?::[a-z0-9_+-]+:)+(?:\s|$)|[\p{So}\x{1F3FB}-\x{1F3FF}\x{FE0F}\x{200D}]`)
	emphasis = regexp.MustCompile(`^\s*[*_]([^*]+?)[*_]([.!]*)\s*$`)
	// request and howTo are questions in form only. "How do I resolve this?" asks for the fix.
	request = regexp.MustCompile(`(?i)^(?:can|could|would) you `)
	howTo   = regexp.MustCompile(`(?i)^how (?:(?:do|can) (?:i|we)|to) (?:(?:tell|get|make) you (?:to |that )?|(?P<verb>(?:ack|acknowledge|silence|mute|ignore)\b))`)
	// doubt begins a question or a condition. A mention comes without its question mark.
	doubt    = regexp.MustCompile(`(?i)^(?:who|what|which|why|how|when|where|is|are|was|did|does|do (?:i|we|you)|has|have|should|shall|can|could|may|would|will|if|unless|once|maybe)\b(?: |'s)`)
	negation = regexp.MustCompile(`(?i)\b(?:not|never|dont|nobody)\b|n't\b`)
	daily    = regexp.MustCompile(`(?i)(?:^| )(?:nightly|daily|(?:every|each|once a) (?:day|night))(?:$|[ ,.!])`)
	weekly   = regexp.MustCompile(`(?i)(?:^| )(?:weekly|(?:every|each|once a) week)(?:$|[ ,.!])`)
)

// ReadCommands returns the commands in a text: the first that acknowledges or releases, and the first that mutes.
func ReadCommands(text string) (commands []Command) {
	if len(text) > maxCommandText {
		return nil
	}

	for emoji.MatchString(text) { // two may share the blank between them
		text = emoji.ReplaceAllString(text, " ")
	}

	text = quotes.Replace(emphasis.ReplaceAllString(text, "$1$2"))
	for _, s := range sentence.FindAllString(text, -1) {
		for _, o := range readSentence(strings.Join(strings.Fields(s), " ")) {
			if o.Kind == Job {
				o.Period = readPeriod(text)
			}
			if !slices.ContainsFunc(commands, func(x Command) bool { return x.Kind.Mutes() == o.Kind.Mutes() }) {
				commands = append(commands, o)
			}
		}
	}

	if len(commands) == 2 { // "ack orders and silence it"
		a := &commands[0]
		b := &commands[1]
		a.Name, b.Name = cmp.Or(a.Name, b.Name), cmp.Or(b.Name, a.Name)
		a.Cluster, b.Cluster = cmp.Or(a.Cluster, b.Cluster), cmp.Or(b.Cluster, a.Cluster)
	}

	return commands
}

func readSentence(s string) (commands []Command) {
	body := strings.TrimRight(s, ".!?; ")
	if o, ok := readIgnoredList(courtesy.ReplaceAllString(body, "")); ok && !strings.Contains(s, "?") {
		return []Command{o}
	}

	clauses := comma.Split(body, -1)
	unread := false
	for i, clause := range clauses {
		clause = courtesy.ReplaceAllString(clause, "")
		asked := howTo.MatchString(clause)
		question := i == len(clauses)-1 && strings.Contains(s[len(body):], "?")

		switch {
		case asked:
			clause = howTo.ReplaceAllString(clause, "$verb")
		case request.MatchString(clause):
			clause = request.ReplaceAllString(clause, "")
		case question || doubt.MatchString(clause):
			return commands
		}

		for _, part := range and.Split(clause, -1) {
			if o, ok := readClause(courtesy.ReplaceAllString(part, "")); ok {
				o.Asked = asked || (unread && !o.Kind.Mutes() && !speaker.MatchString(part)) // "tell bob to look and ack"
				commands = append(commands, o)
			} else if n := len(commands) - 1; n >= 0 && commands[n].lacksTime() && someTime.MatchString(part) { // it may be that command's
				commands[n].UnreadTime = part
			} else if unread = unread || !interjection.MatchString(part); negation.MatchString(part) { // "don't ack and resolve it"
				break
			}
		}
	}

	return commands
}

func (o Command) lacksTime() bool {
	return (o.Kind == Silence || o.Kind == Ignore) && o.For == 0 && o.UnreadTime == ""
}

var (
	ignoredList = compileClause(`(ignore(?: topics?)?)(?: groups)? ([^\s,"]+(?:, [^\s,"]+)*,? and [^\s,"]+)((?: .*)?)`)
	separator   = regexp.MustCompile(`(?i),? and |, `)
	someTime    = regexp.MustCompile(`(?i)\b(?:for (?:the next )?` + commandSpan + `|until|till)\b`)
)

// readIgnoredList reads "ignore a, b and c for 10 minutes", which has one time for all.
func readIgnoredList(sentence string) (Command, bool) {
	found := ignoredList().FindStringSubmatch(sentence)
	if found == nil {
		return Command{}, false
	}

	names := separator.Split(found[2], -1)
	isCommand := func(name string) bool { _, ok := readClause(name); return ok } // "ignore orders and ack"
	o, ok := readClause(strings.TrimSuffix(found[1], "s") + " " + names[0] + found[3])
	o.MoreNames = strings.Join(names[1:], "\n")

	return o, ok && o.Name == names[0] && !slices.ContainsFunc(names, isCommand)
}

func readClause(clause string) (Command, bool) {
	for _, p := range patterns {
		found := p.clause().FindStringSubmatch(clause)
		if found == nil {
			continue
		}

		parts := map[string]string{}
		for i, key := range p.clause().SubexpNames() {
			parts[key] += found[i]
		}

		o := Command{Kind: p.kind, Name: strings.Trim(parts["name"], `"`), Cluster: strings.Trim(parts["cluster"], `"`)}
		o.OfTopic = p.kind == Ignore && parts["topic"] != ""
		if given := parts["time"]; given != "" {
			if o.For = readCommandSpan(given); o.For == 0 {
				o.UnreadTime = given
			}
		}

		return o, true
	}

	return Command{}, false
}

var every = regexp.MustCompile(`(?i)\b(?:every (` + commandSpan + `)|(hourly|every hour))\b`)

func readPeriod(text string) time.Duration {
	switch found, isDaily, isWeekly := every.FindStringSubmatch(text), daily.MatchString(text), weekly.MatchString(text); {
	case found != nil && !isDaily && !isWeekly:
		return readCommandSpan(cmp.Or(found[1], "1h"))
	case isDaily == isWeekly:
		return 0
	case isDaily:
		return Daily
	}

	return Weekly
}
