package watch

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

var wholeCluster = diagnose.Surroundings{Subject: diagnose.Entity{Kind: diagnose.EntityCluster}}

func runChangeLog(t *testing.T, w *Watcher) {
	t.Helper()
	if err := w.ChangeLog().Open(nil, nil, time.Now()); err != nil {
		t.Fatal(err)
	}
	go w.RunChangeLog(t.Context())
}

func listChangeLog(w *Watcher, since time.Time) []string {
	return kafkatest.SpellChanges(w.ChangeLog().List(since, time.Now(), func(diagnose.Change) bool { return true }))
}

func TestTheChangeLogNoticesChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := guarded(t, kafkatest.ChangeLogRights)
		admin, start := kadm.NewClient(f.Admin), time.Now()
		kafkatest.Must[kadm.CreateTopicResponse](t)(admin.CreateTopic(f.Ctx(), 1, 1, nil, "old"))
		w := f.watch(Config{})
		runChangeLog(t, w)
		time.Sleep(3 * time.Minute)
		if got := listChangeLog(w, start); len(got) > 0 {
			t.Fatalf("nothing has changed: %q", got)
		}
		f.SetRetention("t", "60000")
		f.SetQuota("billing", 2048)
		kafkatest.Must[kadm.CreatePartitionsResponses](t)(admin.CreatePartitions(f.Ctx(), 1, "t"))
		kafkatest.Must[kadm.CreateTopicResponse](t)(admin.CreateTopic(f.Ctx(), 4, 1, nil, "new"))
		kafkatest.Must[kadm.DeleteTopicResponse](t)(admin.DeleteTopic(f.Ctx(), "old"))
		kafkatest.Must[kadm.CreateACLsResults](t)(admin.CreateACLs(f.Ctx(), kadm.NewACLs().Topics("t").ResourcePatternType(kadm.ACLPatternLiteral).Deny("User:eve").DenyHosts("*").Operations(kadm.OpRead)))
		kafkatest.Must[kadm.AlterConfigsResponses](t)(admin.AlterBrokerConfigs(f.Ctx(), []kadm.AlterConfig{{Name: "log.retention.ms", Value: new("5000")}}))
		f.Member("orders", "t")
		f.Member("audit", "t")
		time.Sleep(90 * time.Second)
		want := []string{
			"broker 0 setting log.retention.ms >5000", "broker 1 setting log.retention.ms >5000",
			"client billing setting consumer_byte_rate >2048", "group audit appeared >", "group orders members 1>2",
			"topic new appeared >4", "topic old gone >", "topic t deny Read User:eve >yes", "topic t partitions 2>3", "topic t setting retention.ms >60000",
		}
		if got := listChangeLog(w, start); !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	})
}

func TestALostACLIsNoChange(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		f := guarded(t, kafkatest.ChangeLogRights)
		admin, start, w := kadm.NewClient(f.Admin), time.Now(), f.watch(Config{Interval: time.Minute, FollowRate: -1})
		f.SetRetention("t", "60000")
		f.SetQuota("billing", 2048)
		runChangeLog(t, w)
		time.Sleep(2 * time.Minute)
		denial := kadm.NewACLs().Topics("*").Groups("*").Clusters().ResourcePatternType(kadm.ACLPatternLiteral).Deny("User:bot").DenyHosts("*").Operations(kadm.OpAll)
		kafkatest.Must[kadm.CreateACLsResults](t)(admin.CreateACLs(f.Ctx(), denial))
		time.Sleep(5 * time.Minute)
		around := diagnose.Surroundings{Subject: changelog.Group("orders"), Topics: []string{"t"}, Brokers: []string{"0"}, Clients: []string{"kgo"}}
		for _, c := range w.ChangeLog().Coverage(around, time.Now()) {
			if isFresh := c.OK() && time.Since(c.AsOf) < 4*time.Minute; isFresh != (c.Aspect == diagnose.AspectBrokers) {
				t.Errorf("without ACLs: %+v", c)
			}
		}
		kafkatest.Must[kadm.DeleteACLsResults](t)(admin.DeleteACLs(f.Ctx(), denial))
		time.Sleep(65 * time.Minute)
		if got := listChangeLog(w, start); len(got) > 0 {
			t.Errorf("nothing has changed: %q", got)
		}
		for _, c := range w.ChangeLog().Coverage(around, time.Now()) {
			if !c.OK() && c.Aspect != diagnose.AspectRecordSizes { // nothing is written
				t.Errorf("with its ACLs back: %+v", c)
			}
		}
	})
}

func TestSecretsStayOutOfTheChangeLog(t *testing.T) {
	for name, value := range map[string]string{
		"ssl.key.password": "hunter2", "rsm.config.s3.access.key": "hunter2", "plugin.basic.auth.user.info": "u:hunter2", "plugin.token": "123hunter2",
		"plugin.url": "https://u:hunter2@example.com/", "plugin.options": "user=u;password=hunter2", "plugin.header": "Bearer hunter2hunter2hunter2",
	} {
		s := describeSettings(kmsg.DescribeConfigsResponseResource{Configs: []kmsg.DescribeConfigsResponseResourceConfig{
			{Name: name, Value: &value, Source: kmsg.ConfigSourceDynamicTopicConfig},
		}})
		if len(s.Values) != 1 || strings.Contains(s.Values[0].Text, "hunter2") || s.Values[0].Digest != 0 {
			t.Errorf("%s=%s is kept as %+v", name, value, s)
		}
	}
	if got := maskSetting(kmsg.DescribeConfigsResponseResourceConfig{Name: "delegation.token.expiry.time.ms", Value: new("1000")}); got != "1000" {
		t.Errorf("a number is shown as %q", got)
	}
}

func TestTheChangeLogNoticesMoreAndLargerRecords(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		f.Member("orders", "t")
		w, start, producer := f.watch(Config{Interval: 30 * time.Second, FollowRate: -1}), time.Now(), f.NewKgo(kgo.ProducerBatchCompression(kgo.NoCompression()))
		runChangeLog(t, w)
		write := func(d time.Duration, records, size int) {
			for range d / (10 * time.Second) {
				for range records {
					producer.Produce(f.Ctx(), &kgo.Record{Topic: "t", Value: make([]byte, size)}, nil)
				}
				time.Sleep(10 * time.Second)
			}
		}
		write(10*time.Minute, 10, 100)
		write(6*time.Minute, 100, 1000)
		var got []string
		for _, c := range w.ChangeLog().List(start, time.Now(), func(c diagnose.Change) bool { return c.Kind == diagnose.ChangeRate }) {
			got = append(got, fmt.Sprint(c.Aspect, " of ", c.Of.Name, " ", c.Before, ">", c.After))
		}
		slices.Sort(got)
		if want := []string{"rates of orders 1>10", "rates of t 1>10", "record_sizes of t 120>1000"}; !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	})
}
