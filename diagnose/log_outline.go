package diagnose

// The kinds of [LogText.Outline].
const (
	LogConsumerStarted  LogKind = "consumer-started"
	LogConsumerSettings LogKind = "consumer-settings"
	// LogConsumerEnded is an error or exit that ended a consumer. Fatal says that its whole process died.
	LogConsumerEnded LogKind = "consumer-ended"
	// LogOwnMemberID is a member id that a consumer logged for itself, for example when the consumer joined its group.
	LogOwnMemberID LogKind = "own-member-id"
	// LogSilence is a time without any line, in a log that was written steadily until then.
	LogSilence LogKind = "log-silence"
	// LogUnfiltered is the span of a client's log that shows no sign of having been filtered.
	LogUnfiltered LogKind = "log-unfiltered"
)

// IsOutline reports whether a kind belongs in [LogText.Outline].
func (k LogKind) IsOutline() bool {
	switch k {
	case LogConsumerStarted, LogConsumerSettings, LogConsumerEnded, LogOwnMemberID, LogSilence, LogUnfiltered:
		return true
	default:
		return false
	}
}

// LogSettings are the settings that a consumer has logged. Those that it hasn't are 0.
type LogSettings struct {
	MaxPollRecords    int64 `json:"max_poll_records,omitempty"`
	MaxPollIntervalMS int64 `json:"max_poll_interval_ms,omitempty"`
	SessionTimeoutMS  int64 `json:"session_timeout_ms,omitempty"`
	// Protocol is group.protocol: "classic", "consumer" or "streams".
	Protocol string `json:"protocol,omitempty"`
}
