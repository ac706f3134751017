package servertest_test

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestListIsAHandover(t *testing.T) {
	sample.SkipLong(t)
	bottest.AtDesk(t, nil, nil, func(t *testing.T, d *bottest.Desk) {
		d.OverrideOracle.Groups = []string{"orders", "slow"}
		d.Ward.Stop("slow", diagnose.GroupWithoutMembers, 3*time.Minute)
		d.Ward.Mu.Lock()
		slow := d.Ward.Unhealthy["slow"]
		slow.Sign.Urgency = diagnose.Today
		d.Ward.Unhealthy["slow"] = slow
		d.Ward.Mu.Unlock()
		bottest.Pass(5 * time.Minute)
		d.Ward.Stop("orders", diagnose.GroupWithoutMembers, 3*time.Minute)
		bottest.Pass(5 * time.Minute)
		d.Post(bottest.Webhook(bottest.Lagging("slow"))) // there is no Alertmanager to silence it in
		d.Slash(bottest.DeskBob, "ack orders")
		d.Confirm(d.Slash(bottest.DeskAnna, "silence slow"), "Silence for 1 hour: slow")
		list := d.Slash(bottest.DeskAnna, "list")
		d.WantText(list, "Act now", "group orders", bottest.DeskBob+" is on it", "🟠", "group slow", "nobody is on it", "Muted", "Silenced by anna until")
		d.Press(bottest.DeskBob, d.Slash(bottest.DeskBob, "list"), "Undo 1: group slow")
		d.WantText(d.Private(bottest.DeskBob), "Only @admins")
		if d.Confirm(list, "Undo 1: group slow"); d.State().FindMute(incident.MuteSilence) != nil {
			t.Error("the silence still holds")
		}
	})
}
