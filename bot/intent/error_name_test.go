package intent

import (
	"strings"
	"testing"
	"time"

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
		{"billing logs UNKNOWN_MEMBER_ID and FETCH_SESSION_ID_NOT_FOUND", diagnose.FetchSessionIDNotFound, "group billing"},
		{"is billing thrashing?", diagnose.FetchSessionIDNotFound, "group billing"},
		{"billing has fetch session errors", diagnose.FetchSessionIDNotFound, "group billing"},
		{"billing says fetch session not found", diagnose.FetchSessionIDNotFound, "group billing"},
		{"billing sustained thrashing or restart burst?", diagnose.FetchSessionIDNotFound, "group billing"},
		{"is it a restart burst or thrashing?", diagnose.FetchSessionIDNotFound, cluster},
		{"is broker 2 thrashing?", diagnose.FetchSessionIDNotFound, "broker 2"},
		{"billing hit its session timeout", "", "group billing"},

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

func TestAQuestionAboutTheCachesIsNotDoubted(t *testing.T) {
	for _, typed := range []string{"is it a restart burst or thrashing?", "restart burst or sustained thrashing?", "is the session cache full?"} {
		if in := Read(typed, sites["one cluster"]); in.Doubted || in.Unknown != "" || !in.ImpliesError {
			t.Errorf("%q is read as %+v", typed, in)
		}
	}
}

func TestWhatTheAnswerLeavesOutIsSaid(t *testing.T) {
	const oldLine = "[2020-01-01 03:06:30,123] INFO [Consumer clientId=c1, groupId=billing] Node 2 was unable to process " +
		"the fetch request with (sessionId=7, epoch=3): FETCH_SESSION_ID_NOT_FOUND."

	known := sites["one cluster"]
	known.Now = time.Date(2020, 1, 1, 5, 20, 0, 0, time.UTC)

	for typed, want := range map[string]string{
		"billing FETCH_SESSION_ID_NOT_FOUND and UNKNOWN_MEMBER_ID": "Ask about UNKNOWN_MEMBER_ID on its own.",
		oldLine: "The lines name broker 2; ask about it if I answer for another. If their stamps are in UTC, they are older",
	} {
		if got := Read(typed, known).Understood(); !strings.Contains(got, want) {
			t.Errorf("%q: %s", typed, got)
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
