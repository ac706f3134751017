package sweep

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestSubscriptionsOfAnyVersionAreRead(t *testing.T) {
	sub := kmsg.ConsumerMemberMetadata{Topics: []string{"t"}}
	short := sub.AppendTo(nil)
	short[1], sub.Version = 1, 3
	for _, metadata := range [][]byte{short, sub.AppendTo(nil)} {
		if topics, ok := decodeSubscription(metadata); !ok || len(topics) != 1 || topics[0] != "t" {
			t.Errorf("%x: topics %q, read %t", metadata, topics, ok)
		}
	}
}
