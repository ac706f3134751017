package diagnose

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// MinWindow and MaxWindow bound the span that a question may ask to judge.
const (
	MinWindow = time.Minute
	MaxWindow = 24 * time.Hour
)

var (
	// spelledUnit finds a unit as cards write it: "30 min", "2 hours".
	spelledUnit = regexp.MustCompile(`([0-9]) ?(?:(ms)|(s)(?:ec(?:ond)?s?)?|(m)(?:in(?:ute)?s?)?|(h)(?:ours?)?|(d)(?:ays?)?)(?: |$)`)
	// inDays lets people write 1d, which time.ParseDuration does not know.
	inDays = regexp.MustCompile(`^([0-9]{1,3})d$`)
)

// ParseWindow reads the span to judge as people write it: 30m, 2h, 1d. Its error
// ends a sentence that begins with what was written.
func ParseWindow(s string) (time.Duration, error) {
	switch d, err := ParseSpan(s); {
	case err != nil:
		return 0, err
	case d < MinWindow:
		return 0, errors.New("is too short: at least 1m")
	case d > MaxWindow:
		return 0, errors.New("is too long: at most 24h")
	default:
		return d, nil
	}
}

// ParseSpan reads any span as people write it.
func ParseSpan(s string) (time.Duration, error) {
	s = spelledUnit.ReplaceAllString(strings.ToLower(strings.Join(strings.Fields(s), " ")), "$1$2$3$4$5$6")
	if m := inDays.FindStringSubmatch(s); m != nil {
		n, _ := strconv.Atoi(m[1])
		s = strconv.Itoa(24*n) + "h"
	}

	d, err := time.ParseDuration(s)
	if err != nil {
		return 0, errors.New("is no duration; write 30m, 2h or 1d")
	}

	return d, nil
}
