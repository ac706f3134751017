package incident

// Decision is what became of an alert. The set is closed.
type Decision string

// The decisions.
const (
	Opened    Decision = "opened"
	JoinedIt  Decision = "joined"
	Repeated  Decision = "repeated"
	Duplicate Decision = "duplicate"
	Ended     Decision = "resolved"
	Refired   Decision = "refired"
	Ignored   Decision = "ignored"
	Dropped   Decision = "dropped"
)

// Reason is why an alert got its [Decision]. The set is closed.
type Reason string

// The reasons.
const (
	WhyNew           Reason = "new_subject"
	WhySubject       Reason = "same_subject"
	WhyExplained     Reason = "explained"
	WhyKnown         Reason = "known_fingerprint"
	WhyResent        Reason = "sent_again"
	WhyLater         Reason = "after_its_end"
	WhyNeverFired    Reason = "never_fired"
	WhyStaleFiring   Reason = "starts_before_its_end"
	WhyStaleResolved Reason = "ends_before_its_start"
	WhyOverLimit     Reason = "over_limit"
	WhyNoThread      Reason = "too_many_threads"
	WhyEarlier       Reason = "before_the_start"
	WhyUnknown       Reason = "unknown_cluster"
	WhyConfigured    Reason = "configured"
	WhyTest          Reason = "test"
	WhyClosed        Reason = "closed"
	// WhyOwnPage: the bot has posted this alert itself.
	WhyOwnPage Reason = "own_incident"
)
