package question

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Phrases are regular expressions over whole words in lower case, without apostrophes. " ~ "
// stands for up to four words, and a word in capitals for one of these sets.
var wordSets = strings.NewReplacer(
	" ~ ", ` (?:\S+ ){0,4}?`,
	"WE", "(i|we)",
	"THIS", "(it|this|that|things|everything|they|we|named_group|named_broker|named_topic|the (group|consumers?|lag|issue|problem|incident|alert))",
	"NAMED", "(named_group|named_topic|it|(this|that|the) (group|topic))",
	"ANYONE", "(anyone|anybody|someone|somebody)",
	"RECORDS", "(data|messages?|records?|events?|writes)",
	"CONSUMERS", "(consumers?|pods?|instances?|replicas?|members?|workers?|readers?|containers?)",
	"KAFKA", "(kafka|brokers?|cluster|named_broker)",
	"HEALTHY", "(ok|okay|fine|good|healthy|alright|well|normal|stable)",
	"HIT", "(affected|impacted|hit|hurt|involved|suffering)",
	"RESTART", "(restart|restarting|reboot|rebooting|bounce|bouncing|kick|kicking|recycle|cycle|kill|killing|redeploy|redeploying|roll|start|starting)",
	"STOP", "(stop|stopping|shut down|shutting down|take down|taking down|patch|patching|upgrade|upgrading|update|drain|lose|losing)",
	"ADD", "(add|adding|more|extra|another|additional|increase|increasing|raise|raising|bump|bumping|double|doubling|scale|scaling|grow|expand|extend|enlarge|bigger|resize)",
	"DELETE", "(delete|deleting|remove|removing|drop|purge|purging|wipe|nuke|truncate|recreate|rm|clear|clean)",
	"READS", "(reads?|reading|consumes?|consuming|subscribes?|subscribed|uses?|using)",
	"SHOW", "(list|show|show me|give me|which|what|whats|who|how many|number of)( (are|is|all|the|of|our|its|active|kafka|consumer))*",
	// EXIST ends a question for a list, which is another one with any further word.
	"EXIST", "( (are|is|there|exists?|do|does|we|you|have|has|see|know|about|watch|watching|monitor|monitoring|can|active|running|connected|"+
		"in|on|of|for|to|the|this|our|it|kafka|cluster|group|topic|named_group|named_topic|named_broker))*$",
)

// patterns are all that were compiled.
var patterns []*pattern

var letters = regexp.MustCompile(`[a-z]{2,}`)

// pattern is compiled when it is first used: most runs of the program read no question.
type pattern struct {
	regexp func() *regexp.Regexp
	words  []string
}

func compile(alternatives ...string) *pattern {
	source := wordSets.Replace(strings.Join(alternatives, "|"))
	words := letters.FindAllString(source, -1)
	for _, word := range words {
		phraseWords[word] = true
		phraseWords[strings.TrimSuffix(word, "s")] = true
	}

	compiled := &pattern{words: words, regexp: sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\b(?:` + source + `)\b`) })}
	patterns = append(patterns, compiled)

	return compiled
}

func (p *pattern) matches(text string) bool { return p.regexp().MatchString(text) }

func (p *pattern) remove(text string) string {
	return strings.Join(strings.Fields(p.regexp().ReplaceAllString(text, "")), " ")
}

// has reports whether a word is one of a pattern's. Numbers and identifiers are details of any.
func (p *pattern) has(word string) bool {
	parts := strings.Split(word, "-")
	hasParts := !slices.ContainsFunc(parts, func(part string) bool { return !isAmong(part, p.words) })

	return hasParts || strings.ContainsAny(word, "._0123456789") || p.matches(word)
}

// listMatched lists the words that a pattern matches literally, without those in its gaps.
func (p *pattern) listMatched(text string) []string {
	return slices.DeleteFunc(strings.Fields(p.regexp().FindString(text)), func(word string) bool { return !p.has(word) })
}
