package playbooks

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/clientlib"
)

// anyLibrary is the profile whose advice is safe for every library.
var anyLibrary = clientlib.Lookup("")

// heartbeatPlaces are the values of the fact heartbeats.
var heartbeatPlaces = map[clientlib.Heartbeats]string{
	clientlib.HeartbeatsOwnThread:       "own-thread",
	clientlib.HeartbeatsEventLoop:       "event-loop",
	clientlib.HeartbeatsBetweenMessages: "between-messages",
}

// addLibrary puts in the facts that follow from the library.
func (v values) addLibrary() {
	profile := clientlib.Lookup(libraryOf(v))

	v["rebalance_setting"] = literal(profile.Words.RebalanceTimeout)
	v["auto_commit_off"] = literal(profile.Words.AutoCommitOff)
	v["stack_dump"] = literal(profile.Words.StackDump)

	pollLine := profile.Log.PollTimeout
	if !profile.MayHavePollTimer() { // a user's playbook may name the line whatever the library
		pollLine = anyLibrary.Log.PollTimeout
	}

	v["poll_timeout_line"] = literal(pollLine.Words)
	v["poll_log_needs"] = literal(describeLineNeeds(pollLine))
	v["poll_timeout_fix"] = literal(describePollFix(profile, diagnose.Batches(v["batches"].Text)))

	sessionLine := profile.SessionLine(clientlib.Membership{KIP848: v.kip848()})
	v["session_timeout_line"] = literal(sessionLine.Words)
	v["session_log_needs"] = literal(describeLineNeeds(sessionLine))

	if place, isKnown := heartbeatPlaces[profile.Heartbeats]; isKnown {
		v["heartbeats"] = literal(place)
	}

	if records := cmp.Or(v.readerKind().BatchRecords, profile.Defaults.BatchRecords); records > 0 {
		v["batch_default"] = number(diagnose.UnitCount, float64(records))
	}
}

// describeLineNeeds returns what follows the words of a log line in a step's title. It may be empty.
func describeLineNeeds(line clientlib.Line) string {
	var remarks []string
	if line.Otherwise != "" {
		remarks = append(remarks, line.Otherwise)
	}

	if line.Needs != "" {
		remarks = append(remarks, "needs "+line.Needs)
	}

	if len(remarks) == 0 {
		return ""
	}

	return " (" + strings.Join(remarks, "; ") + ")"
}

// describePollFix says in a few words what shortens the time between two polls.
func describePollFix(profile clientlib.Profile, batches diagnose.Batches) string {
	switch {
	case batches == diagnose.BatchesSmall:
		return "give the blocking call a timeout"
	case profile.IsKnown() && hasBatchSetting(profile):
		return "lower " + profile.Words.Name(clientlib.BatchRecords)
	default:
		return "do less between polls"
	}
}

func hasBatchSetting(profile clientlib.Profile) bool {
	_, isRenamed := profile.Words.Terms[clientlib.BatchRecords]

	return isRenamed || profile.Defaults.BatchRecords > 0
}

// listProfiles returns the profiles of the libraries for which a condition holds, the commonest first.
func listProfiles(holds func(clientlib.Profile) bool) []clientlib.Profile {
	var profiles []clientlib.Profile
	for _, library := range diagnose.Libraries() {
		profiles = append(profiles, clientlib.Lookup(library))
	}

	return slices.DeleteFunc(profiles, func(p clientlib.Profile) bool { return !holds(p) })
}
