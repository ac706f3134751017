package playbooks

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/givenlogtest"
)

const (
	recordings = "../diagnose/rules/testdata/"
	matrixPlay = "../test/matrix/testdata/seed-1/"
)

// recordedEviction is what a real client did, and the card that it must get.
type recordedEviction struct {
	name, evidence, log string

	class    diagnose.Class
	headline string
	// first is the first step, and cure one that must be among the steps.
	first, cure string
	// isAlone takes the other groups' losses out of the evidence, so that all rejected requests are this group's.
	isAlone bool
}

var recordedEvictions = []recordedEviction{
	{
		name:     "kafka-python commits after each job of a long batch",
		evidence: recordings + "long-batch",
		class:    diagnose.PollInterval,
		headline: "probably exceeded max.poll.interval.ms (300 s)",
		first:    "cap-the-batch",
	},
	{
		name:     "the same, with its log",
		evidence: recordings + "long-batch",
		log:      recordings + "long-batch.log",
		class:    diagnose.PollInterval,
		headline: "it exceeded max.poll.interval.ms (300 s)",
		first:    "cap-the-batch",
		cure:     "more-time",
	},
	{
		name:     "a kafkajs handler blocks the heartbeats at one offset",
		evidence: recordings + "slow-restore",
		class:    diagnose.SessionTimeout,
		headline: "session timeout",
		first:    logQuestionID,
		cure:     "unblock-the-heartbeats",
	},
	{
		name:     "the same, with its log",
		evidence: recordings + "slow-restore",
		log:      recordings + "slow-restore.log",
		class:    diagnose.SessionTimeout,
		headline: "session timeout",
		cure:     "unblock-the-heartbeats",
	},
	{
		name:     "the leader's session expires in its assignor",
		evidence: recordings + "slow-assignor",
		class:    diagnose.SickLeader,
		headline: "probably sent no assignment",
		cure:     "look-at-the-leader",
	},
	{
		name:     "the same, with its log",
		evidence: recordings + "slow-assignor",
		log:      recordings + "slow-assignor.log",
		class:    diagnose.SickLeader,
		headline: "each sent no assignment",
		first:    "look-at-the-leader",
	},
	{
		name:     "kafka-go hears of rebalances too late",
		evidence: recordings + "late-rejoin",
		class:    diagnose.RebalanceTimeout,
		headline: "didn't rejoin within the rebalance timeout",
		first:    "read-the-heartbeat-interval",
	},
	{
		name:     "librdkafka gives up on a frozen coordinator",
		evidence: recordings + "frozen-coordinator",
		class:    diagnose.CoordinatorTrouble,
		headline: "broker 2",
		first:    "see-them-return",
	},
	{
		name:     "librdkafka commits on a timer during a long batch",
		evidence: recordings + "timer-commit",
		class:    diagnose.PollInterval,
		headline: "max.poll.interval.ms (300 s)",
		first:    "cap-the-batch",
	},
	{
		name:     "a simulated KIP-848 member freezes again and again while it is behind",
		evidence: recordings + "kip848-freezes-behind",
		class:    diagnose.SessionTimeout,
		headline: "session timeout",
	},
	{
		name:     "the same, before it has been a member for its poll limit",
		evidence: recordings + "kip848-freezes-young",
		class:    diagnose.SessionTimeout,
		headline: "session timeout",
	},
	{
		name:     "a poll limit of 3 s runs out long before the session",
		evidence: recordings + "poll-limit-below-session",
		class:    diagnose.PollInterval,
		headline: "exceeded max.poll.interval.ms (3 s)",
		first:    "one-slow-record",
	},
	{
		name:     "the only consumer takes 10 s a record, and is away now",
		evidence: recordings + "each-record-is-slow",
		class:    diagnose.PollInterval,
		headline: "exceeded max.poll.interval.ms (60 s)",
		first:    "look-for-a-failing-record",
		cure:     "find-the-blocked-call",
	},
	{
		name:     "aiokafka takes a whole burst at once",
		evidence: recordings + "aiokafka-burst",
		class:    diagnose.PollInterval,
		headline: "exceeded max.poll.interval.ms",
		first:    "look-for-a-failing-record",
		cure:     "try-smaller-batches",
	},
	{
		name:     "librdkafka's heartbeat waits behind one of its rare commits",
		evidence: matrixPlay + "librdkafka-slow-link/full",
		log:      matrixPlay + "librdkafka-slow-link/client.log.gz",
		class:    diagnose.ClientUnreachable,
		headline: "their network failed",
		first:    "look-at-the-network",
	},
	{
		name:     "the same, where its commits aren't visible",
		evidence: matrixPlay + "librdkafka-slow-link/restricted",
		log:      matrixPlay + "librdkafka-slow-link/client.log.gz",
		class:    diagnose.ClientUnreachable,
		headline: "heartbeats probably timed out behind commits",
		first:    "commit-less-often",
		cure:     "look-at-the-network",
	},
}

func (c recordedEviction) diagnose(t *testing.T) diagnose.Diagnosis {
	t.Helper()

	evidence := readEvidenceFile(t, c.evidence+".json.gz")
	if c.isAlone {
		isOthers := func(loss diagnose.Loss) bool { return loss.Group != evidence.Target.Group }
		evidence.Departures.Losses = slices.DeleteFunc(evidence.Departures.Losses, isOthers)
		evidence.Watcher.Losses = slices.DeleteFunc(evidence.Watcher.Losses, isOthers)
	}
	if c.log != "" {
		evidence = givenlogtest.Attach(t, evidence, c.log)
	}

	return rules.Classify(evidence, diagnose.DefaultLimits())
}

func TestRecordedEvictionsGetTheirTriggerAndStep(t *testing.T) {
	t.Parallel()

	for _, c := range recordedEvictions {
		t.Run(c.name, func(t *testing.T) {
			d := c.diagnose(t)
			if lead := d.Primary(); lead.Class != c.class || !strings.Contains(lead.Headline, c.headline) {
				t.Fatalf("%s: %s", lead.Class, lead.Headline)
			}

			steps := listStepIDs(t, d)
			if c.first != "" && slices.Index(steps, c.first) != 0 {
				t.Errorf("the steps are %v, want %s first", steps, c.first)
			}
			if c.cure != "" && !slices.Contains(steps, c.cure) {
				t.Errorf("the steps are %v, want %s among them", steps, c.cure)
			}
		})
	}
}

// aiokafka sends its session timeout as its rebalance timeout. Only its log shows the library behind a custom client id.
func TestAiokafkasSessionIsNotTakenForItsPollLimit(t *testing.T) {
	lead := recordedEviction{
		evidence: matrixPlay + "aiokafka-slow-batch/full",
		log:      matrixPlay + "aiokafka-slow-batch/client.log.gz",
	}.diagnose(t).Primary()

	library, _ := lead.Fact("library")
	if library.Text != "aiokafka" || !strings.HasSuffix(lead.Headline, "exceeded max.poll.interval.ms") {
		t.Errorf("%s: %s", library.Text, lead.Headline)
	}
}

// Its poll limit is 5 minutes, and its rebalance timeout 10 s.
func TestALongerSessionLowersNoHiddenPollLimit(t *testing.T) {
	d := recordedEviction{evidence: secondPlay + "aiokafka-blocked-loop/full"}.diagnose(t)

	for _, step := range defaultSet(t).Steps(d) {
		if strings.Contains(step.Title+step.View.Command, "max.poll.interval.ms=") {
			t.Errorf("%s", step.Title)
		}
	}
}

// The batch takes 168 s. Its consumer commits for the first 98 s, and its session expires 45 s later.
func TestALongerPollLimitCoversABatchThatCommits(t *testing.T) {
	d := recordedEviction{evidence: secondPlay + "librdkafka-848-slow-batch-store-offsets/full"}.diagnose(t)

	if slowest, _ := d.Primary().Fact("slowest_batch_seconds"); slowest.Number < 160 {
		t.Errorf("the slowest batch took %g s", slowest.Number)
	}
}
