package connect

import (
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

// A trace may quote a record or a password, so only what is recognised in it is kept.

var throwable = regexp.MustCompile(`^(?:[\w$]+\.)+([A-Z][\w$]{0,99})(?::|\s|$)`)

// findRootCause returns the class of the last "Caused by" of a Java stack trace, or else of its first
// exception. The causes of suppressed exceptions are indented, and so passed over.
func findRootCause(trace string) string {
	const causedBy = "\nCaused by: "
	if i := strings.LastIndex(trace, causedBy); i >= 0 {
		trace = trace[i+len(causedBy):]
	}

	match := throwable.FindStringSubmatch(strings.TrimSpace(trace))
	if match == nil {
		return ""
	}

	return match[1]
}

// findKnownError returns the fixed words of a known error in a trace, unless they only say that the task has ended.
func findKnownError(trace string) string {
	text, _ := logs.Read(strings.NewReader(trace), logs.Options{}) // a string can't fail to be read

	for _, finding := range text.Findings {
		if finding.Kind != diagnose.LogEnded && finding.Pattern != "" {
			return finding.Pattern
		}
	}

	return ""
}

// failedInConverter knows the exception in which RetryWithToleranceOperator wraps such failures.
// It throws the same one from executeFailed, for a record that a sink could not write.
func failedInConverter(trace string) bool {
	return strings.Contains(trace, "Tolerance exceeded in error handler") && !strings.Contains(trace, ".executeFailed(")
}
