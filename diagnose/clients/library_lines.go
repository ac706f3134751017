package clients

import (
	"regexp"
	"strings"
)

var (
	// backgroundLine matches the log of librdkafka's own threads, and the lines in which aiokafka's automatic commits fail.
	backgroundLine = regexp.MustCompile(`MAXPOLL|COMMITFAIL|\[thrd:|OffsetCommit failed for group|Auto offset commit failed: `)
	// pollExceeded matches the end of librdkafka's _MAX_POLL_EXCEEDED, and what follows it.
	pollExceeded = regexp.MustCompile(`exceeded by \d+ms(.*)`)
)

// MayBeFromBackground reports whether a library may write a line while the application hangs.
func MayBeFromBackground(line string) bool { return backgroundLine.MatchString(line) }

// IsPollError reports whether a line has the error that librdkafka returns from the poll after a late one. The line that
// it logs when the limit runs out has the same beginning, and goes on with advice. After the error, an application may
// print anything: confluent-kafka-go's example adds "(<nil>)".
func IsPollError(line string) bool {
	const advice = "adjust max.poll.interval.ms"

	match := pollExceeded.FindStringSubmatch(line)
	if match == nil {
		return strings.Contains(line, "Maximum application poll interval (max.poll.interval.ms) exceeded")
	}

	rest := match[1]
	words := strings.Trim(rest, " (…")
	mayBeCutAdvice := strings.TrimSpace(rest) != "" && strings.HasPrefix(advice, words)

	return !mayBeCutAdvice && !strings.HasPrefix(words, advice)
}
