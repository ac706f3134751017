package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

// Small questions about one finding.

// urgencyOf returns a finding's urgency, or that of its class if it was stored without one.
func urgencyOf(finding diagnose.Finding) diagnose.Urgency {
	entry, _ := diagnose.Lookup(finding.Class)
	return cmp.Or(finding.Urgency, entry.Urgency, diagnose.UrgencyUnknown)
}

// isRestart reports whether a finding shows only what any restart of a broker brings: a burst of errors, or an absence
// that the rules rate as harmless.
func isRestart(finding diagnose.Finding) bool {
	isHarmlessAbsence := finding.Class.Is(diagnose.BrokerAway) && finding.Urgency == diagnose.CanWait
	return finding.Class == diagnose.RestartBurst || isHarmlessAbsence
}

// isBrieflyAway reports whether a broker is still away or catching up, in what may be a restart.
func isBrieflyAway(finding diagnose.Finding) bool {
	return isRestart(finding) && finding.Class.Is(diagnose.BrokerAway) && finding.Confidence == diagnose.Provisional
}

// needsAction reports whether somebody has to act on a finding, now or later.
func needsAction(finding diagnose.Finding) bool {
	return urgencyOf(finding).Exceeds(diagnose.UrgencyUnknown) && !isRestart(finding)
}

// namesCause leaves out a rolling deploy, because a diagnosis leads with a deploy only if it has found nothing wrong.
func namesCause(finding diagnose.Finding) bool {
	return finding.Class.Decides() && finding.Class != diagnose.RollingDeploy
}

// mayBe reports whether a finding has a class, or leaves it open as an alternative.
func mayBe(finding diagnose.Finding, class diagnose.Class) bool {
	hasClass := func(alternative diagnose.Alternative) bool { return alternative.Class == class }
	return finding.Class == class || slices.ContainsFunc(finding.Alternatives, hasClass)
}

func areBoth(a, b diagnose.Class, nature diagnose.Nature) bool { return a.Is(nature) && b.Is(nature) }

// isHang reports whether a class is about a consumer whose process is alive but stuck, in a batch or in a rebalance.
func isHang(class diagnose.Class) bool {
	missesRebalance := class.Trigger() == diagnose.JoinSyncRace || class == diagnose.RebalanceTimeout
	return class.Is(diagnose.Hangs) || class.Trigger() == diagnose.PollInterval || missesRebalance
}

// isAboutFetchSessions reports whether a finding is about a broker's fetch session cache, or its restart burst.
func isAboutFetchSessions(finding diagnose.Finding) bool {
	explainsErrors := finding.Class.Decides() && finding.Class.CanExplain(alertrule.FetchSessions)
	return explainsErrors && finding.Family != diagnose.FamilyBasics && subjectOf(finding).Kind == SubjectBroker
}

func countLosses(finding diagnose.Finding) float64 {
	lost, _ := finding.Fact("lost_members")
	return lost.Number
}

// tellSameLoss is also true for two findings that tell no loss.
func tellSameLoss(a, b diagnose.Finding) bool {
	return a.Dropout().At.Sub(b.Dropout().At).Abs() < sameEviction
}

func isConfirmed(finding diagnose.Finding) bool { return finding.Confidence == diagnose.Confirmed }

func saysYes(finding diagnose.Finding, fact string) bool {
	value, _ := finding.Fact(fact)
	return value.Text == "yes"
}

// withFirst returns a copy of a diagnosis that leads with finding i. A chart is drawn for the leading finding, so it
// is dropped if finding i has another subject.
func withFirst(diagnosis diagnose.Diagnosis, i int) diagnose.Diagnosis {
	if i <= 0 {
		return diagnosis
	}

	findings := diagnosis.Findings
	if findings[i].Subject != findings[0].Subject {
		diagnosis.Chart = nil
	}

	diagnosis.Findings = slices.Concat(findings[i:i+1], findings[:i], findings[i+1:])
	diagnosis.Findings[0].Unrelated = false
	return diagnosis
}

// Cause identifies what a finding blames. Another Cause needs other steps.
type Cause struct {
	Class   diagnose.Class `json:"class"`
	Subject string         `json:"subject,omitempty"`
	Shift   Shift          `json:"shift,omitzero"`
}

// Shift says why a group's lag began to grow. It is zero if that isn't known.
type Shift struct {
	WritesRose bool `json:"writes_rose,omitempty"`
	ReadsFell  bool `json:"reads_fell,omitempty"`
}

func causeOf(finding diagnose.Finding) Cause {
	shift := Shift{WritesRose: saysYes(finding, "writes_rose"), ReadsFell: saysYes(finding, "reads_fell")}
	return Cause{Class: finding.Class, Subject: finding.Subject, Shift: shift}
}

// includes reports whether another cause says nothing that this one doesn't, whatever their subjects.
func (c Cause) includes(other Cause) bool {
	return c.Class == other.Class && (c.Shift == other.Shift || other.Shift == Shift{})
}

// Verdict is what is kept of a finding after the card has moved on.
type Verdict struct {
	Class      diagnose.Class      `json:"class"`
	Confidence diagnose.Confidence `json:"confidence"`
	Headline   string              `json:"headline"`
	Subject    string              `json:"subject,omitempty"`
	Shift      Shift               `json:"shift,omitzero"`
	// Left is when the brokers went offline, for an outage of brokers.
	Left time.Time `json:"left,omitzero"`
	// Observed is the strongest observation, in words.
	Observed string    `json:"observed,omitempty"`
	At       time.Time `json:"at"`
}

func verdictOf(finding diagnose.Finding, now time.Time) Verdict {
	verdict := Verdict{
		Class:      finding.Class,
		Confidence: finding.Confidence,
		Headline:   finding.Headline,
		Subject:    finding.Subject,
		Shift:      causeOf(finding).Shift,
		At:         now,
	}

	if finding.Class.Is(diagnose.CutsOffClients) {
		verdict.Left = changelog.ReadTime(finding, "since")
	}
	if len(finding.Citations) > 0 {
		verdict.Observed = finding.Citations[0].Value
	}
	return verdict
}

func (v Verdict) cause() Cause { return Cause{Class: v.Class, Subject: v.Subject, Shift: v.Shift} }

// isOutageOfBrokers reports whether a finding shows that brokers cut clients off, and not just the bot.
func isOutageOfBrokers(finding diagnose.Finding) bool {
	cutsOff := finding.Class.Is(diagnose.CutsOffClients) && finding.Class != diagnose.KafkaUnreachable
	return cutsOff && finding.Urgency.Exceeds(diagnose.CanWait)
}
