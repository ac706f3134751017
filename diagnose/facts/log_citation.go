package facts

import (
	"cmp"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// CiteLog cites a finding of the log. The evidence has none of a line's own words, so the citation says where to read them.
func CiteLog(e *diagnose.Evidence, index int, words string) diagnose.Citation {
	line := e.LogText.Findings[index]

	citation := Cite("logs.findings["+strconv.Itoa(index)+"]", words+", in "+NamePlace(line), e.Logs)
	if line.Place.Query != "" {
		citation.Source = writeLokiCommand(line.Place)
	}

	return citation
}

// NamePlace says where to read a finding's earliest line: "line 12", "line 12 of app.log" or "Loki's log of mail-0".
func NamePlace(line diagnose.LogFinding) string {
	place := line.Place
	number := "line " + strconv.FormatInt(cmp.Or(place.Line, line.Line), 10) // older evidence has no place

	switch {
	case !place.At.IsZero() && place.Input != "":
		return "Loki's log of " + place.Input
	case !place.At.IsZero():
		return "Loki's log"
	case place.Line == 0 && line.Line == 0:
		return "the log"
	case place.Input != "":
		return number + " of " + place.Input
	case !line.GivenAt.IsZero():
		return number + " of the log given at " + say.Clock(line.GivenAt)
	}

	return number
}

// writeLokiCommand returns a command that prints a line, and the stack trace below it.
func writeLokiCommand(place diagnose.LogPlace) string {
	from := place.At.UTC()

	return "logcli query --forward --limit=200 --from=" + from.Format(time.RFC3339Nano) +
		" --to=" + from.Add(time.Second).Format(time.RFC3339Nano) + " " + say.ShellQuote(place.Query)
}
