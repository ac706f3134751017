package logs_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	ownID        = "memberId='consumer-pay-1-0000000{i}-6773-4638-8ea0-cc5b1b1d9ade'"
	notAware     = " failed: The coordinator is not aware of this member. Need to re-join the group. Sent generation was "
	syncRejected = "INFO " + payClient + "SyncGroup" + notAware + "Generation{generationId=5, " + ownID + "}"
	newIDExpired = "INFO " + payClient + "JoinGroup" + notAware + "Generation{generationId=-1, " + ownID + "}"
	beatRejected = "INFO " + payClient + "Attempt to heartbeat with Generation{generationId=5, " + ownID + "} failed due to UNKNOWN_MEMBER_ID"
	commitFailed = "ERROR " + payClient + "Offset commit cannot be completed since the consumer is not part of an active group"
)

func TestAnEarlierEvictionNamesNoCauseForALaterOne(t *testing.T) {
	expiries := inOrder(series(sessionExpired, 0, 4, 2*time.Minute), series(beatRejected, time.Second, 4, 2*time.Minute))

	for _, age := range []time.Duration{24 * time.Hour, time.Hour, 8 * time.Minute} {
		got := diagnoseEvents(t, writtenAt(-age, pollExpired), expiries).Primary()
		if got.Class != diagnose.SessionTimeout || !strings.Contains(got.Headline, "a consumer 4 times") {
			t.Errorf("a poll timeout %s before: %s", age, got.Headline)
		}
	}

	for name, test := range map[string]struct {
		log  []event
		want diagnose.Class
	}{
		"the reverse":          {inOrder(expiries, writtenAt(time.Hour, pollExpired)), diagnose.PollInterval},
		"a race after it":      {inOrder(writtenAt(0, pollExpired), writtenAt(time.Hour, syncRejected)), diagnose.JoinSyncRace},
		"the end of a hang":    {inOrder(writtenAt(0, pollExpired), writtenAt(time.Hour, commitFailed)), diagnose.PollInterval},
		"a rejection next day": {inOrder(writtenAt(0, pollExpired), writtenAt(24*time.Hour, beatRejected)), diagnose.Undecided},
		"a rejection after a join": {
			inOrder(writtenAt(0, pollExpired), writtenAt(time.Minute, hasJoined), writtenAt(time.Hour, commitFailed)),
			diagnose.Undecided,
		},
	} {
		if got := diagnoseEvents(t, test.log).Primary(); got.Class != test.want {
			t.Errorf("%s: %s, want %s", name, got.Class, test.want)
		}
	}
}

func TestAJoinThatNeverFinishes(t *testing.T) {
	python := inOrder(
		series("INFO kafka.coordinator (Re-)joining group pay", 0, 3, time.Minute),
		series("INFO kafka.coordinator Failed to join group pay: [Error 25] UnknownMemberIdError", 50*time.Second, 3, time.Minute),
	)
	successes := series("INFO kafka.coordinator Successfully joined group pay with generation {i}", time.Second, 3, time.Minute)

	for name, test := range map[string]struct {
		log    []event
		isRace bool
	}{
		"Java":                     {series(newIDExpired, 0, 3, time.Minute), true},
		"kafka-python":             {python, true},
		"the id of a real member":  {series(strings.Replace(newIDExpired, "=-1", "=7", 1), 0, 3, time.Minute), false},
		"joins succeed in between": {inOrder(python, successes), false},
	} {
		if got := diagnoseEvents(t, test.log).Primary(); (got.Class == diagnose.JoinSyncRace) != test.isRace {
			t.Errorf("%s: %s", name, got.Headline)
		}
	}
}

func TestARequestBehindAJoinWaitsForTheGroup(t *testing.T) {
	for ahead, want := range map[string]diagnose.Class{"JoinGroup": diagnose.RebalanceTimeout, "SyncGroup": diagnose.SickLeader} {
		for _, request := range []string{"OffsetCommit", "Heartbeat", "LeaveGroup"} {
			const prefix = "REQTMOUT [thrd:GroupCoordinator]: GroupCoordinator/2: Timed out "

			diagnosis := diagnoseEvents(t, writtenAt(0,
				prefix+request+"Request in flight (after 60415ms, timeout #0): possibly held back by blocking "+ahead+"Request",
				prefix+"1 in-flight, 0 retry-queued, 0 out-queue, 0 partially-sent requests",
			))

			got := diagnosis.Primary()
			namesGroup := slices.ContainsFunc(got.Alternatives, func(other diagnose.Alternative) bool { return other.Class == want })
			if !namesGroup || !strings.Contains(got.Headline, "behind its "+ahead) || hasClass(diagnosis, diagnose.BrokerUnresponsive) {
				t.Errorf("%s behind %s: %s", request, ahead, got.Headline)
			}
		}
	}
}

func TestAWholeLogOfARace(t *testing.T) {
	rejections := series(syncRejected, time.Minute, 3, time.Minute)

	whole := diagnoseEvents(t, startAt(0), rejections)
	if headline := whole.Primary().Headline; !strings.Contains(headline, "a consumer 3 times") || formatFact(whole, "poll_timeout_open") != "" {
		t.Errorf("%s, or the poll timeout is open", headline)
	}

	if members := whole.Primary().Scope.Members; len(members) != 1 {
		t.Errorf("the steps are for %d consumers", len(members))
	}

	if formatFact(diagnoseEvents(t, rejections), "poll_timeout_open") != "yes" {
		t.Error("an excerpt rules out a poll timeout")
	}

	replicas := series("INFO "+payClient+"Successfully joined group with generation Generation{generationId=5, "+ownID+"}", 0, 3, 0)
	if headline := diagnoseEvents(t, replicas, rejections).Primary().Headline; !strings.Contains(headline, "3 consumers") {
		t.Errorf("three replicas with one client id: %s", headline)
	}
}
