package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// These facts tell a playbook what the consumers' logs have already shown, so that no step asks people to search for
// those lines.

// listLogFacts returns the facts that say what the lost members' logs show, such as a poll timeout or a restart.
// [lossLogSpecs] declares them. One member's log counts for all members that were lost in the same way. Otherwise the
// playbook would ask for a log again after each eviction.
func (lost lossScope) listLogFacts() []diagnose.Fact {
	var values facts.Values

	if slices.ContainsFunc(lost, (*loss).hasPollTimeoutLine) {
		values.Text("poll_timeout_logged", "yes")
	} else if slices.ContainsFunc(lost, (*loss).logLacksPollTimeout) {
		values.Text("poll_timeout_not_logged", "yes")
	}

	if slices.ContainsFunc(lost, (*loss).hasSessionTimeoutLine) {
		values.Text("session_timeout_logged", "yes")
	}

	values.Text("process_in_log", lost.describeProcessInLog())

	newestFirst := slices.Clone(lost)
	slices.SortStableFunc(newestFirst, func(a, b *loss) int { return compareLossesByDroppedBy(b, a) })

	return slices.Concat(values, newestFirst.listProcessFacts(), newestFirst.listLoggedSettings(), newestFirst.listLateWorkFacts())
}

// listProcessFacts tells the playbook whether a lost member's process ended, restarted or lived on, going by the first
// of the members whose log shows that. For a process that lived on, it adds the length of a gap in the log just before
// the eviction, which points to a freeze.
func (lost lossScope) listProcessFacts() facts.Values {
	var values facts.Values

	for _, l := range lost {
		fate := l.readProcessLog()

		// A hung process lives too, and the lines that show its life may be older than the hang.
		if fate == fateUnknown || (fate == fateLived && l.logEndsInLatePoll()) {
			continue
		}

		values.Text("process_log", string(fate))
		if silence := l.measureLogSilence(); fate == fateLived && silence > 0 {
			values.Seconds("log_gap_seconds", silence)
		}

		break
	}

	return values
}

// listLoggedSettings returns facts for the settings in the first member's log that has any. It returns none if a more
// recently lost member had other timeouts, since the logged settings are then outdated.
func (lost lossScope) listLoggedSettings() facts.Values {
	i := slices.IndexFunc(lost, func(l *loss) bool { return l.findLoggedSettings() != diagnose.LogSettings{} })
	if i < 0 {
		return nil
	}

	settings := lost[i].findLoggedSettings()
	if i > 0 && lost[0].contradictsSettings(settings) {
		return nil
	}

	var values facts.Values
	if settings.MaxPollRecords > 0 {
		values.Count("logged_batch_records", int(settings.MaxPollRecords))
	}
	if settings.MaxPollIntervalMS > 0 {
		values.Seconds("logged_poll_limit_seconds", time.Duration(settings.MaxPollIntervalMS)*time.Millisecond)
	}
	if settings.SessionTimeoutMS > 0 {
		values.Seconds("logged_session_seconds", time.Duration(settings.SessionTimeoutMS)*time.Millisecond)
	}

	return values
}

func (lost lossScope) describeProcessInLog() string {
	for _, l := range lost {
		switch l.logShowsProcessRan() {
		case diagnose.Yes:
			return "ran"
		case diagnose.No:
			return "froze"
		default:
		}
	}

	return ""
}

// hasPollTimeoutLine reports whether the member has logged a poll timeout, even if that wasn't why it was lost.
// aiokafka has no such line, so its line about leaving the group counts instead.
func (l *loss) hasPollTimeoutLine() bool {
	if l.profile().Library == diagnose.LibraryAiokafka && l.hasLogLine(diagnose.LogLeaveSent) {
		return true
	}

	return l.hasLogLine(diagnose.LogPollTimeout, diagnose.LogPollOvershoot)
}

// hasSessionTimeoutLine reports whether the member's log shows that its session expired. Some clients keep no session
// timer, and so never log a timeout. For those, a line counts in which the coordinator rejects the member's id as
// unknown.
func (l *loss) hasSessionTimeoutLine() bool {
	if l.hasLogLine(diagnose.LogSessionTimedOut) {
		return true
	}

	expected := l.profile().SessionLine(clients.Membership{KIP848: l.protocol() == "consumer"})
	isRejection := func(line diagnose.LogFinding) bool {
		return line.By != "broker" && (line.Kind == diagnose.LogHeartbeatUnknown || line.Kind == diagnose.LogMemberUnknown)
	}

	return !expected.OwnTimer && l.anyLogLine(isRejection)
}

// listCrashLogFacts returns facts on whether a log shows consumers failing on a record of this stuck partition, that
// record's offset if the log names it, and whether it may be skipped.
func (c crashSite) listCrashLogFacts() []diagnose.Fact {
	values := facts.Values(c.findFailingRecord().ListFacts())

	if c.isLoggedAsFailing() {
		values.Text("record_logged", "yes")
	}

	return values
}

func (c crashSite) findFailingRecord() facts.FailingRecord {
	past := c.lastCrash().history
	record, _ := past.facts.FindFailingRecord(past.group.ID, c.PartitionProgress)

	return record
}

// isLoggedAsFailing reports whether a log shows that consumers fail on a record of this stuck partition.
func (c crashSite) isLoggedAsFailing() bool {
	record := c.findFailingRecord()
	if record.Malformed > 0 || record.Kind == diagnose.LogBadRecord || record.Kind == diagnose.LogRecordFailed {
		return true
	}

	// A line that names an offset is about another record, such as one that was skipped earlier.
	isAboutUnnamedRecord := func(line diagnose.LogFinding) bool {
		isOwn := slices.ContainsFunc(c.lost, func(l *loss) bool { return l.isOfSameClient(line) })

		return isOwn && line.Kind == diagnose.LogBadRecord && len(line.Records) == 0
	}

	evidence := c.lastCrash().history.facts.Evidence

	return evidence.Logs.Usable() && slices.ContainsFunc(evidence.LogText.Findings, isAboutUnnamedRecord)
}
