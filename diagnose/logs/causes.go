package logs

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// causePatterns are the lines and error codes of the table of causes.
func causePatterns() []pattern {
	messages := map[string]string{}
	for code := range int16(256) {
		if e := kerr.TypedErrorForCode(code); e != nil {
			messages[e.Message] = e.Description
		}
	}

	var out []pattern
	for _, c := range ListCauses() {
		from := len(out)
		for _, line := range c.Lines {
			word, re, _ := strings.Cut(line, "~ ")
			word, negated := strings.CutSuffix(word, "!")
			x := p(c.Kind, "", strings.TrimSpace(word), re)
			x.negated = negated
			out = append(out, x)
		}

		for _, code := range c.Codes {
			out = append(out, spellCode(code, messages[code])...)
		}

		for i := from; i < len(out); i++ {
			out[i].kind, out[i].id = c.Kind, c.ID
		}
	}

	return out
}

// spellCode lists how clients write an error code.
func spellCode(code, message string) []pattern {
	// Clients agree on the start of the standard message. A short one could be anybody's.
	const shared, distinctive = 56, 34
	name := strings.ToLower(code)
	words := strings.ReplaceAll(strings.TrimSuffix(strings.TrimSuffix(name, "_exception"), "_error"), "_", " ")
	class := strings.ReplaceAll(words, " ", "")
	message, _, _ = strings.Cut(strings.ToLower(strings.TrimSuffix(message, ".")), ". ")
	message = strings.TrimPrefix(strings.TrimPrefix(message, "the "), "a ") // librdkafka drops the article

	return []pattern{
		{word: name, token: code, common: strings.Count(code, "_") < 3},
		{word: class + "exception", token: class + "exception", common: true}, // Java
		{word: class + "error", token: class + "error", common: true},         // Python
		{word: "kafka::" + class}, // Ruby
		{word: "kafkajs" + class},
		{word: "broker: " + words}, // librdkafka
		{word: "] " + words + ":"}, // kafka-go
		{word: message[:min(len(message), shared)], common: len(message) < distinctive},
	}
}

// aboutKafka tells Kafka's errors from those of other libraries with the same name.
var aboutKafka = regexp.MustCompile(`(?i)kafka|broker|topic|partition|consumer|producer|coordinator|controller|sarama|offset|replica|group|leader|epoch|txn|transaction|sasl|fetch|heartbeat|member.?id|correlation|\[Error -?\d+\]`)

// numericCode is an error code in a field. Kafka Streams' "error code 1" is none of the protocol's.
var numericCode = regexp.MustCompile(`(?i)\berr(?:or)?(?:[_.-]?code\\?["']?\s*[=:]? ?| code = )\\?["']?(-?\d{1,3})\b`)

// otherCodes are systems that number their errors, too.
var otherCodes = regexp.MustCompile(`(?i)sql|jdbc|mongo|grpc|http|zookeeper`)

// nameCodes writes Kafka's name behind each error code that a line about Kafka gives as a number.
func nameCodes(text string) string {
	if (!strings.Contains(text, "ode") && !strings.Contains(text, "CODE")) || !numericCode.MatchString(text) || !aboutKafka.MatchString(text) || otherCodes.MatchString(text) {
		return text
	}

	return numericCode.ReplaceAllStringFunc(text, func(field string) string {
		code, _ := strconv.ParseInt(numericCode.FindStringSubmatch(field)[1], 10, 16)
		if e := kerr.TypedErrorForCode(int16(code)); e != nil && int64(e.Code) == code && !strings.Contains(text, e.Message) {
			return field + " (" + e.Message + ")"
		}
		return field
	})
}

// hasToken says that a name ends at a position, and isn't part of a longer one.
func hasToken(text, token string, end int) bool {
	from := end - len(token)
	if from < 0 || !strings.EqualFold(text[from:end], token) || (end < len(text) && (isLetter(text[end]) || text[end] == '_')) {
		return false
	}
	return from == 0 || (!isLetter(text[from-1]) && text[from-1] != '_') || strings.HasSuffix(text[:from], "ERR_")
}

func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }

// namesResource ends the text before the name of a topic, group or client.
var namesResource = regexp.MustCompile(`(?:[Tt]opics?|[Pp]artitions?|[Gg]roup|[Cc]onnector|(?:group|client)(?:Id|[._]id))(?:"?: ?|[ =])["'\[]?$`)

// isInName says that a word which ends at a position is only part of what a user has called a topic, group or client.
// Error codes are in upper case and exceptions in mixed case, which such names rarely are.
func isInName(text, word string, end int) bool {
	const maxLead = 16
	from := end
	for from > 0 && ((text[from-1] >= 'a' && text[from-1] <= 'z') || isDigit(text[from-1]) || strings.IndexByte("._-", text[from-1]) >= 0) {
		from--
	}

	if end-from < len(word)-strings.Count(word, " ") || !namesResource.MatchString(text[max(0, from-maxLead):from]) {
		return false
	}

	// After a blank, a word that stands alone may be the next one of the sentence.
	return text[from-1] != ' ' || end-from > len(word) || (end < len(text) && strings.IndexByte("_-", text[end]) >= 0)
}

// hit is a pattern that fits a text, and where its word ends. The zero value is none.
type hit struct {
	*pattern
	end int
}

// spell returns the pattern's word in the case that the text has it in.
func (h hit) spell(text string) string {
	if h.pattern == nil {
		return ""
	}
	if written := text[max(0, h.end-len(h.word)):h.end]; strings.EqualFold(written, h.word) {
		return strings.Clone(written)
	}

	return h.word
}

// match returns what a line says. Where it both reports an end and gives the reason, ended is that end.
func (r *Reader) match(text string) (best, ended hit) {
	clear(r.ends)
	r.table.matcher.find(text, r.ends)
	var event, reason hit

	for w, end := range r.ends {
		if w >= len(r.table.patterns) || !r.table.patterns[w].fits(text, end) || isInName(text, r.table.patterns[w].word, end) {
			continue
		}

		h := hit{&r.table.patterns[w], end}
		slot := &event
		switch {
		case h.isError() && h.cause.Ends:
			slot = &ended
		case h.isError():
			slot = &reason
		}

		if slot.pattern == nil || h.precedes(slot.pattern) {
			*slot = h
		}
	}

	switch {
	case reason.pattern != nil && (event.pattern == nil || event.yieldsTo(reason.pattern)):
		return reason, ended
	case ended.pattern != nil && (event.pattern == nil || ended.index < event.index):
		return ended, hit{}
	}

	return event, hit{}
}

// isError says that a line means something without other lines.
func (p *pattern) isError() bool { return p.kind.Trouble() || p.id != "" }

func (p *pattern) precedes(other *pattern) bool {
	if p.isError() && p.cause != other.cause {
		return p.cause.Rank < other.cause.Rank
	}
	return p.index < other.index
}

// yieldsTo says that an event means something else when it comes with that reason: a commit
// that timed out says nothing about membership.
func (p *pattern) yieldsTo(reason *pattern) bool {
	switch {
	case p.kind == diagnose.LogCommitFailed, p.kind == diagnose.LogAutoCommitFailed:
		return reason.kind == diagnose.LogNotCoordinator || reason.kind == diagnose.LogCommitEarly || (reason.isError() && !reason.cause.Ends)
	case !reason.isError():
		return false
	case p.kind == diagnose.LogCoordinatorLost:
		return WaitsForGroup(reason.id)
	case p.kind == diagnose.LogSessionTimedOut:
		return reason.cause.Class == diagnose.CoordinatorTrouble
	}

	vague := []diagnose.LogKind{diagnose.LogProcessStop, diagnose.LogProcessKilled, diagnose.LogNotLeader, diagnose.LogFetchTopicID, diagnose.LogRejoin}
	return slices.Contains(vague, p.kind) && !reason.cause.Weak
}
