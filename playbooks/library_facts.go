package playbooks

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// anyLibrary is the profile whose advice is safe for every library.
var anyLibrary = clients.ProfileOf("")

// heartbeatPlaces are the values of the fact heartbeats.
var heartbeatPlaces = map[clients.Heartbeats]string{
	clients.HeartbeatsOwnThread:       "own-thread",
	clients.HeartbeatsEventLoop:       "event-loop",
	clients.HeartbeatsBetweenMessages: "between-messages",
}

// addLibrary puts in the facts that follow from the library.
func (v values) addLibrary() {
	profile := clients.ProfileOf(libraryOf(v))

	v["rebalance_setting"] = literal(profile.Words.RebalanceTimeout)
	v["auto_commit_off"] = literal(profile.Words.AutoCommitOff)
	v["stack_dump"] = literal(profile.Words.StackDump)

	// A user's playbook may name the line for a library that has none.
	pollLine := anyLibrary.Log.PollTimeout
	if timed := v.listPossibleProfiles(clients.Profile.MayHavePollTimer); len(timed) == 1 {
		pollLine = timed[0].Log.PollTimeout
	}

	v["poll_timeout_line"] = literal(pollLine.Words)
	v["poll_log_needs"] = literal(describeLineNeeds(pollLine))
	v["poll_timeout_fix"] = literal(describePollFix(profile, diagnose.Batches(v["batches"].Text)))

	sessionLine := profile.SessionLine(clients.Membership{KIP848: v.kip848()})
	v["session_timeout_line"] = literal(sessionLine.Words)
	v["session_log_needs"] = literal(describeLineNeeds(sessionLine))

	heartbeats := profile.Heartbeats
	if !v.mayBeLibrary(clients.Profile.HandlerCanBlockHeartbeats) {
		heartbeats = clients.HeartbeatsOwnThread
	}

	if place, isKnown := heartbeatPlaces[heartbeats]; isKnown {
		v["heartbeats"] = literal(place)
	}

	if records := cmp.Or(v.readerKind().BatchRecords, profile.Defaults.BatchRecords); records > 0 {
		v["batch_default"] = number(diagnose.UnitCount, float64(records))
	}
}

// describeLineNeeds returns what follows the words of a log line in a step's title. It may be empty.
func describeLineNeeds(line clients.Line) string {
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
func describePollFix(profile clients.Profile, batches diagnose.Batches) string {
	switch {
	case batches == diagnose.BatchesSmall:
		return "give the blocking call a timeout"
	case profile.IsKnown() && hasBatchSetting(profile):
		return "lower " + profile.Words.Name(clients.BatchRecords)
	default:
		return "do less between polls"
	}
}

func isJava(profile clients.Profile) bool { return profile.Library == diagnose.LibraryJava }

func hasBatchSetting(profile clients.Profile) bool {
	_, isRenamed := profile.Words.Terms[clients.BatchRecords]

	return isRenamed || profile.Defaults.BatchRecords > 0
}

// listPossibleProfiles returns the libraries that the client may be, and for which a condition holds, the commonest first.
func (v values) listPossibleProfiles(holds func(clients.Profile) bool) []clients.Profile {
	possible := strings.Fields(cmp.Or(string(libraryOf(v)), v["possible_libraries"].Text))

	var profiles []clients.Profile
	for _, library := range diagnose.Libraries() {
		profile := clients.ProfileOf(library)
		mayBeIt := len(possible) == 0 || slices.Contains(possible, string(library))

		if mayBeIt && holds(profile) {
			profiles = append(profiles, profile)
		}
	}

	return profiles
}

// mayBeLibrary reports whether the client may be of a library for which a condition holds.
func (v values) mayBeLibrary(holds func(clients.Profile) bool) bool {
	return len(v.listPossibleProfiles(holds)) > 0
}

// listOtherNames lists a setting's other names for a client whose library is unknown, and whose diff has Java's.
func (v values) listOtherNames(nameIn func(clients.Words) string) string {
	if libraryOf(v) != "" {
		return ""
	}

	inJava := nameIn(clients.ProfileOf(diagnose.LibraryJava).Words)

	var names []string
	for _, profile := range v.listPossibleProfiles(clients.Profile.IsKnown) {
		if name := nameIn(profile.Words); name != inJava && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	return strings.Join(names, ", ")
}
