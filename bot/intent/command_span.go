package intent

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

const (
	// commandAmount is bounded so that no product with a unit overflows.
	commandAmount = `(\d{1,4}(?:\.\d+)? ?|half an? |an? |one |two )`
	commandUnit   = `(minutes?|mins?|m|hours?|hrs?|h|days?|d|weeks?|w)`
	// commandSpan is "1h", "2 days" or "1h30m".
	commandSpan = commandAmount + commandUnit + `(?: ?` + commandAmount + commandUnit + `)?`
)

var (
	wholeSpan      = regexp.MustCompile(`^(?:for (?:the next )?)?` + commandSpan + `$`)
	commandAmounts = map[string]float64{"half a": 0.5, "half an": 0.5, "a": 1, "an": 1, "one": 1, "two": 2}
	commandUnits   = map[byte]time.Duration{'m': time.Minute, 'h': time.Hour, 'd': Daily, 'w': Weekly}
)

// readCommandSpan returns whole minutes, and 0 for what is no length of time.
func readCommandSpan(text string) (total time.Duration) {
	found := wholeSpan.FindStringSubmatch(strings.ToLower(text))
	for i := 1; i < len(found) && found[i] != ""; i += 2 {
		word := strings.TrimSpace(found[i])
		n, err := strconv.ParseFloat(word, 64)
		if err != nil {
			n = commandAmounts[word]
		}

		total += time.Duration(n * float64(commandUnits[found[i+1][0]]))
	}

	return max(0, total.Round(time.Minute))
}
