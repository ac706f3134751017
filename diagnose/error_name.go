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

// IsAboutFetchSessions reports whether a broker's fetch session cache answers with this error.
func (n ErrorName) IsAboutFetchSessions() bool {
	return n == FetchSessionIDNotFound || n == InvalidFetchSessionEpoch
}

// ParseErrorName reads the name of an error that a question can be about, in upper or lower case.
func ParseErrorName(typed string) (ErrorName, error) {
	name := ErrorName(strings.ToUpper(strings.TrimSpace(typed)))
	if name.IsAboutFetchSessions() || name == UnknownMemberID {
		return name, nil
	}

	return "", fmt.Errorf("wants %s, %s or %s; for any other error, leave it out",
		FetchSessionIDNotFound, InvalidFetchSessionEpoch, UnknownMemberID)
}
