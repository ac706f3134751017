package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/clientlib"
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

	expected := l.profile().SessionLine(clientlib.Membership{KIP848: l.protocol() == "consumer"})
	isRejection := func(line diagnose.LogFinding) bool {
		return line.By != "broker" && (line.Kind == diagnose.LogHeartbeatUnknown || line.Kind == diagnose.LogMemberUnknown)
	}

	return !expected.OwnTimer && l.anyLogLine(isRejection)
}

// listCrashLogFacts returns facts on whether a log shows consumers failing on a record of this stuck partition, and
// that record's offset if the log names it.
func (c crashSite) listCrashLogFacts(evidence *diagnose.Evidence) []diagnose.Fact {
	if !evidence.Logs.Usable() {
		return nil
	}

	var values facts.Values

	if offset, isNamed := c.findLoggedOffset(evidence.LogText.Findings); isNamed {
		values.Text("record_logged", "yes")

		return append(values, diagnose.FactCount("logged_offset", float64(offset)))
	}

	// A line that names an offset is about another record, such as one that was skipped earlier.
	isAboutUnnamedRecord := func(line diagnose.LogFinding) bool {
		isOwn := slices.ContainsFunc(c.lost, func(l *loss) bool { return l.isOfSameClient(line) })

		return isOwn && line.Kind == diagnose.LogBadRecord && len(listNamedRecords(line)) == 0
	}

	if slices.ContainsFunc(evidence.LogText.Findings, isAboutUnnamedRecord) {
		values.Text("record_logged", "yes")
	}

	return values
}

// findLoggedOffset looks for errors in the log that name a record of this stuck partition which the group hasn't
// committed yet. It returns the lowest such offset, which is probably that of the bad record.
func (c crashSite) findLoggedOffset(lines []diagnose.LogFinding) (offset int64, isNamed bool) {
	var offsets []int64

	for _, line := range lines {
		if line.Kind != diagnose.LogBadRecord && line.Kind != diagnose.LogRecordFailed {
			continue
		}

		for _, record := range listNamedRecords(line) {
			if record.partition == c.Name() && record.offset >= c.offset() && record.offset < c.End {
				offsets = append(offsets, record.offset)
			}
		}
	}

	if len(offsets) == 0 {
		return 0, false
	}

	return slices.Min(offsets), true
}

// namedRecord is a record that a log line names by partition and offset. The partition is written like "orders-3".
type namedRecord struct {
	partition string
	offset    int64
}

func listNamedRecords(line diagnose.LogFinding) []namedRecord {
	var records []namedRecord
	for _, record := range line.Records {
		records = append(records, namedRecord{partition: record.Partition, offset: record.Offset})
	}

	return records
}
