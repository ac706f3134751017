package kafkatest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	saslplain "github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// Right is one ACL of the bot.
type Right struct {
	Resource  kmsg.ACLResourceType
	Name      string
	Operation kmsg.ACLOperation
}

// ReaderRights are all that the bot needs.
var ReaderRights = []Right{
	{kmsg.ACLResourceTypeGroup, "*", kmsg.ACLOperationDescribe},
	{kmsg.ACLResourceTypeTopic, "*", kmsg.ACLOperationDescribe},
	{kmsg.ACLResourceTypeTopic, cluster.OffsetsTopic, kmsg.ACLOperationRead},
	{kmsg.ACLResourceTypeCluster, "kafka-cluster", kmsg.ACLOperationDescribe},
	{kmsg.ACLResourceTypeCluster, "kafka-cluster", kmsg.ACLOperationDescribeConfigs},
}

// ChangeLogRights also let the bot read the settings of topics.
var ChangeLogRights = append(slices.Clone(ReaderRights), Right{kmsg.ACLResourceTypeTopic, "*", kmsg.ACLOperationDescribeConfigs})

// RightsWithout returns [ReaderRights] less one.
func RightsWithout(drop Right) []Right {
	var out []Right
	for _, r := range ReaderRights {
		if r != drop {
			out = append(out, r)
		}
	}
	return out
}

// NewGuarded is a cluster with ACLs, one group with a member, and its log.
func NewGuarded(t *testing.T, rights []Right) *Cluster {
	t.Helper()
	var acls []kfake.ACL
	for _, r := range rights {
		acls = append(acls, kfake.ACL{Resource: r.Resource, Name: r.Name, Pattern: kmsg.ACLResourcePatternTypeLiteral, Operation: r.Operation, Allow: true})
	}
	admin := kgo.SASL(saslplain.Auth{User: "root", Pass: "r"}.AsMechanism())
	f := newAs(t, 2, admin, kfake.SeedTopics(2, "t"), kfake.EnableSASL(), kfake.EnableACLs(),
		kfake.Superuser("PLAIN", "root", "r"), kfake.User("SCRAM-SHA-512", "bot", "b", acls...))
	f.Client.Close() // without a login it would reconnect for as long as the test lasts
	f.Client = f.Connect(readkafka.Config{SASL: readkafka.SASLConfig{Mechanism: "SCRAM-SHA-512", Username: "bot", Password: "b"}})
	log := f.CreateOffsetsLog(4)
	f.Produce("t", 2, 5)
	f.Member("orders", "t")
	f.WaitStable("orders", 1)
	now := time.Now()
	log.Record("orders", now.Add(-time.Hour), 3, "a", "b")
	log.Record("orders", now.Add(-time.Minute), 4, "a")
	time.Sleep(15 * time.Second)
	return f
}

// RefuseLogins answers as Kafka does to a wrong password, where kfake would only hang up.
func (f *Cluster) RefuseLogins(at func(node int32) bool) {
	f.Server.ControlKey(kmsg.SASLAuthenticate.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		f.Server.KeepControl()
		resp := req.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		resp.ErrorCode = kerr.SaslAuthenticationFailed.Code
		return resp, nil, at(f.Server.CurrentNode()) && strings.Contains(string(req.(*kmsg.SASLAuthenticateRequest).SASLAuthBytes), "n=bot")
	})
}
