package lost

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// readEviction returns the evidence of a recorded eviction, and its last loss.
func readEviction(t *testing.T, file string) (diagnose.Evidence, *Loss) {
	t.Helper()

	evidence := evidencetest.ReadPacked(t, evidencetest.RepoPath("test/matrix/testdata/seed-1/"+file+".json.gz"))

	return evidence, judgeLosses(t, evidence).Last()
}

// countsPollTimeout reports whether a logged poll timeout is taken for one of the last member that was lost.
func countsPollTimeout(t *testing.T, evidence diagnose.Evidence) bool {
	t.Helper()

	return judgeLosses(t, evidence).Last().listLines().has(diagnose.LogPollTimeout)
}

// findReplica returns a member that ran on another host than a lost one.
func findReplica(lost *Loss) diagnose.RecordMember {
	members := lost.Group().Listings[lost.last].Members
	return members[slices.IndexFunc(members, func(member diagnose.RecordMember) bool { return member.Host != lost.Member.Host })]
}

// withPods gives the lost member the pod "own", beside a pod "replica".
func withPods(evidence diagnose.Evidence, lost *Loss) diagnose.Evidence {
	evidence.Pods = diagnose.Reading{Status: diagnose.StatusOK}
	evidence.PodList = []diagnose.Pod{
		{Name: "own", IP: diagnose.MemberAddress(lost.Member.Host), LastSeen: evidence.At},
		{Name: "replica", IP: "10.9.9.9", LastSeen: evidence.At},
	}

	return evidence
}

// withFetchedLog adds each pod's lines, all stamped with one moment.
func withFetchedLog(t *testing.T, evidence diagnose.Evidence, at time.Time, byPod map[string][]string) diagnose.Evidence {
	t.Helper()

	reader := logs.NewReader(logs.Options{Now: evidence.At, Fetched: true})
	for pod, lines := range byPod {
		for _, line := range lines {
			if err := reader.AddFrom(pod, strings.NewReader(at.Format(time.RFC3339Nano)+" "+line+"\n")); err != nil {
				t.Fatal(err)
			}
		}
	}

	logs.Attach(&evidence, reader.Text(), "a log store")
	return evidence
}

func writeJoinLine(clientID, group, memberID string) string {
	return fmt.Sprintf("INFO [Consumer clientId=%s, groupId=%s] Successfully joined group with generation "+
		"Generation{generationId=4, memberId='%s', protocol='range'}", clientID, group, memberID)
}

func TestALineWithoutAGroupCountsOnlyFromTheMembersOrigin(t *testing.T) {
	evidence, lost := readEviction(t, "librdkafka-crash-for-good/full")
	inPods := withPods(evidence, lost)

	writeMaxPoll := func(limit time.Duration) string {
		return fmt.Sprintf("MAXPOLL|%s#consumer-1| [thrd:main]: Application maximum poll interval (%dms) exceeded by 80ms: leaving group",
			lost.Member.ClientID, limit.Milliseconds())
	}

	maxPoll := writeMaxPoll(lost.Rebalance.Duration)
	ofGroup := writeJoinLine("other-client", evidence.Target.Group, "other-client-1")
	ofOtherGroup := writeJoinLine("other-client", "audit", "other-client-2")

	for name, tc := range map[string]struct {
		evidence diagnose.Evidence
		pod      string
		lines    []string
		counts   bool
	}{
		"its pod":                    {inPods, "own", []string{maxPoll}, true},
		"its pod, another limit":     {inPods, "own", []string{writeMaxPoll(lost.Rebalance.Duration + time.Minute)}, false},
		"another service":            {inPods, "stranger", []string{maxPoll}, false},
		"a replica":                  {inPods, "replica", []string{ofGroup, maxPoll}, false},
		"no pods":                    {evidence, "host-1", []string{maxPoll}, false},
		"no pods, this group alone":  {evidence, "host-1", []string{ofGroup, maxPoll}, true},
		"no pods, another group too": {evidence, "host-1", []string{ofGroup, ofOtherGroup, maxPoll}, false},
	} {
		logged := withFetchedLog(t, tc.evidence, lost.Out.To.Add(-20*time.Second), map[string][]string{tc.pod: tc.lines})

		if counts := countsPollTimeout(t, logged); counts != tc.counts {
			t.Errorf("%s: the line counts: %t", name, counts)
		}
	}
}

func TestAReplicasPollTimeoutConfirmsNothing(t *testing.T) {
	evidence, lost := readEviction(t, "java-crash-restart/restricted")
	pollTimeout := fmt.Sprintf(pollTimeoutLine, lost.Member.ClientID, evidence.Target.Group)

	knownByPod := withFetchedLog(t, withPods(evidence, lost), lost.Out.To, map[string][]string{"replica": {pollTimeout}})
	knownByMemberID := withFetchedLog(t, evidence, lost.Out.To, map[string][]string{
		"host-2": {writeJoinLine(lost.Member.ClientID, evidence.Target.Group, findReplica(lost).ID), pollTimeout},
	})

	for name, logged := range map[string]diagnose.Evidence{"pod": knownByPod, "member id": knownByMemberID} {
		if countsPollTimeout(t, logged) {
			t.Errorf("the line of a replica that is known by its %s counts", name)
		}
	}
}

func TestAnotherGroupsPodTakesNothingFromAPythonLine(t *testing.T) {
	evidence, lost := readEviction(t, "kafka-python-slow-record/restricted")

	logged := withFetchedLog(t, evidence, lost.Out.To, map[string][]string{
		"python-0": {
			"WARNING kafka.coordinator Heartbeat poll expired, leaving group",
			"INFO kafka.coordinator Successfully joined group " + evidence.Target.Group + " with generation 7",
		},
		"java-0": {writeJoinLine("audit-1", "audit", "audit-1-1")},
	})

	if class := judgeLosses(t, logged).Last().Class(); class != diagnose.PollInterval {
		t.Errorf("the cause is %q", class)
	}
}

// withPrefixedLog adds one log that has the lines of several pods, as kubectl logs --prefix writes it.
func withPrefixedLog(t *testing.T, evidence diagnose.Evidence, lines ...string) diagnose.Evidence {
	t.Helper()

	reader := logs.NewReader(logs.Options{Now: evidence.At})
	if err := reader.Add(strings.NewReader(strings.Join(lines, "\n") + "\n")); err != nil {
		t.Fatal(err)
	}

	logs.Attach(&evidence, reader.Text(), "a file")
	return evidence
}

func prefixLine(pod string, at time.Time, line string) string {
	return fmt.Sprintf("[pod/%s/app] %s %s", pod, at.Format(time.RFC3339Nano), line)
}

const (
	pollTimeoutLine    = "WARN [Consumer clientId=%s, groupId=%s] consumer poll timeout has expired."
	sessionTimeoutLine = "INFO [Consumer clientId=%s, groupId=%s] Group coordinator kafka-2:9092 (id: 2147483645 rack: null) " +
		"is unavailable or invalid due to cause: session timed out without receiving a heartbeat response."
)

func TestOnlyOnePodOfAFileTellsOfALoss(t *testing.T) {
	evidence, lost := readEviction(t, "java-crash-restart/restricted")
	client, group := lost.Member.ClientID, evidence.Target.Group
	earlier := lost.Out.From.Add(-40 * time.Second)

	replica := findReplica(lost)

	pollTimeout := prefixLine("b", earlier, fmt.Sprintf(pollTimeoutLine, client, group))
	maxPoll := prefixLine("b", earlier, "MAXPOLL|"+client+"#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) exceeded by 8ms")
	sessionTimeout := prefixLine("a", lost.Out.To, fmt.Sprintf(sessionTimeoutLine, client, group))
	joinOf := func(pod, group, memberID string) string {
		return prefixLine(pod, earlier, writeJoinLine(client, group, memberID))
	}

	for name, tc := range map[string]struct {
		lines  []string
		counts bool
	}{
		"a single pod":                  {[]string{pollTimeout}, true},
		"its pod, beside a replica":     {[]string{joinOf("a", group, replica.ID), pollTimeout}, true},
		"its id is in another pod":      {[]string{joinOf("a", group, lost.Member.ID), pollTimeout}, false},
		"another pod is nearer in time": {[]string{pollTimeout, sessionTimeout}, false},
		"a replica's pod":               {[]string{joinOf("a", group, "unlisted-1"), joinOf("b", group, replica.ID), pollTimeout}, false},
		"another service's pod":         {[]string{joinOf("a", group, "unlisted-1"), joinOf("b", "audit", "audit-1"), maxPoll}, false},
	} {
		for how, givenAt := range map[string]time.Time{"as a file": {}, "pasted": evidence.At} {
			logged := withPrefixedLog(t, evidence, tc.lines...)
			for i := range logged.LogText.Findings {
				logged.LogText.Findings[i].GivenAt = givenAt
			}

			if counts := countsPollTimeout(t, logged); counts != tc.counts {
				t.Errorf("%s, %s: the poll timeout counts: %t", name, how, counts)
			}
		}
	}
}

func TestAGivenLogOfAnotherPodConfirmsNothing(t *testing.T) {
	evidence, lost := readEviction(t, "java-crash-restart/restricted")
	line := lost.Out.To.Format(time.RFC3339Nano) + " " + fmt.Sprintf(pollTimeoutLine, lost.Member.ClientID, evidence.Target.Group)

	for prefix, want := range map[string]bool{"[pod/own/app] ": true, "consumer.log:": true, "[pod/stranger/app] ": false, "pod=stranger ": false} {
		logged := withPrefixedLog(t, withPods(evidence, lost), prefix+line)

		if counts := countsPollTimeout(t, logged); counts != want {
			t.Errorf("behind %q, the line counts: %t", prefix, counts)
		}
	}
}

// Python's clients log neither their client id nor, in most lines, their group.
func TestALineThatNamesNobodyCountsOnlyInTheGroupsOwnLog(t *testing.T) {
	evidence, lost := readEviction(t, "kafka-python-slow-record/restricted")
	stamp := lost.Out.To.Format(time.RFC3339Nano)

	pollTimeout := stamp + " WARNING kafka.coordinator Heartbeat poll expired, leaving group"
	join := func(group string) string {
		return stamp + " INFO kafka.coordinator Successfully joined group " + group + " with generation 7"
	}
	own := join(evidence.Target.Group)

	for name, tc := range map[string]struct {
		lines  []string
		counts bool
	}{
		"no group":          {[]string{pollTimeout}, true},
		"this group":        {[]string{pollTimeout, own}, true},
		"another group":     {[]string{pollTimeout, join("audit")}, false},
		"another group too": {[]string{pollTimeout, own, join("audit")}, false},
	} {
		if counts := countsPollTimeout(t, withPrefixedLog(t, evidence, tc.lines...)); counts != tc.counts {
			t.Errorf("a log that names %s: the line counts: %t", name, counts)
		}
	}
}
