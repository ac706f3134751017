package logs

import (
	"regexp"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// zonedStamp is Unix time, or a date and a time with a zone that has one meaning.
var zonedStamp = regexp.MustCompile(`(?:^|%\d\||\b(?:ts|time|timestamp)"?[=:] ?)"?[12]\d{9}|\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z\b| ?(?:UTC|GMT)\b| ?[+-][01]\d:?[0134][05]\b)`)

var datedStamp = regexp.MustCompile(`\b20\d\d[-/.]\d\d[-/.]\d\d`)

// ReadStamp says how complete a line's stamp is.
func ReadStamp(line string) diagnose.LogStamp {
	switch {
	case zonedStamp.MatchString(line):
		return diagnose.LogStampExact
	case datedStamp.MatchString(line):
		return diagnose.LogStampDated
	}

	return ""
}
