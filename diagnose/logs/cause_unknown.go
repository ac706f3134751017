package logs

import (
	"cmp"
	"regexp"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// WhileStopping is the ID of the row for unknown errors of a shutdown.
const WhileStopping = "while-stopping"

type theme struct {
	*Cause
	words *regexp.Regexp
}

var themes = sync.OnceValue(func() []theme {
	var out []theme
	for _, c := range ListCauses() {
		if c.IsTheme() {
			out = append(out, theme{c, regexp.MustCompile("(?i)" + c.About + c.Names)})
		}
	}
	return out
})

// IsTheme says that a row is for errors that no line fits.
func (c *Cause) IsTheme() bool { return c.About != "" || c.Names != "" }

// DescribeGuess is the sentence on what an unknown error's words suggest; empty for rows that guess nothing.
func (c *Cause) DescribeGuess() string {
	if c.Suspect == "" {
		return ""
	}
	return "My guess from its wording: " + c.Suspect + "."
}

// authors are told by their loggers and threads. A framework stands before the client that it wraps.
var authors = []struct {
	role  diagnose.LogRole
	name  string
	words *regexp.Regexp
}{
	{diagnose.LogByStreams, "Kafka Streams", regexp.MustCompile(`StreamThread|stream-(?:thread|client)|kafka\.streams`)},
	{diagnose.LogByConnect, "Kafka Connect", regexp.MustCompile(`kafka\.connect\.|Worker\w*Task|\|task-\d|debezium`)},
	{diagnose.LogByController, "A controller", regexp.MustCompile(`\[(?:Quorum)?Controller|\[RaftManager|kafka\.(?:controller|raft)\.`)},
	{diagnose.LogByBroker, "A broker", regexp.MustCompile(`\(kafka\.(?:Kafka\b|(?:server|log|cluster|network|coordinator)\.)|\[(?:Broker(?:Server)? id|KafkaServer|Replica[FM]|GroupCoordinator )`)},
	{diagnose.LogByAdmin, "An admin client", regexp.MustCompile(`(?i)admin-?client`)},
	{diagnose.LogByProducer, "A producer", regexp.MustCompile(`(?i)[\[#.]producer|kafka[ -]?(?:producer|writer)|producer/`)},
	{diagnose.LogByConsumer, "A consumer", regexp.MustCompile(`(?i)[\[#.]consumer|kafka ?(?:consumer|reader|(?:message)?listener(?:container|endpoint))|consumer/`)},
}

// usesKafka keeps a failure to send mail, or to commit to a database, from getting Kafka's steps.
var usesKafka = regexp.MustCompile(`(?i)kafka|sarama|broker|topic|partition|consumer|producer|offset|rebalanc`)

// aroundMessage are the parts of a line that aren't its message: the level, threads, addresses, source
// files, fields, loggers and products. A class is dropped too, unless it is an exception.
var aroundMessage = regexp.MustCompile(`\b(?:ERROR|WARN|FATAL)\b|\[[^\]]*\]|\w+://\S+|\S+\.(?:go|py|rb|js|java|scala)\b\S*|` +
	`\b(?:msg|err|error|reason)=|\w+=\S+|(?:[a-z]\w*\.){2,}(?:([A-Z]\w*(?:Exception|Error)\b)|[A-Z][\w$]*)|(?i:schema.?registry)`)

// resourceName is what users call a topic or the like. Quotes or punctuation tell it from the next word of a sentence.
var resourceName = regexp.MustCompile(`(?i)\b(topic|partition|group|connector|table|queue) (?:['"][\w.-]+['"]|\w+[._-]\w[\w.-]*)`)

// identifier is a name wherever it stands: a path, a quoted word, a partition, or lower-case words with underscores,
// such as __consumer_offsets.
var identifier = regexp.MustCompile(`(?:^|[\s'"(])(?:[A-Za-z]:\\|/)[\w.-]+[/\\][^\s:'"]*|` +
	` ?(?:'[\w.-]+'|\b[A-Za-z_][\w.-]*-\d+\b|\b[a-z\d]*_[a-z\d_]+\b|\bfor [a-z\d]+(?:[.-][a-z\d]+)+\b)`)

// recordSubject is what a record is about, as in "processing login event".
var recordSubject = regexp.MustCompile(`(?i)\b(process(?:ing)?|handl(?:e|ing)|publish(?:ing)?) (?:[a-z-]+ ){1,2}(record|message|event)`)

func withoutNames(text string) string {
	text = resourceName.ReplaceAllString(aroundMessage.ReplaceAllString(text, " $1"), "$1")
	return recordSubject.ReplaceAllString(identifier.ReplaceAllString(text, " it"), "$1 $2")
}

// failedLookup begins the words for a request that failed or got no answer: "Error getting", "No response".
const failedLookup = `(?:error|(?:failed|unable) to|could(?: not|n't)|can(?:not|'t))(?: while)? (?:get|fetch|describ|list|retriev|quer|look|obtain|request)(?:e|y|t?ing|ying)? |` +
	`\bno (?:\w+ ){0,2}(?:response|answer|reply)\b|(?:\bnot|n't|never|failed to) (?:return|answer|respond|repl[yi]|receive)\w*|unanswered`

// lookupTheme is the ID of the row for those.
const lookupTheme = "about-lookup"

// askedFor is such a request with its object, which ends where the line turns to who was asked, or to why it failed.
var askedFor = regexp.MustCompile(`(?i)(?:\w+ (?:\w+ )?request (?:\w+ ){0,4})?(?:` + failedLookup + `).*?` +
	`([:;,(]|\. | - |$|\b(?:from|because|due|as|since|with|after|timed|denied|invalid|\w+(?:exception|error))\b)`)

// isAbout reports whether a row fits some words. Only the row for lookups sees what was asked for.
func (t theme) isAbout(words, withoutAsked string) bool {
	if t.ID != lookupTheme {
		words = withoutAsked
	}
	return t.words.MatchString(words)
}

// faulty matches nouns only where a line finds fault with them: "invalid sink config", "schema is missing".
func faulty(nouns string) string {
	const fault = `invalid|missing|unknown|unrecogni[sz]ed|illegal|bad|wrong|incorrect|required|malformed|insufficient|conflicting`
	return `\b(?:(?:` + fault + `)(?: \S+){0,2}|(?:no|error in)(?: \S+)?) (?:` + nouns + `)|` +
		`(?:` + nouns + `)\w*(?: ?(?:exception|error)|(?: \S+){0,3} (?:` + fault + `|mismatch|not (?:set|found|valid|defined|specified|allowed|match)|must|should|cannot be (?:null|empty|set|used)))`
}

func (t theme) isDoing(line string) bool {
	return usesKafka.MatchString(line) && t.words.MatchString(withoutNames(line))
}

// everyday are Kafka's terms that applications use for things of their own.
var everyday = regexp.MustCompile(`(?i)transaction|controller|leader|replica|coordinator|heartbeat|commit|assign|metadata|segment`)

// UnknownError is the text of an error that no pattern knows.
type UnknownError struct {
	// Line is its first line, Message what its deepest cause says, and Thrower the code that threw that cause.
	Line, Message, Thrower string
}

// IsAboutKafka reports whether the error's words, its logger or the code that threw it show Kafka.
func (e UnknownError) IsAboutKafka() bool {
	return usesKafka.MatchString(e.Line + e.Message + e.Thrower)
}

// FindRole returns the part of Kafka that logged the error, if its line shows that.
func (e UnknownError) FindRole() diagnose.LogRole {
	for _, a := range authors {
		if a.words.MatchString(e.Line) {
			return a.role
		}
	}
	return ""
}

// FindActivity returns the ID of the row for what the process was doing, if the error's line shows that.
func (e UnknownError) FindActivity() string {
	for _, t := range themes() {
		if t.Doing != "" && t.isDoing(e.Line) {
			return t.ID
		}
	}
	return ""
}

// FindTheme returns the ID of the row for an unknown error: by the words of its deepest cause, else by
// the code that threw it, else by the words or the logger of its first line.
func FindTheme(e UnknownError) string {
	detail := withoutNames(e.Message)
	sample := withoutNames(e.Line)
	if !e.IsAboutKafka() && e.FindRole() == "" {
		detail = everyday.ReplaceAllString(detail, "thing")
		sample = everyday.ReplaceAllString(sample, "thing")
	}

	clues := []struct{ words, names string }{
		{words: detail},
		{names: e.Thrower},
		{words: sample},
		{names: e.Line},
	}

	for _, clue := range clues {
		withoutAsked := askedFor.ReplaceAllString(clue.words, " $1")

		for _, t := range themes() {
			switch {
			case t.Doing != "" && t.isDoing(e.Line): // the record names the activity, not its exception
				return t.ID
			case t.Doing == "" && t.About != "" && t.isAbout(clue.words, withoutAsked):
				return t.ID
			case t.Names != "" && t.words.MatchString(clue.names):
				return t.ID
			}
		}
	}

	return ""
}

// WeighUnknown is higher for an unknown error that has to do with Kafka, and then for one with a stack trace.
func WeighUnknown(f diagnose.LogFinding) int {
	weight := min(len(f.Source), 1)
	if f.Marks.IsAboutKafka {
		weight += 2
	}
	return weight
}

// DescribeOrigin says who logged a line and what it was doing, as far as the line shows that.
func DescribeOrigin(marks diagnose.LogMarks, fatal bool) string {
	var who, doing string
	for _, a := range authors {
		if a.role == marks.Role {
			who = a.name
		}
	}

	if activity := FindCause(diagnose.LogFinding{Cause: marks.Doing}); activity != nil {
		doing = " while " + activity.Doing
	}

	switch {
	case fatal:
		return cmp.Or(who, "A process") + " had a fatal error" + doing + "."
	case who == "" && doing == "":
		return ""
	}

	return cmp.Or(who, "A process") + " logged this" + doing + "."
}
