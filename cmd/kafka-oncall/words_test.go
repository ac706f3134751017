package main

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// addReaders has groups commit to the first partition of a topic.
func (s *compatSite) addReaders(topic string, groups ...string) {
	cfg, err := config.Load(s.config, (&app{}).getenv)
	noError(s.t, err)
	client, err := kgo.NewClient(kgo.SeedBrokers(cfg.Clusters[0].Kafka.BootstrapServers...))
	noError(s.t, err)
	defer client.Close()
	var offsets kadm.Offsets
	offsets.Add(kadm.Offset{Topic: topic, At: 1, LeaderEpoch: -1})
	for _, g := range groups {
		noError(s.t, kadm.NewClient(client).CommitAllOffsets(s.t.Context(), g, offsets))
	}
}

// logCommits writes what a coordinator writes, and kfake doesn't: that groups committed offset 1
// of a topic's two partitions an hour ago.
func (s *compatSite) logCommits(topic string, groups ...string) {
	cfg, err := config.Load(s.config, (&app{}).getenv)
	noError(s.t, err)
	client, err := kgo.NewClient(kgo.SeedBrokers(cfg.Clusters[0].Kafka.BootstrapServers...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	noError(s.t, err)
	defer client.Close()
	const offsetsPartitions = 4
	var records []*kgo.Record
	for _, g := range groups {
		for p := range int32(2) {
			key, value := kmsg.OffsetCommitKey{Version: 1, Group: g, Topic: topic, Partition: p}, kmsg.OffsetCommitValue{Version: 3, Offset: 1}
			records = append(records, &kgo.Record{
				Topic: "__consumer_offsets", Partition: offsets.Partition(g, offsetsPartitions), Timestamp: time.Now().Add(-time.Hour),
				Key: key.AppendTo(nil), Value: value.AppendTo(nil),
			})
		}
	}
	noError(s.t, client.ProduceSync(s.t.Context(), records...).FirstErr())
}

// The command line has no watcher, so its names come from Kafka.
func TestOwnWordsInSlackAndOnTheCommandLine(t *testing.T) {
	sample.SkipLong(t)
	t.Parallel()
	site := newCompatSite(t, time.Now())
	site.configure(site.sqlite(), "", socketEnv)
	site.joinGroup()
	var readers []string
	for i := range 11 {
		readers = append(readers, fmt.Sprintf("audit-%c", 'a'+i))
	}
	site.addReaders("orders", readers...)
	site.logCommits("orders", append(readers, "orders")...)
	site.serveToday(time.Now)
	for words, want := range map[string][]string{
		"who reads Orders?":                            {"Understood as topic orders", "I see 12 groups that read topic orders", "audit-k: lag"},
		"which consumer has partition 1 of orders?":    {"(group orders) has orders-1"},
		"what are the members of group orders?":        {"Group orders has 1 member", "uses the classic protocol"},
		"which groups still use the classic protocol?": {"1 still uses the classic protocol", "lint --to-consumer-protocol"},
		"can I restart broker 0?":                      {"Not without harm: if broker 0 stops now", "Would go offline", "I checked", "I couldn't see"},
		"which team owns group orders?":                {"No team is configured for group orders"},
		"how warm is broker 0?":                        {"I don't understand “warm”", "How full are the disks?"},
		"is b0 ok, last 20 min":                        {"Understood as broker 0", "last 20 min"},
		"why is ordrs lagging":                         {"Understood as group orders"},
		"is checkout stuck":                            {"I know no group, topic or broker “checkout”"},
		"orders":                                       {"group orders", "topic orders"},
	} {
		var out bytes.Buffer
		run(t.Context(), append([]string{"diagnose", "--config", site.config}, strings.Fields(words)...), strings.NewReader(""), &out, &out, site.env)
		for way, answer := range map[string]string{"the command line": out.String(), "the slash command": site.askByCommand(words)} {
			for _, part := range want {
				if !strings.Contains(keepWords(answer), keepWords(part)) {
					t.Errorf("%q: %s lacks %q:\n%s", words, way, part, answer)
				}
			}
		}
	}

	assistant := site.connectAssistant()
	for want, asked := range map[string]lookupQuestion{
		"(group orders) has orders-1": {What: "holder", Topic: "orders", Partition: new(int32(1))},
		"Group orders has 1 member":   {What: "members", Group: "orders"},
		"Not without harm":            {What: "restart", Broker: new(int32(0))},
		"No team is configured":       {What: "owner", Group: "orders"},
		"refused: disks can't be":     {What: "disks", Group: "orders"},
	} {
		answer, err := tell(assistant, "lookup", asked)
		if got := fmt.Sprint(answer, err); !strings.Contains(got, want) {
			t.Errorf("%+v: the assistant gets %s, want %q", asked, got, want)
		}
	}
}

func TestArgumentsWithoutACluster(t *testing.T) {
	t.Parallel()
	const line = "WARN [Consumer clientId=c1, groupId=billing] consumer poll timeout has expired."
	file := newWorld(t).write("app.log", line+"\n")
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{file}, exitFound, "max.poll.interval.ms"},
		{[]string{file, "billing"}, exitFound, "Understood as group billing"},
		{[]string{line}, exitFound, "max.poll.interval.ms"},
		{[]string{"missing.log"}, exitFailed, "missing.log"},
		{[]string{"error", "70"}, exitQuiet, "FETCH_SESSION_ID_NOT_FOUND"},
		{[]string{"--group", "a", "b"}, exitUsage, "a flag already says what to diagnose"},
	} {
		var out bytes.Buffer
		code := run(t.Context(), append([]string{"diagnose"}, c.args...), strings.NewReader(""), &out, &out, nil)
		if code != c.code || !strings.Contains(out.String(), c.want) {
			t.Errorf("%q: exit code %d:\n%s", c.args, code, &out)
		}
	}
}

func TestAnOfferThatDiagnoseDoesNotTakeNamesItsCommand(t *testing.T) {
	t.Parallel()
	in := intent.Intent{Doubted: true}
	in.Nearest = []question.Question{{Kind: question.Incidents}, {Kind: question.Help}}

	got := fmt.Sprint(checkIntent(in, intent.Known{}))
	for _, want := range []string{"Which incidents are open? (kafka-oncall incident list)", "What can I ask? (kafka-oncall --help)"} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %q", got, want)
		}
	}
}
