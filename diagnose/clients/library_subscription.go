package clients

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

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

var (
	onlyLibrdkafka = []diagnose.Library{diagnose.LibraryLibrdkafka}
	// writeNull have no user data where the others have an empty value.
	writeNull = []diagnose.Library{diagnose.LibraryJava, diagnose.LibraryFranzGo, diagnose.LibrarySarama}
	// writeGeneration send only their generation as a cooperative assignor's user data.
	writeGeneration = []diagnose.Library{diagnose.LibraryJava, diagnose.LibrarySarama}
)

// subscriptionWriters has the libraries that write a format. These are left out, since they narrow down too little:
//
//   - Version 0, which the Python libraries and kafkajs write, and old versions of all others.
//   - Cooperative with sticky or empty user data, before version 3 or with a rack.
var subscriptionWriters = map[subscriptionKey][]diagnose.Library{
	{assignorStateless, format{Version: 1, UserData: empty}}:                                onlyLibrdkafka,
	{assignorStateless, format{Version: 3, UserData: empty, Rack: empty}}:                   onlyLibrdkafka,
	{assignorStateless, format{Version: 3, UserData: empty, Rack: present}}:                 onlyLibrdkafka,
	{assignorCooperative, format{Version: 3, UserData: empty, Rack: empty}}:                 onlyLibrdkafka,
	{assignorCooperative, format{Version: 3, UserData: present, Sticky: true, Rack: empty}}: onlyLibrdkafka,

	{assignorStateless, format{Version: 1, UserData: null}}:                writeNull,
	{assignorStateless, format{Version: 2, UserData: null}}:                writeNull,
	{assignorStateless, format{Version: 3, UserData: null, Rack: null}}:    writeNull,
	{assignorStateless, format{Version: 3, UserData: null, Rack: present}}: writeNull,

	{assignorCooperative, format{Version: 3, UserData: present, Rack: null}}:    writeGeneration,
	{assignorCooperative, format{Version: 3, UserData: present, Rack: present}}: writeGeneration,

	{assignorCooperative, format{Version: 3, UserData: present, Sticky: true, Rack: null}}: {diagnose.LibraryFranzGo},

	// kafka-go states version 1, but leaves out the owned partitions.
	{assignorStateless, format{Version: 1, UserData: null, Truncated: true}}: {diagnose.LibraryKafkaGo},
}

// RecognizeSubscription returns the libraries that encode a subscription so, or nil if any may. The assignor is that of
// the record which lists the member.
func RecognizeSubscription(subscription diagnose.SubscriptionFormat, assignor string) []diagnose.Library {
	return slices.Clone(subscriptionWriters[subscriptionKey{assignorKinds[assignor], subscription}])
}
