package connect

import (
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

// maxMessage keeps a root cause within one line of a thread, in bytes.
const maxMessage = 220

var (
	frame     = regexp.MustCompile(`\n\s+(?:at |\.\.\. \d|Suppressed: )`)
	throwable = regexp.MustCompile(`^(?:[\w$]+\.)+([A-Z][\w$]{0,99})(?:: |:?$)`)
	// literal is a quoted text with the word before it. An apostrophe neither opens nor closes one.
	literal = regexp.MustCompile(`(\w+ |^|\W)(?:'.*?(?:'\B|$)|".*?(?:"\B|$))`)
	// identifierKind is a word after which a quoted text names a part of the schema, not data.
	identifierKind = regexp.MustCompile(`(?i)^(?:table|relation|column|constraint|index|schema|database|field|topic|class|connector|configuration|property|into) $`)
)

// findRootCause returns the last "Caused by" of a Java stack trace, or else its first
// exception. The causes of suppressed exceptions are indented, and so passed over.
func findRootCause(trace string) (exception, message string) {
	const causedBy = "\nCaused by: "
	if i := strings.LastIndex(trace, causedBy); i >= 0 {
		trace = trace[i+len(causedBy):]
	}

	message = strings.Join(strings.Fields(frame.Split(trace, 2)[0]), " ")
	if m := throwable.FindStringSubmatch(message); m != nil {
		exception = m[1]
		message = message[len(m[0]):]
	}

	return exception, maskLiterals(logs.Excerpt(message, maxMessage))
}

// maskLiterals hides what a message quotes: parsers and databases quote the value that they refused.
func maskLiterals(message string) string {
	return literal.ReplaceAllStringFunc(message, func(quoted string) string {
		before := literal.FindStringSubmatch(quoted)[1]
		if identifierKind.MatchString(before) {
			return quoted
		}

		mark := quoted[len(before) : len(before)+1]
		return before + mark + "***" + mark
	})
}

// failedInConverter knows the exception in which RetryWithToleranceOperator wraps such failures.
// It throws the same one from executeFailed, for a record that a sink could not write.
func failedInConverter(trace string) bool {
	return strings.Contains(trace, "Tolerance exceeded in error handler") && !strings.Contains(trace, ".executeFailed(")
}
