package secret

import (
	"regexp"
	"strings"
)

// A record's value may hold anything, also brackets and line breaks, so its end is searched for and not matched.

// longestRecord bounds the search for a record's end, in bytes. Without an end, the rest of the line is hidden.
const longestRecord = 4096

var (
	// recordStart opens a record as the Java and Python clients, Connect, Streams, Spring and Sarama print it.
	recordStart = regexp.MustCompile(`Record[({]|(?:Consumer|Producer)Message[({]|GenericMessage \[`)
	// recordData begins the first field with data. The topic, the partition and the offset stand before it.
	recordData = regexp.MustCompile(`(?i)\b(?:headers|key|value|payload)(?: ?= ?|: ?)`)
	// sourceStart is what Jackson writes before the text that it couldn't parse. Flink names its threads "[Source: …]"
	// too, but begins with a word.
	sourceStart = regexp.MustCompile(`\[Source: (?:\([\w.$\[\]]+\))?(\\*"|[{\[])`)
	sourceEnd   = regexp.MustCompile(`; (?:line: |byte offset: )|\[Source: `)

	closers = map[byte]byte{'(': ')', '{': '}', '[': ']'}
)

func maskRecords(text string) string {
	if strings.Contains(text, "[Source: ") {
		text = maskJacksonSources(text)
	}
	if strings.Contains(text, "Record") || strings.Contains(text, "Message") {
		text = maskPrintedRecords(text)
	}
	return text
}

func maskJacksonSources(text string) string {
	var out strings.Builder
	for {
		start := sourceStart.FindStringSubmatchIndex(text)
		if start == nil {
			return out.String() + text
		}

		out.WriteString(text[:start[2]] + mask)
		text = text[start[2]:]

		end := sourceEnd.FindStringIndex(text[:min(len(text), longestRecord)])
		if end != nil && text[end[0]] == ';' {
			text = text[end[0]:]
		} else {
			text = text[findLineEnd(text):]
		}
	}
}

func maskPrintedRecords(text string) string {
	var out strings.Builder
	for {
		start := recordStart.FindStringIndex(text)
		if start == nil {
			return out.String() + text
		}

		opener := text[start[1]-1]
		out.WriteString(text[:start[1]])
		text = text[start[1]:]

		end := findRecordEnd(text, opener)
		fields := text[:end]
		if data := recordData.FindStringIndex(fields); data != nil {
			fields = fields[:data[1]] + mask
		}

		out.WriteString(fields)
		text = text[end:]
	}
}

// findRecordEnd returns where the bracket stands that closes a record's fields. A value may hold a stray one, so the
// last one on that line counts, unless another record begins.
func findRecordEnd(fields string, opener byte) int {
	end := -1
	depth := 0
	isQuoted := false

	for i := range min(len(fields), longestRecord) {
		switch c := fields[i]; {
		case c == '\n' && end >= 0:
			return end
		case c == '\n':
			isQuoted = false
		case c == '"' && (i == 0 || fields[i-1] != '\\'):
			isQuoted = !isQuoted
		case isQuoted:
		case c == opener && end >= 0 && strings.HasSuffix(fields[:i], "Record"):
			return end
		case c == opener:
			depth++
		case c == closers[opener] && depth > 0:
			depth--
		case c == closers[opener]:
			end = i
		}
	}

	if end < 0 {
		return findLineEnd(fields)
	}

	return end
}

func findLineEnd(text string) int {
	if end := strings.IndexByte(text, '\n'); end >= 0 {
		return end
	}
	return len(text)
}
