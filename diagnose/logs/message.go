package logs

import (
	"cmp"
	"regexp"
	"strings"
	"unicode"
)

var (
	// heads are what loggers and clients put before a message, in the order in which they
	// stand there.
	heads = []*regexp.Regexp{
		regexp.MustCompile(`^.{0,40}?%\d\|[\d.]+\|(?:[^|]*\|){2} *(?:\[thrd:[^\]]*\]: )?`), // librdkafka
		regexp.MustCompile(`^.{0,120}?(?:\b(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|ERR|WRN|CRIT|SEVERE)\b| [EW]!|\[(?:error|warn)\]|<(?:Error|Warning)>|\blevel=\w+) ?[\])"]* *[:|-]{0,2} *`),
		regexp.MustCompile(`^\d+ --- (?:\[[^\[\]]*\] ?)+`), // Spring Boot
		regexp.MustCompile(`^(?:\[[\w .#|/$>-]{1,100}\] ?)+`),
		regexp.MustCompile(`^(?:\w+\.)+[\w$]+ *(?: [-:] |\] )`),
		regexp.MustCompile(`^\[(?:Consumer|Producer|AdminClient|Worker|ReplicaFetcher|Broker) ?[^\]]*\]:? `),
		regexp.MustCompile(`^(?:[\w.-]+ +\| +)?(?:\[\w+\] +)?(?:[\d/-]{10}[ T]\d\d:\d\d:\d\d\S* +(?:[AP]M )?)?`), // Compose, a stamp without a level
		regexp.MustCompile(`^[IWEF]\d{4} [\d:.]+ +\d+ \S+\] `),                                                   // glog
	}
	loggerLast   = regexp.MustCompile(` +\((?:\w+\.)+[\w$]+(?::\d+)?\)$|  +\[(?:\w+\.)+\w+\]$`)
	javaPackage  = regexp.MustCompile(`\b(?:[a-z]\w*\.){2,}([A-Z][\w$]*(?:Exception|Error)\b)`)
	inlineFrames = regexp.MustCompile(`(?:\s|\\[nt])+at [\w.$/<>]+\(.*`)
	// unlogged is how programs end by an error that nobody logs: Python's last line, Java's
	// and Go's first.
	unlogged = regexp.MustCompile(`^(?:(?:\w+\.)*\w*(?:Error|Exception): |Exception in thread |panic: )`)
)

// messageOf is what a line says, without what the logger adds: its first sentence, or the
// part around a word that ends at end. It tells errors apart, and is never kept.
func messageOf(text string, end int) string {
	from := 0
	for _, h := range heads {
		if n := from + len(h.FindString(text[from:min(len(text), from+maxWrapped)])); n < len(text) {
			from = n
		}
	}

	lead := text[from:max(from, cmp.Or(end, len(text)))]
	for _, mark := range []string{"Caused by: ", "nested exception is "} {
		if i := strings.LastIndex(lead, mark); i >= 0 {
			from = from + i + len(mark)
			lead = lead[i+len(mark):]
		}
	}

	if end-from > maxMessage || isThrown(lead) {
		if all := javaPackage.FindAllStringIndex(lead, -1); len(all) > 0 {
			from += all[len(all)-1][0]
		}
	}

	// A rejected value may hold a full stop, and the setting's name follows it.
	end = max(end, from, strings.Index(text, " for configuration "))
	if i := strings.Index(text[end:], ". "); i >= 0 {
		text = text[:end+i]
	}

	text = cut(text[from:], 600)
	if strings.ContainsAny(text, "([") {
		text = inlineFrames.ReplaceAllString(loggerLast.ReplaceAllString(text, ""), "")
	}

	if strings.Contains(text, "Exception") {
		text = javaPackage.ReplaceAllString(text, "$1")
	}

	return strings.Trim(text, ".:, ")
}

// shape is a message without numbers and ids: lines that mean the same have the same.
func shape(message string) string {
	var b strings.Builder
	for _, word := range strings.Fields(message) {
		if strings.ContainsAny(word, "0123456789") {
			word = "0"
		}
		b.WriteString(word + " ")
	}

	return b.String()
}

// wordings numbers messages, so that the rules can tell errors apart without their words.
type wordings map[string]int

// number is 0 for no message, and the same for messages that differ only in their digits.
func (w wordings) number(message string) int {
	if message == "" {
		return 0
	}

	message = strings.Join(strings.FieldsFunc(message, unicode.IsDigit), "")
	if w[message] == 0 {
		w[message] = len(w) + 1
	}

	return w[message]
}
