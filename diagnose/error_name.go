package diagnose

import (
	"fmt"
	"strings"
)

// ErrorName is a Kafka error as the protocol spells it. A question that names one is about that error: it
// decides what is read, and which finding answers.
type ErrorName string

// The errors that a question can be about.
const (
	FetchSessionIDNotFound   ErrorName = "FETCH_SESSION_ID_NOT_FOUND"
	InvalidFetchSessionEpoch ErrorName = "INVALID_FETCH_SESSION_EPOCH"
	UnknownMemberID          ErrorName = "UNKNOWN_MEMBER_ID"
)

// The other errors with which a coordinator rejects a member. Only log lines have them.
const (
	IllegalGeneration ErrorName = "ILLEGAL_GENERATION"
	FencedMemberEpoch ErrorName = "FENCED_MEMBER_EPOCH"
)

// IsAboutFetchSessions reports whether a broker's fetch session cache answers with this error.
func (n ErrorName) IsAboutFetchSessions() bool {
	return n == FetchSessionIDNotFound || n == InvalidFetchSessionEpoch
}

// errorsBySpelling has each name without underscores, as Java's exceptions have it.
var errorsBySpelling = map[string]ErrorName{
	"FETCHSESSIONIDNOTFOUND":   FetchSessionIDNotFound,
	"INVALIDFETCHSESSIONEPOCH": InvalidFetchSessionEpoch,
	"UNKNOWNMEMBERID":          UnknownMemberID,
}

// ParseErrorName reads the name of an error that a question can be about, or of its exception, in upper or lower case.
func ParseErrorName(typed string) (ErrorName, error) {
	spelling := strings.ToUpper(strings.ReplaceAll(strings.TrimSpace(typed), "_", ""))
	if name, isKnown := errorsBySpelling[strings.TrimSuffix(spelling, "EXCEPTION")]; isKnown {
		return name, nil
	}

	return "", fmt.Errorf("wants %s, %s or %s; for any other error, leave it out",
		FetchSessionIDNotFound, InvalidFetchSessionEpoch, UnknownMemberID)
}
