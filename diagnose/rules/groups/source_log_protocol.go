package groups

import (
	"cmp"
	"regexp"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// classicLines are the kinds of log lines that occur only under the classic protocol. One such line shows that the
// member doesn't use KIP-848.
var classicLines = []diagnose.LogKind{
	diagnose.LogMemberFailed, diagnose.LogSessionTimedOut, diagnose.LogHeartbeatOld, diagnose.LogSyncUnknown,
	diagnose.LogPendingSync, diagnose.LogPendingMember, diagnose.LogNotJoined,
}

// kip848MemberID matches the member id of a KIP-848 member, which is 16 bytes in base64.
var kip848MemberID = regexp.MustCompile(`^[\w+/-]{21}[AQgw](?:==)?$`)

// findLoggedProtocol tells which group protocol a lost member used, when the loss is known only from a log. It returns
// "classic", "consumer" (KIP-848), or "" if nothing shows the protocol. A classic member id or a log line of the
// classic protocol outranks the group's protocol, since a KIP-848 group can have classic members.
func (l *loss) findLoggedProtocol() string {
	hasClassicID := len(l.member.ID)-len(trimMemberID(l.member.ID)) == uuidLength
	if hasClassicID || l.hasLogLine(classicLines...) {
		return "classic"
	}

	known := cmp.Or(l.findLoggedSettings().Protocol, l.findListedGroup().Protocol)
	if l.hasLogLine(diagnose.LogMemberExpired, diagnose.LogRevokeSlow) || kip848MemberID.MatchString(l.member.ID) {
		return cmp.Or(known, "consumer")
	}

	return known
}

// findListedGroup returns what the admin API says about the group that a log is about, for a loss that only the log
// shows. It is zero if the cluster wasn't read, or has no such group.
func (l *loss) findListedGroup() diagnose.Group {
	evidence := l.history.facts.Evidence
	id := cmp.Or(l.history.group.ID, evidence.Target.Group)

	for _, group := range evidence.Groups {
		if group.ID == id && evidence.GroupsReading.Usable() {
			return group
		}
	}

	return diagnose.Group{}
}
