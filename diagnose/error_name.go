package diagnose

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
