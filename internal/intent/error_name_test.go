package intent

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestTheErrorThatIsAskedAbout(t *testing.T) {
	const (
		consumer    = "INFO [Consumer clientId=c1, groupId=billing] "
		lostSession = "Node 2 was unable to process the fetch request with (sessionId=7, epoch=3): FETCH_SESSION_ID_NOT_FOUND."
		wrongEpoch  = "Node 2 was unable to process the fetch request with (sessionId=7, epoch=3): INVALID_FETCH_SESSION_EPOCH."
		commit      = "Offset commit failed on partition orders-0 at offset 5: The coordinator is not aware of this member."
		cluster     = "cluster kafka-prod"
	)

	for _, c := range []struct {
		typed   string
		name    diagnose.ErrorName
		subject string
	}{
		{"group billing logs FETCH_SESSION_ID_NOT_FOUND", diagnose.FetchSessionIDNotFound, "group billing"},
		{"billing fetch_session_id_not_found", diagnose.FetchSessionIDNotFound, "group billing"},
		{"FetchSessionIdNotFoundException", diagnose.FetchSessionIDNotFound, cluster},
		{"error 71 on b2", diagnose.InvalidFetchSessionEpoch, "broker 2"},
		{"topic payments invalid fetch session epoch", diagnose.InvalidFetchSessionEpoch, "topic payments"},
		{"max poll interval ms and UNKNOWN_MEMBER_ID in billing", diagnose.UnknownMemberID, "group billing"},
		{"billing NOT_COORDINATOR", "", "group billing"},

		{consumer + lostSession, diagnose.FetchSessionIDNotFound, "group billing"},
		{consumer + wrongEpoch, diagnose.InvalidFetchSessionEpoch, "group billing"},
		{consumer + commit, diagnose.UnknownMemberID, "group billing"},
		{"INFO " + lostSession, diagnose.FetchSessionIDNotFound, "broker 2"},
		{"INFO [kgo] received SessionIDNotFound from our in use session", diagnose.FetchSessionIDNotFound, cluster},
		{"ERROR kafka server: The provided member is not known in the current generation", diagnose.UnknownMemberID, cluster},
		{
			"org.apache.kafka.common.errors.UnknownMemberIdException: The coordinator is not aware of this member.\n\tat a.B.c(B.java:1)",
			diagnose.UnknownMemberID, cluster,
		},

		{"INFO [GroupCoordinator 1]: Dynamic member with unknown member id joins group billing in Empty state.", "", "group billing"},
		{consumer + "Broker: Specified group generation id is not valid", "", "group billing"},
		{consumer + lostSession + "\n" + consumer + "consumer poll timeout has expired.", "", "group billing"},
	} {
		in := Read(c.typed, sites["one cluster"])

		if in.ErrorName != c.name || in.AsksMeaning || len(in.Fits) != 1 || Label(in.Fits[0]) != c.subject {
			t.Errorf("%q is read as %+v, want %q in %s", c.typed, in, c.name, c.subject)
		}
	}
}

func TestAskingWhatAnErrorMeans(t *testing.T) {
	for typed, want := range map[string]bool{
		"what does UNKNOWN_MEMBER_ID mean?":   true,
		"what is FETCH_SESSION_ID_NOT_FOUND":  true,
		"what's error 71?":                    true,
		"what is causing UNKNOWN_MEMBER_ID?":  false,
		"why FETCH_SESSION_ID_NOT_FOUND here": false,
	} {
		if in := Read(typed, sites["one cluster"]); in.AsksMeaning != want || in.ErrorName == "" {
			t.Errorf("%q is read as %+v", typed, in)
		}
	}
}
