package groups

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestMembersThatShareAClientIDAreToldApart(t *testing.T) {
	for _, tc := range []struct{ lostID, ownerID, ownerHost, lost, owner string }{
		{"rdkafka-1a2b3c4d-0001", "rdkafka-5e6f7a8b-0002", "/10.0.0.1", "rdkafka-1a2b3c4d", "rdkafka-5e6f7a8b"},
		{"Zm9v+mFy", "YmF6/XV4", "/10.0.0.1", "Zm9v+mFy", "YmF6/XV4"},
		{"rdkafka-1a2b3c4d-0001", "rdkafka-5e6f7a8b-0002", "/10.0.0.2", "rdkafka", "rdkafka"},
	} {
		owner := diagnose.RecordMember{ID: tc.ownerID, ClientID: "rdkafka", Host: tc.ownerHost}
		l := newReturnedLoss("consumer", diagnose.RecordMember{ID: tc.lostID, ClientID: "rdkafka", Host: "/10.0.0.1"}, owner)
		l.history.listings = append(l.history.listings, newListing(owner))
		if got := l.nameNextOwner(owner); got != tc.owner {
			t.Errorf("the next owner is %s, want %s", got, tc.owner)
		}
		if line := (lossScope{l}).listMemberLines()[0]; l.name() != "member "+tc.lost+" on 10.0.0.1" || line.Consumer != tc.lost {
			t.Errorf("%s is listed as %s, want %s", l.name(), line.Consumer, tc.lost)
		}
	}
}
