package clientlib

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// subscriptionKey is a subscription's format, and the kind of assignor that it was written for.
type subscriptionKey struct {
	assignor assignorKind
	format   format
}

type format = diagnose.SubscriptionFormat

type assignorKind int

const (
	assignorCustom    assignorKind = iota // its user data may be anything
	assignorStateless                     // it needs no user data
	assignorCooperative
)

var assignorKinds = map[string]assignorKind{
	"range":              assignorStateless,
	"roundrobin":         assignorStateless,
	"cooperative-sticky": assignorCooperative,
}

const (
	null    = diagnose.FieldNull
	empty   = diagnose.FieldEmpty
	present = diagnose.FieldPresent
)

// subscriptionWriters lists the formats that only one library writes. These are left out, since several do:
//
//   - Version 0 with empty user data: kafka-python, aiokafka, kafkajs, and old versions of Java and librdkafka.
//   - Null user data: Java, Sarama and franz-go.
//   - Cooperative before version 3: librdkafka looks like franz-go or kafka-python, and Java like Sarama.
//   - Cooperative with sticky user data and a rack: librdkafka and franz-go.
var subscriptionWriters = map[subscriptionKey]diagnose.Library{
	// librdkafka writes an empty value where the others write null.
	{assignorStateless, format{Version: 1, UserData: empty}}:                                diagnose.LibraryLibrdkafka,
	{assignorStateless, format{Version: 3, UserData: empty, Rack: empty}}:                   diagnose.LibraryLibrdkafka,
	{assignorStateless, format{Version: 3, UserData: empty, Rack: present}}:                 diagnose.LibraryLibrdkafka,
	{assignorCooperative, format{Version: 3, UserData: empty, Rack: empty}}:                 diagnose.LibraryLibrdkafka,
	{assignorCooperative, format{Version: 3, UserData: present, Sticky: true, Rack: empty}}: diagnose.LibraryLibrdkafka,

	// The cooperative assignors of Java and Sarama send only a generation as their user data.
	{assignorCooperative, format{Version: 3, UserData: present, Sticky: true, Rack: null}}: diagnose.LibraryFranzGo,

	// kafka-go states version 1, but leaves out the owned partitions.
	{assignorStateless, format{Version: 1, UserData: null, Truncated: true}}: diagnose.LibraryKafkaGo,
}

// RecognizeSubscription returns the only library that encodes its subscription as the member did, or "". The assignor
// is that of the record which lists the member.
func RecognizeSubscription(member diagnose.RecordMember, assignor string) diagnose.Library {
	// sarama-cluster writes the same bytes as kafka-go. It sends no rebalance timeout, so the coordinator records its
	// session timeout twice.
	mayBeSaramaCluster := member.Subscription.Truncated && member.RebalanceTimeoutMS == member.SessionTimeoutMS
	if mayBeSaramaCluster {
		return ""
	}

	return subscriptionWriters[subscriptionKey{assignorKinds[assignor], member.Subscription}]
}
