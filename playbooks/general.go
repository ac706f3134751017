package playbooks

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// nouns stand in any sentence for a value that only an incident has.
var nouns = map[string]string{
	"group": "the group", "broker": "the broker", "topic": "the topic", "partition": "the partition",
	"client": "the consumer", "consumer": "the consumer", "member": "the consumer", "who": "the consumer",
	"stack_dump": anyLibrary.Words.StackDump, "rebalance_setting": anyLibrary.Words.RebalanceTimeout, "session_ms": "that long",
	"auto_commit_off": "`" + anyLibrary.Words.AutoCommitOff + "`",
}

// inTitles stand for further values in a title, which can't be left out as a sentence can.
var inTitles = map[string]string{
	"host": "its machine", "next_owner": "the consumer that has the records now", "next_owner_host": "its machine",
	"client_id": "the client", "suspect": "the client", "follower": "the follower", "lost_topics": "the topic", "dir": "the disk",
	"outlier": "the broker or topic that stands out", "holder": "the entity that has the quota", "setting": "the limit",
	"decides": "what tells the causes apart", "unread": "the missing evidence", "next_look_seconds": "a few minutes",
	"poll_timeout_line": "a poll timeout", "session_timeout_line": "a session timeout",
	"heartbeat_needed_ms": "a third of the rebalance timeout",
}

var (
	// particulars are the parts of a sentence that only say when, where or how much.
	particulars = regexp.MustCompile(` \([^()]*\{[^()]*\)|\{(on_host|session_log_needs|poll_log_needs|same_for_others)\}| (at|before|after|around|from) \{\w+ed_at\}`)
	// naming is a noun with the name that an incident gives it, as in "broker {broker}".
	naming       = regexp.MustCompile("(?:the )?\\b(broker|controller|group id|group|topic|pod|port|offset|name|client|task) `?\\{[a-z_]+\\}`?")
	anyValue     = regexp.MustCompile(`\{([a-z_][a-z_0-9]*)(?:\.exact)?\}`)
	wholeValue   = regexp.MustCompile("`" + anyValue.String() + "`")
	settingValue = regexp.MustCompile("=" + anyValue.String())
	codeSpan     = regexp.MustCompile("`[^`]*`")
	sentenceEnd  = regexp.MustCompile(`[.?!] +`)
)

// generalise puts nouns in the place of a text's values, as far as there are any.
func generalise(text string) string {
	text = strings.ReplaceAll(shortenLinks(text), "({rebalance_setting})", "(`max.poll.interval.ms` in Java and librdkafka)")
	text = naming.ReplaceAllString(particulars.ReplaceAllString(text, ""), "the $1")
	text = wholeValue.ReplaceAllString(text, "{$1}")

	// No noun makes sense inside of code.
	prose := codeSpan.Split(text, -1)
	code := codeSpan.FindAllString(text, -1)
	var b strings.Builder

	for i, words := range prose {
		b.WriteString(anyValue.ReplaceAllStringFunc(words, func(v string) string { return cmp.Or(nouns[nameValue(v)], v) }))
		if i < len(code) && commandLike.MatchString(strings.Trim(code[i], "`")) {
			b.WriteString(anyValue.ReplaceAllStringFunc(code[i], func(v string) string { return "$" + nameVariable(nameValue(v)) }))
		} else if i < len(code) {
			b.WriteString(code[i])
		}
	}

	return b.String()
}

func nameValue(placeholder string) string { return anyValue.FindStringSubmatch(placeholder)[1] }

// generaliseTitle leaves no value in a title. One that has no words becomes an ellipsis.
func generaliseTitle(title string) string {
	return anyValue.ReplaceAllStringFunc(settingValue.ReplaceAllString(generalise(title), ""), func(v string) string {
		return cmp.Or(inTitles[nameValue(v)], "…")
	})
}

// generaliseText keeps the sentences that can do without their values.
func generaliseText(text string) string {
	var kept []string
	for sentence := range strings.Lines(sentenceEnd.ReplaceAllString(strings.Join(strings.Fields(text), " "), "$0\n")) {
		general := strings.TrimSpace(generalise(sentence))
		if !strings.HasPrefix(sentence, general[:min(1, len(general))]) { // a noun now begins it
			general = say.Upper(general)
		}

		if general != "" && !anyValue.MatchString(general) {
			kept = append(kept, general)
		}
	}

	return strings.Join(kept, " ")
}

// InGeneral says a step as it holds without an incident: in its general words, or else with
// nouns for its values and without the sentences that need them.
func (s StepDef) InGeneral() (title, text richtext.Rich) {
	return readProse(s.titleInGeneral()), readProse(generaliseText(cmp.Or(s.General.Text, s.Words())))
}

func (s StepDef) titleInGeneral() string { return generaliseTitle(cmp.Or(s.General.Title, s.Title)) }

// AvoidInGeneral is what not to do, as far as it holds without an incident.
func (s StepDef) AvoidInGeneral() richtext.Rich {
	if s.Avoid == nil {
		return nil
	}
	return richtext.JoinSentences(readProse(generaliseTitle(s.Avoid.Text)), readProse(generaliseText(s.Avoid.Why)))
}

// readProse reads the markup of a text that has no values, and sets Kafka's terms in it as code.
func readProse(text string) richtext.Rich {
	text = strings.Join(strings.Fields(text), " ")
	t, err := parseProse(text)
	if err != nil {
		return richtext.T(text)
	}

	marked, err := t.fill(nil)
	if err != nil {
		return richtext.T(text)
	}

	var r richtext.Rich
	for _, s := range marked {
		if s.Style == richtext.Plain && s.URL == "" {
			r = slices.Concat(r, richtext.MarkTerms(s.Text))
		} else {
			r = append(r, s)
		}
	}

	return r
}

// variables name the shell variables that stand for facts, where that isn't the fact's name in capitals.
var variables = map[string]string{
	"uncreated": "TOPIC", "number": "PARTITION", "broker": "BROKER_ID", "connector_path": "CONNECTOR",
}

func nameVariable(fact string) string { return cmp.Or(variables[fact], strings.ToUpper(fact)) }

// generaliseCommand puts shell variables in the place of a command's values. It is empty if a
// shell wouldn't expand one of them.
func generaliseCommand(command string) string {
	t, err := parseTemplate(strings.TrimSpace(command))
	if err != nil {
		return ""
	}

	var b strings.Builder
	for i, s := range t {
		if s.name == "" {
			b.WriteString(s.text)
			continue
		}

		switch before := t[:i].skeleton(); {
		case closedQuotes.MatchString(before):
			b.WriteString(`"$` + nameVariable(s.name) + `"`)
		case closedQuotes.MatchString(before + `"`):
			b.WriteString("${" + nameVariable(s.name) + "}")
		default:
			return ""
		}
	}

	return b.String()
}
