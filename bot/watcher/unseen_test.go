package watcher

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestUnseenCardNamesARefusedLogin(t *testing.T) {
	gap := diagnose.CoverageGap{Name: "orders", Reason: diagnose.GapLogin, Since: time.Now().Add(-diagnose.CoverageLostAfter)}
	brokers := diagnose.Census{Judged: 2, Unseen: []diagnose.CoverageGap{{Name: "3", Reason: diagnose.GapLogin}}}
	c := diagnose.Coverage{At: time.Now(), Groups: diagnose.Census{Judged: 1, Unseen: []diagnose.CoverageGap{gap}}, Brokers: brokers}
	n := Report{Cluster: "prod", Coverage: c}.DescribeUnseenGroups(routing.Config{})
	if n.Headline != "I can't see 1 of 2 groups in prod: my login is refused" || !strings.HasPrefix(n.Alert.Summary, "Broker 3 refuses my login.") {
		t.Errorf("%s\n%s", n.Headline, n.Alert.Summary)
	}
}
