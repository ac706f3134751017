package text

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxLogCites bounds the lines that a finding shows.
const maxLogCites = 6

// Cite cites a finding of the log.
func Cite(e *diagnose.Evidence, i int) diagnose.Citation {
	line := e.LogText.Findings[i]
	words := strings.ReplaceAll(cmp.Or(line.Cause, string(line.Kind)), "-", " ")
	if line.Kind == diagnose.LogOtherError { // its Cause is only a guess
		words = "other error"
	}

	if line.Count > 1 {
		words += ", " + say.Plural(line.Count, "line", "lines")
	}

	if !line.First.IsZero() {
		// As the log writes it, because that is where the reader looks for it.
		form := time.TimeOnly
		if e.LogText.To.Sub(e.LogText.From) > 24*time.Hour {
			form = time.DateTime
		}

		words += ", " + line.First.Format(form)
		if d := line.Last.Sub(line.First); d > 0 {
			words += " to " + line.Last.Format(form)
		}
	}

	if recognised := listRecognised(line); len(recognised) > 0 {
		words += " (" + strings.Join(recognised, ", ") + ")"
	}

	return facts.CiteLog(e, i, words)
}

// listRecognised returns the known words of a line, and the names of Kafka's and of classes in it.
func listRecognised(line diagnose.LogFinding) []string {
	parts := []string{quotePattern(line), line.Exception, line.Setting}
	if !strings.Contains(line.Pattern, string(line.ErrorName)) {
		parts = append(parts, string(line.ErrorName))
	}

	if line.Topic != "" {
		parts = append(parts, "topic "+line.Topic)
	}
	if len(line.Records) > 0 && line.Records[0].Partition != "" {
		parts = append(parts, line.Records[0].Partition+" at offset "+strconv.FormatInt(line.Records[0].Offset, 10))
	}

	return slices.DeleteFunc(parts, func(part string) bool { return part == "" })
}

// quotePattern returns "" for a pattern that only repeats the exception's class.
func quotePattern(line diagnose.LogFinding) string {
	pattern := strings.TrimRight(line.Pattern, " :([|'")
	isClass := line.Exception != "" && (strings.HasSuffix(pattern, line.Exception) || strings.HasSuffix(line.Exception, pattern))

	if pattern == "" || isClass {
		return ""
	}

	return "“" + pattern + "”"
}

// nameError names an error as exactly as it was recognised.
func nameError(line diagnose.LogFinding) string {
	unknown := "an unknown error"
	if line.Level == "WARN" {
		unknown = "an unknown warning"
	}

	return cmp.Or(line.Exception, quotePattern(line), unknown)
}

// describeError names an error whose meaning a headline has told. The known words say most, and can be searched for.
func describeError(line diagnose.LogFinding, headline string) string {
	name := nameError(line)
	if pattern := quotePattern(line); pattern != "" && line.Exception != "" {
		name = pattern + " (" + line.Exception + ")"
	}

	switch {
	case line.Setting != "":
		name += " about " + line.Setting
	case line.Topic != "" && !strings.Contains(headline, line.Topic):
		name += " about topic " + line.Topic
	}

	return name
}
