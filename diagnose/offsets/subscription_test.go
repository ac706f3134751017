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
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// recognizeLibraries joins them with commas, and returns "-" where any library may have written the format.
func recognizeLibraries(format diagnose.SubscriptionFormat, assignor string) string {
	var names []string
	for _, library := range clients.RecognizeSubscription(format, assignor) {
		names = append(names, string(library))
	}

	return cmp.Or(strings.Join(names, ","), "-")
}

func TestRealSubscriptionsShowTheirPossibleLibraries(t *testing.T) {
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

		if got := recognizeLibraries(member.Subscription, assignor); got != want {
			t.Errorf("%s with %s shows %s, want %s", client, assignor, got, want)
		}

		if got := recognizeLibraries(member.Subscription, "custom"); got != "-" {
			t.Errorf("%s with a custom assignor shows %s", client, got)
		}
	}
}

func TestSharedSubscriptionFormatsShowNoSingleLibrary(t *testing.T) {
	for name, tc := range map[string]struct {
		assignor string
		version  int16
		userData []byte
		want     string
	}{
		"old Sarama, and the scripted broker": {"range", 0, nil, "-"},
		"the simulator's member":              {"range", 1, nil, "java,franz-go,sarama"},
		"Java's first cooperative join":       {"cooperative-sticky", 3, []byte{0xff, 0xff, 0xff, 0xff}, "java,sarama"},
		"Java's later cooperative join":       {"cooperative-sticky", 3, []byte{0, 0, 0, 1}, "java,sarama"},
		"cooperative Sarama":                  {"cooperative-sticky", 2, []byte{0, 0, 0, 0}, "-"},
		"cooperative kafka-python":            {"cooperative-sticky", 1, []byte{}, "-"},
	} {
		subscription := kmsg.ConsumerMemberMetadata{Version: tc.version, Topics: []string{"orders"}, UserData: tc.userData}

		if got := recognizeLibraries(describeSubscription(subscription.AppendTo(nil)), tc.assignor); got != tc.want {
			t.Errorf("%s shows %s, want %s", name, got, tc.want)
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
