package relay

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/coverage"
)

func TestUnseenCardNamesARefusedLogin(t *testing.T) {
	gap := coverage.Gap{Name: "orders", Reason: coverage.Login, Since: time.Now().Add(-coverage.LostAfter)}
	brokers := coverage.Census{Judged: 2, Unseen: []coverage.Gap{{Name: "3", Reason: coverage.Login}}}
	c := coverage.Cluster{At: time.Now(), Groups: coverage.Census{Judged: 1, Unseen: []coverage.Gap{gap}}, Brokers: brokers}
	n, _ := unseenRelay{next: c.At}.diff(routing.Config{}, Report{Cluster: "prod", Coverage: c})
	if n.Headline != "I can't see 1 of 2 groups in prod: my login is refused" || !strings.HasPrefix(n.Alert.Summary, "Broker 3 refuses my login.") {
		t.Errorf("%s\n%s", n.Headline, n.Alert.Summary)
	}
}
