package offsets

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/clientlib"
)

func TestRealSubscriptionsShowTheirLibraryOrNone(t *testing.T) {
	recorded, err := os.ReadFile("testdata/subscriptions.txt")
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(recorded)) {
		if strings.HasPrefix(line, "#") {
			continue
		}

		var client, want, assignor string
		var raw kmsg.GroupMetadataValueMember

		_, err := fmt.Sscanf(line, "%s %s %s %d %d %x",
			&client, &want, &assignor, &raw.RebalanceTimeoutMillis, &raw.SessionTimeoutMillis, &raw.Subscription)
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}

		member := decodeMember(raw, "consumer")
		if member.Subscription.UserData == "" {
			t.Errorf("%s with %s wasn't read", client, assignor)
		}

		if got := cmp.Or(clientlib.RecognizeSubscription(member, assignor), "-"); string(got) != want {
			t.Errorf("%s with %s shows %s, want %s", client, assignor, got, want)
		}

		if got := clientlib.RecognizeSubscription(member, "custom"); got != "" {
			t.Errorf("%s with a custom assignor shows %s", client, got)
		}
	}
}

func TestSharedSubscriptionFormatsShowNoLibrary(t *testing.T) {
	for name, tc := range map[string]struct {
		assignor string
		version  int16
		userData []byte
	}{
		"old Sarama, and the scripted broker": {"range", 0, nil},
		"the simulator's member":              {"range", 1, nil},
		"Java's first cooperative join":       {"cooperative-sticky", 3, []byte{0xff, 0xff, 0xff, 0xff}},
		"Java's later cooperative join":       {"cooperative-sticky", 3, []byte{0, 0, 0, 1}},
		"cooperative Sarama":                  {"cooperative-sticky", 2, []byte{0, 0, 0, 0}},
		"cooperative kafka-python":            {"cooperative-sticky", 1, []byte{}},
	} {
		subscription := kmsg.ConsumerMemberMetadata{Version: tc.version, Topics: []string{"orders"}, UserData: tc.userData}
		member := diagnose.RecordMember{SessionTimeoutMS: 45_000, Subscription: describeSubscription(subscription.AppendTo(nil))}

		if got := clientlib.RecognizeSubscription(member, tc.assignor); got != "" {
			t.Errorf("%s shows %s", name, got)
		}
	}
}

func TestGarbledSubscriptionHasNoFormat(t *testing.T) {
	for name, digits := range map[string]string{
		"no bytes":        "",
		"endless topics":  "00017fffffff",
		"negative length": "000100000000fffffff0",
		"cut in its rack": "0003000000000000000000000000ffffffff00",
		"extra bytes":     "0003000000000000000000000000ffffffff000000",
		"future version":  "0004000000000000000000000000ffffffff0000",
	} {
		encoded, err := hex.DecodeString(digits)
		if err != nil {
			t.Fatal(err)
		}

		if got := describeSubscription(encoded); got != (diagnose.SubscriptionFormat{}) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
