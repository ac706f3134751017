package wording

// Stage is how far a card's trouble has come, by what checks have measured. Package card decides it. A [Phase] tells
// of the incident's alerts instead, which may fire before any trouble is measured, and for some time after its end.
type Stage int

// The stages in which the card has measured no trouble itself.
const (
	// StageReported: an alert fires or somebody has asked, and the diagnosis is all that is known.
	StageReported Stage = iota
	// StageCleared: checks no longer see what the alert was about.
	StageCleared
	// StagePastLoss: an answer tells of a lost consumer from which the group has recovered.
	StagePastLoss
)

// The stages of measured trouble.
const (
	// StageUnhealthy: the latest check found trouble, or no proof of health.
	StageUnhealthy Stage = iota + StagePastLoss + 1
	// StageUnseen: the latest check could measure nothing.
	StageUnseen
	// StageHeldUp: an outage of brokers, which has its own thread, hides how the group is doing.
	StageHeldUp
	// StageReconnecting: that outage is over, and the group has time to reconnect.
	StageReconnecting
	// StageUnconfirmed: the group was last measured healthy, and it is too early to tell whether it still is.
	StageUnconfirmed
	// StageStillHangs: the group is healthy, but for a consumer that was evicted at its poll limit and stays away.
	StageStillHangs
	// StageWell: the latest check found the subject healthy, which is no recovery yet.
	StageWell
	// StageBetweenFlaps: the subject has recovered, and the card stays open because the trouble keeps coming back.
	StageBetweenFlaps
	// StageOver: the subject has recovered.
	StageOver
)

// isMeasured reports whether checks have measured trouble, even if that is over.
func (s Stage) isMeasured() bool { return s >= StageUnhealthy }

// isInTrouble reports whether trouble was measured, and isn't known to be over.
func (s Stage) isInTrouble() bool { return s.isMeasured() && s != StageOver }

// isHidden reports whether the latest check says nothing of the subject.
func (s Stage) isHidden() bool { return s == StageUnseen || s == StageHeldUp || s == StageReconnecting }

// isWell reports whether the subject is healthy under a card that is still open.
func (s Stage) isWell() bool { return s == StageWell || s == StageBetweenFlaps }

// hasRecovered reports whether trouble was measured to be over.
func (s Stage) hasRecovered() bool { return s == StageOver || s == StagePastLoss }

// Retirement is why a subject needs nobody, although nothing was fixed. It is empty for any other subject.
type Retirement string

// The kinds of retirement.
const (
	// RetiredUnused: the group is abandoned or deleted.
	RetiredUnused Retirement = "unused"
	// RetiredBetweenRuns: the group's pauses are allowed.
	RetiredBetweenRuns Retirement = "between runs"
	// RetiredNewLevel: a topic's writes have stayed low for hours.
	RetiredNewLevel Retirement = "new level"
)
