package diagnose

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Databases and evidence files of earlier releases quote applications' logs and the errors of Kafka Connect. The quotes
// are dropped as JSON is read, so that nothing shows or writes them again.

// StoredLogLine is the text that an earlier release kept of a line.
type StoredLogLine struct {
	// Sample is the line's beginning, and Detail its message or the reason that it gave.
	Sample string `json:"sample"`
	Detail string `json:"detail"`
}

// UnmarshalJSON sets a stored line's text aside for [LogFinding.TakeStoredLine].
func (f *LogFinding) UnmarshalJSON(data []byte) error {
	type fields LogFinding

	return json.Unmarshal(data, &struct {
		*fields
		*StoredLogLine
	}{(*fields)(f), &f.stored})
}

// TakeStoredLine returns the text that the finding was stored with, and forgets it. Package logs derives the finding's
// fields from it.
func (f *LogFinding) TakeStoredLine() StoredLogLine {
	line := f.stored
	f.stored = StoredLogLine{}

	return line
}

// storedLabel is what stood before a quote in a citation: a name, a count and the times.
var storedLabel = regexp.MustCompile(`^(logged \S+ times|[a-z0-9 ]+(?:, \S+ lines)?(?:, [\d :-]+(?: to [\d :-]+)?)?): `)

// CutStoredQuote returns what a citation of a log says before its quote, if it has one.
func CutStoredQuote(citation string) (label string, hasQuote bool) {
	match := storedLabel.FindStringSubmatch(citation)
	if match == nil {
		return "", false
	}

	return match[1], true
}

// storedQuote begins the sentence in which a stored summary quotes a log.
var storedQuote = regexp.MustCompile(` ?(?:Logged: |Before it: "|The log's reason: ")`)

// UnmarshalJSON reads a finding without the quotes that it may have been stored with.
func (f *Finding) UnmarshalJSON(data []byte) error {
	type fields Finding
	if err := json.Unmarshal(data, (*fields)(f)); err != nil {
		return err
	}

	f.Citations = slices.DeleteFunc(f.Citations, func(c Citation) bool {
		return strings.HasPrefix(c.Path, "connect.failed[") && strings.HasSuffix(c.Path, ".message")
	})

	quotesLog := false
	for i, citation := range f.Citations {
		if label, hasQuote := CutStoredQuote(citation.Value); hasQuote && strings.HasPrefix(citation.Path, "logs.") {
			f.Citations[i].Value = label
			quotesLog = true
		}
	}

	if !quotesLog {
		return nil
	}

	// An error was quoted either in the summary, or as the headline.
	if !strings.Contains(f.Summary, " Logged: ") {
		f.Headline = RewordStoredHeadline(f.Headline, f.Class, f.Subject)
	}
	if at := storedQuote.FindStringIndex(f.Summary); at != nil {
		f.Summary = f.Summary[:at[0]]
	}

	return nil
}

// storedException begins a headline such as "2 × KeyError: 'anna', since 02:14".
var storedException = regexp.MustCompile(`^((?:\S+ × )?[A-Z]\w*(?:Exception|Error)): `)

// RewordStoredHeadline returns the headline for a finding that an earlier release made of a log's lines. Errors of some
// classes had their own words as the headline, and keep only their exception, or get their class's headline.
func RewordStoredHeadline(headline string, class Class, subject string) string {
	mayBeQuote := subject == LogSubject && (class == Undecided || class == ApplicationError || class == BrokerError)
	if !mayBeQuote {
		return headline
	}

	if match := storedException.FindStringSubmatch(headline); match != nil {
		return match[1]
	}

	entry, _ := Lookup(class)
	return say.Upper(cmp.Or(entry.Headline, "A log shows an error"))
}
