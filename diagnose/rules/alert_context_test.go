package rules

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func TestADeployIsGreenOnlyUnderAnAlertThatItExplains(t *testing.T) {
	const rebalances, rejected = "rate(site_rebalances_total[5m]) > 1", `rate(site_errors_total{error="UNKNOWN_MEMBER_ID"}[5m]) > 1`
	for name, c := range map[string]struct {
		expression          string
		namesGroup, watched bool
		class               diagnose.Class
		urgency             diagnose.Urgency
	}{
		"the group's rebalances":         {rebalances, true, false, diagnose.RollingDeploy, diagnose.NothingToDo},
		"rebalances that the rules read": {rebalances, false, true, diagnose.RollingDeploy, diagnose.NothingToDo},
		"anybody's rebalances":           {rebalances, false, false, diagnose.RollingDeploy, diagnose.UrgencyUnknown},
		"anybody's errors":               {rejected, false, false, diagnose.UnexplainedAlert, diagnose.UrgencyUnknown},
		"the group's errors":             {rejected, true, false, diagnose.UnexplainedAlert, diagnose.UrgencyUnknown},
		"failed rebalances":              {"rate(site_failed_rebalance_total[5m]) > 0", true, false, diagnose.UnexplainedAlert, diagnose.UrgencyUnknown},
	} {
		e := fireAlert(evidencetest.CaseNamed(t, "rolling-deploy/done"), "Alert", c.expression)
		e.Alert.Metrics = []diagnose.AlertMetric{{Name: "site", Watched: c.watched}}
		if e.Target.Group = ""; c.namesGroup {
			e.Target.Group = "orders"
		}
		if got := Classify(e, diagnose.DefaultLimits()).Primary(); got.Class != c.class || got.Urgency != c.urgency {
			t.Errorf("%s: %s, %s: %s", name, got.Class, got.Urgency, got.Headline)
		}
	}
}

func TestAnUnexplainedAlertOnSessionsSaysThatTheCacheIsFull(t *testing.T) {
	e := fireAlert(evidencetest.CaseNamed(t, "cache-thrash/waves"), "Evictions", "rate(kafka_server_fetchsessioncache_evictions_total[5m]) > 0").Sorted()
	f := facts.New(&e, diagnose.DefaultLimits())
	got := quoteCitations(citeOwnReading(f, alertrule.FetchSessions))
	if len(got) != 1 || !strings.HasPrefix(got[0], "the fetch session cache is full on broker 3: about 83 clients for 64 slots") {
		t.Errorf("%q", got)
	}
}
