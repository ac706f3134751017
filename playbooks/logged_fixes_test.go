package playbooks

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

const mailExpired = "[2031-03-04 09:05:00,000] INFO [GroupCoordinator 2]: Member consumer-mail-4-7d0c2a51-93be-4c1f-8a6e-52f1b7c9e0d3 " +
	"in group mail has failed, removing it from the group (kafka.coordinator.group.GroupCoordinator)\n"

// answerLog returns what the terminal prints for a log.
func answerLog(t *testing.T, log string) string {
	t.Helper()

	d := diagnoseLogText(t, log)

	return show(wording.Answer(defaultSet(t).Fill(wording.View{Diagnosis: &d}, nil)))
}

func TestABrokersPodIsNotTheEvictedConsumer(t *testing.T) {
	for _, prefix := range []string{"[pod/main-kafka-2/kafka] ", "pod=main-kafka-2 "} {
		if who := factsOf(diagnoseLogText(t, prefix+mailExpired))["who"].Text; who != "consumer-mail-4" {
			t.Errorf("behind %q, the consumer is %q", prefix, who)
		}
	}

	const ownLine = "[pod/mailer-0/app] WARNING kafka.coordinator Heartbeat poll expired, leaving group\n"
	if who := factsOf(diagnoseLogText(t, ownLine))["who"].Text; who != "mailer-0" {
		t.Errorf("a consumer without a client id is %q", who)
	}
}

func TestTheCauseBesideTheQuestionIsNotCalledTheLikeliest(t *testing.T) {
	answer := answerLog(t, "kafka.errors.CommitFailedError: [Error 25] UnknownMemberIdError\n")

	requireInOrder(t, answer, "If poll timeout:", "If nothing above fits", "Rebalance timeout.")
	if strings.Contains(answer, "Likeliest") {
		t.Error(answer)
	}
}

func TestTheChoiceForARestartCoversANormalStop(t *testing.T) {
	requireInOrder(t, answerLog(t, mailExpired), "If it restarted:", "close() on SIGTERM", "If failed requests:")
}

func TestACommitWithoutASignOfMembershipMayBeFromOutside(t *testing.T) {
	const rejected = "offset tool: can't commit: [25] Unknown Member ID: the member id is not in the current generation\n"

	isStray := func(other diagnose.Alternative) bool { return other.Class == diagnose.StrayCommits }

	finding := diagnoseLogText(t, rejected).Primary()
	if finding.Class != diagnose.Undecided || !slices.ContainsFunc(finding.Alternatives, isStray) {
		t.Errorf("it is %s, or else %v", finding.Class, finding.Alternatives)
	}

	requireInOrder(t, answerLog(t, rejected), "Likeliest causes", "Commits from outside", "stop the group's members first")

	ofMember := diagnoseLogText(t, writeJavaJoin("1")+rejected).Primary()
	if slices.ContainsFunc(ofMember.Alternatives, isStray) {
		t.Errorf("a client that has joined gets %v", ofMember.Alternatives)
	}
}

func TestAnAnswerAboutALogHasTheFollowingFix(t *testing.T) {
	const sessionTimedOut = "INFO [Consumer clientId=consumer-mail-1, groupId=mail] Group coordinator kafka-2:9092 (id: 2147483645 rack: null) " +
		"is unavailable or invalid due to cause: session timed out without receiving a heartbeat response.\n"

	requireInOrder(t, answerLog(t, javaTimeout), "max.poll.records=10", "If it goes on:", "only slow", "Double", "max.poll.interval.ms")

	paused := stampLine("09:05:00", sessionTimedOut) + stampLine("09:05:02", javaCommit) + stampLine("09:05:05", writeJavaJoin("2"))
	requireInOrder(t, answerLog(t, paused), "If gap in the log:", "the pause", "session.timeout.ms=90000", "not measured")

	if ofBroker := answerLog(t, mailExpired); strings.Contains(ofBroker, "session.timeout.ms=") {
		t.Errorf("nothing shows that the process lived:\n%s", ofBroker)
	}
}

func TestOnlyAPodThatStillExistsHasALogToRead(t *testing.T) {
	restarted := withFacts(gone(), txt("namespace", "shop"), txt("pod", "billing-2"), txt("ended", "it ended"))
	deleted := withFacts(restarted, txt("pod_gone", "yes"))

	step, _ := defaultSet(t).Next(restarted, nil)
	requireInOrder(t, step.View.Command, "kubectl logs", "--previous --ignore-errors")

	step, _ = defaultSet(t).Next(deleted, nil)
	requireInOrder(t, step.View.Command, "kubectl get events", "billing-2")

	if all := joinSteps(defaultSet(t).Steps(deleted)); strings.Contains(all, "kubectl logs --namespace") {
		t.Error(all)
	}
}

func TestAnOverlaysExtensionMayBeInCapitals(t *testing.T) {
	overlay := &fstest.MapFile{Data: []byte("extends: poll-interval\nsteps: [{" + newStep + "}]")}

	if step, _ := loadFolder(t, fstest.MapFS{"team.YML": overlay}).Next(pollBreach(), nil); step.ID != "ours" {
		t.Errorf("the first step is %s", step.ID)
	}
}

func TestARejectedSyncGroupAloneGetsTheFixOfTheRace(t *testing.T) {
	answer := answerLog(t, "INFO [Consumer clientId=consumer-mail-1, groupId=mail] SyncGroup failed: The coordinator is not aware of this member.\n")

	requireInOrder(t, answer, "after its JoinGroup", "If yes:", "Finish slow startup work", "If no:", "GC logs")
	if strings.Contains(answer, "max.poll.interval.ms=") {
		t.Error(answer)
	}
}

func TestAShortLimitIsRaisedOnlyIfTheWorkIsSlow(t *testing.T) {
	const maxPoll = "MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (10000ms) exceeded by 80ms: leaving group\n"

	requireInOrder(t, answerLog(t, maxPoll), "f the work is only slow, allow more time", "max.poll.interval.ms=60000")
}

func TestAnotherPodsPollTimeoutExplainsNoExpiredSession(t *testing.T) {
	const (
		joined = "[pod/mailer-0/app] 2031-03-04 09:00:00,000 INFO [Consumer clientId=consumer-mail-4, groupId=mail] Successfully joined group " +
			"with generation Generation{generationId=4, memberId='consumer-mail-4-7d0c2a51-93be-4c1f-8a6e-52f1b7c9e0d3', protocol='range'}\n"
		pollTimeout = "[pod/mailer-1/app] 2031-03-04 09:04:40,000 WARN [Consumer clientId=consumer-mail-4, groupId=mail] consumer poll timeout has expired.\n"
	)

	var classes []diagnose.Class
	for _, finding := range diagnoseLogText(t, joined+pollTimeout+mailExpired).Findings {
		classes = append(classes, finding.Class)
	}

	slices.Sort(classes)
	if !slices.Equal(classes, []diagnose.Class{diagnose.PollInterval, diagnose.SessionTimeout}) {
		t.Errorf("the causes are %v", classes)
	}
}

func TestReplicasWithOneClientIDAreNamedByTheirPods(t *testing.T) {
	const maxPoll = "%4|1930381500.000|MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) exceeded by 9ms\n"

	answer := answerLog(t, "[pod/mail-1/app] "+maxPoll+"[pod/mail-2/app] "+maxPoll)
	requireInOrder(t, answer, "on mail-1 did last", "Repeat for", "on mail-2", "rdkafka on mail-1: dropped out", "rdkafka on mail-2: dropped out")

	if alone := answerLog(t, "[pod/mail-1/app] "+maxPoll); strings.Contains(alone, "on mail-1") {
		t.Errorf("the client id is enough:\n%s", alone)
	}
}
