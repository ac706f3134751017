package collect

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// From this size on, "I can't tell" is an accepted answer.
const hugeGroup = 2000

func TestSameAnswerAtAnySize(t *testing.T) {
	stories := []struct {
		protocol scriptedkafka.Protocol
		trigger  scriptedkafka.Trigger
		want     diagnose.Class
	}{
		{scriptedkafka.Classic, scriptedkafka.PollTimeout, diagnose.PollInterval},
		{scriptedkafka.Classic, scriptedkafka.Freeze, diagnose.SessionTimeout},
		{scriptedkafka.Classic, scriptedkafka.JoinSyncRace, diagnose.JoinSyncRace},
		{scriptedkafka.Classic, scriptedkafka.Deploy, diagnose.RollingDeploy},
		{scriptedkafka.Consumer, scriptedkafka.PollTimeout, diagnose.PollInterval},
		{scriptedkafka.Consumer, scriptedkafka.Freeze, diagnose.SessionTimeout},
		{scriptedkafka.Consumer, scriptedkafka.Deploy, diagnose.RollingDeploy},
	}

	sizes := []int{5, 100}
	if sample.IsWhole() {
		sizes = append(sizes, 500, hugeGroup)
	}

	for _, members := range sizes {
		for _, story := range stories {
			script := scriptedkafka.BigScript{
				Protocol: story.protocol, Members: members, PartitionsEach: 10, Trigger: story.trigger,
				Rounds: 5, CalmBefore: 2 * time.Minute, CalmAfter: time.Minute,
			}

			t.Run(fmt.Sprintf("%d/%s/%s", members, story.protocol, story.trigger), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					wantLossesNamed(t, diagnoseBigGroup(t, script), script, story.want)
				})
			})
		}
	}
}

// Members that go one by one make far more records than those that go together.
func TestSameAnswerWhenLossesAreSpread(t *testing.T) {
	stories := []struct {
		protocol scriptedkafka.Protocol
		trigger  scriptedkafka.Trigger
		spread   time.Duration
		want     diagnose.Class
	}{
		{scriptedkafka.Classic, scriptedkafka.PollTimeout, 5 * time.Second, diagnose.PollInterval},
		{scriptedkafka.Classic, scriptedkafka.Freeze, 5 * time.Second, diagnose.SessionTimeout},
		{scriptedkafka.Classic, scriptedkafka.Deploy, 90 * time.Second, diagnose.RollingDeploy},
		{scriptedkafka.Consumer, scriptedkafka.PollTimeout, 15 * time.Second, diagnose.PollInterval},
		{scriptedkafka.Consumer, scriptedkafka.Freeze, time.Minute, diagnose.SessionTimeout},
		{scriptedkafka.Consumer, scriptedkafka.Deploy, 90 * time.Second, diagnose.RollingDeploy},
	}

	sizes := []int{100}
	if sample.IsWhole() {
		sizes = append(sizes, 500)
	}

	for _, members := range sizes {
		for _, story := range stories {
			script := scriptedkafka.BigScript{
				Protocol: story.protocol, Members: members, PartitionsEach: 2, Trigger: story.trigger, Spread: story.spread,
				Rounds: 5, CalmBefore: 2 * time.Minute, CalmAfter: time.Minute,
			}

			t.Run(fmt.Sprintf("%d/%s/%s", members, story.protocol, story.trigger), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					wantLossesNamed(t, diagnoseBigGroup(t, script), script, story.want)
				})
			})
		}
	}
}

func diagnoseBigGroup(t *testing.T, script scriptedkafka.BigScript) diagnose.Diagnosis {
	t.Helper()
	return rules.Classify(collectBigGroup(t, script), diagnose.DefaultLimits())
}

// collectBigGroup asks as the terminal does, 20 s after the last loss.
func collectBigGroup(t *testing.T, script scriptedkafka.BigScript) diagnose.Evidence {
	t.Helper()
	broker := scriptedkafka.NewBigGroup(script, 9092, time.Now())
	time.Sleep(script.FindLoss(script.Rounds-1) + 20*time.Second)

	log := slog.New(slog.DiscardHandler)
	kafka, err := NewKafkaWith(readkafka.Config{BootstrapServers: []string{"127.0.0.1:9092"}}, log, readkafka.Options{Dialer: broker.Dial})
	if err != nil {
		t.Fatal(err)
	}
	defer kafka.Close()

	runner := NewRunner(RunnerConfig{Cluster: "c", Kafka: kafka}, log)
	return askAbout(t, runner, scriptedkafka.BigGroupID)
}

// wantLossesNamed wants the first finding to explain all losses, and no other finding to claim any.
func wantLossesNamed(t *testing.T, d diagnose.Diagnosis, script scriptedkafka.BigScript, want diagnose.Class) {
	t.Helper()

	accepted := []diagnose.Class{want}
	if script.Members >= hugeGroup {
		accepted = append(accepted, diagnose.Undecided)
	}

	for i, finding := range d.Findings {
		lost, countsLosses := finding.Fact("lost_members")
		t.Logf("%s, %s, %.0f lost: %s. %s", finding.Class, finding.Urgency, lost.Number, finding.Headline, finding.Summary)

		if (i == 0 || countsLosses) && !slices.Contains(accepted, finding.Class) {
			t.Errorf("finding %d is %s, want %s", i+1, finding.Class, want)
		}
		if finding.Class == want && int(lost.Number) != script.CountLosses() {
			t.Errorf("%s counts %.0f losses, want %d", want, lost.Number, script.CountLosses())
		}
	}
}
