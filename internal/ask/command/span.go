package command

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

const (
	// amount is bounded so that no product with a unit overflows.
	amount = `(\d{1,4}(?:\.\d+)? ?|half an? |an? |one |two )`
	unit   = `(minutes?|mins?|m|hours?|hrs?|h|days?|d|weeks?|w)`
	// span is "1h", "2 days" or "1h30m".
	span = amount + unit + `(?: ?` + amount + unit + `)?`
)

var (
	wholeSpan = regexp.MustCompile(`^(?:for (?:the next )?)?` + span + `$`)
	amounts   = map[string]float64{"half a": 0.5, "half an": 0.5, "a": 1, "an": 1, "one": 1, "two": 2}
	units     = map[byte]time.Duration{'m': time.Minute, 'h': time.Hour, 'd': Daily, 'w': Weekly}
)

// readSpan returns whole minutes, and 0 for what is no length of time.
func readSpan(text string) (total time.Duration) {
	found := wholeSpan.FindStringSubmatch(strings.ToLower(text))
	for i := 1; i < len(found) && found[i] != ""; i += 2 {
		word := strings.TrimSpace(found[i])
		n, err := strconv.ParseFloat(word, 64)
		if err != nil {
			n = amounts[word]
		}

		total += time.Duration(n * float64(units[found[i+1][0]]))
	}

	return max(0, total.Round(time.Minute))
}
