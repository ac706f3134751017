package groups

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// newListing is a listing with some members.
func newListing(members ...diagnose.RecordMember) listing {
	return slices.Collect(timeline.WalkRecords([]diagnose.GroupRecord{{}, {Members: members}}))[0].After
}

// newReturnedLoss is the loss of the first of some members, whose client id is listed again.
func newReturnedLoss(protocol string, members ...diagnose.RecordMember) *loss {
	before := newListing(members...)
	return &loss{member: members[0], rejoin: &rejoin{}, record: -1, history: &groupHistory{
		facts: &Membership{Facts: &facts.Facts{Evidence: &diagnose.Evidence{}}},
		group: &diagnose.Group{ID: "orders", Protocol: protocol, Coordinator: -1}, listings: []listing{before},
	}}
}

func TestChecksQuoteOnlyLinesThatCanBeWritten(t *testing.T) {
	const (
		session, fenced       = "session timed out", "to fenced"
		javaPoll, rdkafkaPoll = "poll timeout has expired", "maximum poll interval"
		join, mixed, revoke   = "haven't joined", "failed to join", "failed to transition"
	)
	for _, tc := range []struct {
		protocol string
		member   diagnose.RecordMember
		want     string
	}{
		{"classic", diagnose.RecordMember{ClientID: "consumer-orders-1"}, session + javaPoll + join},
		{"classic", diagnose.RecordMember{ClientID: "rdkafka"}, session + rdkafkaPoll + join},
		{"classic", diagnose.RecordMember{ClientID: "kgo"}, join},
		{"classic", diagnose.RecordMember{ClientID: "aiokafka-0.12.0"}, join},
		{"classic", diagnose.RecordMember{ClientID: "billing"}, join},
		{"consumer", diagnose.RecordMember{ClientID: "consumer-orders-1"}, fenced + javaPoll + revoke},
		{"consumer", diagnose.RecordMember{ClientID: "rdkafka"}, rdkafkaPoll + revoke},
		{"consumer", diagnose.RecordMember{ClientID: "billing"}, revoke},
		{"consumer", diagnose.RecordMember{ClientID: "rdkafka", SessionTimeoutMS: 6000}, session + rdkafkaPoll + mixed},
	} {
		l := newReturnedLoss(tc.protocol, tc.member)
		checks := strings.ToLower(sessionTimeout.describeCheck(l) + clientUnreachable.describeCheck(l) +
			pollInterval.describeCheck(l) + rebalanceTimeout.describeCheck(l) + describeEvictionCheck(l))
		for _, line := range []string{session, fenced, javaPoll, rdkafkaPoll, join, mixed, revoke} {
			if want := strings.Contains(tc.want, line); strings.Contains(checks, line) != want {
				t.Errorf("%s, %s: %q is wanted: %t, in %s", tc.protocol, tc.member.ClientID, line, want, checks)
			}
		}
	}
}
