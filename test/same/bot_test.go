//go:build same

package same

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// warmUp gives the watcher a healthy past.
const warmUp = 6 * time.Minute

// TestBot plays stories in fake time, and writes all that the bot sends, answers, logs, counts and stores.
func TestBot(t *testing.T) {
	stories := map[string]func(*office){
		"alert":     playAlert,
		"buttons":   playButtons,
		"commands":  playCommands,
		"thread":    playThread,
		"logs":      playLogs,
		"orders":    playIncidentCommands,
		"expected":  playExpected,
		"teams":     playTeams,
		"storm":     playStorm,
		"together":  playTogether,
		"brokers":   playBrokers,
		"refusals":  playRefusals,
		"blind":     playBlind,
		"crowd":     playCrowd,
		"topic":     playTopic,
		"deletions": playDeletions,
		"api":       playAPI,
		"pagesonly": playPagesOnly,
	}

	for name, play := range stories {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o := openOffice(t, name, slackdouble.NewCompany())
				play(o)
				o.close()
			})
		})
	}
}

func (o *office) startWarm() {
	o.start()
	time.Sleep(warmUp)
}

// playAlert follows an alert through its mentions, a restart, its end, a relapse and its closing.
func playAlert(o *office) {
	anna := o.anna()
	o.startWarm()

	o.orders.Hang(2)
	time.Sleep(90 * time.Second)
	lag := o.fire(newLagAlert("orders"))
	o.fire(lag...)
	time.Sleep(17 * time.Minute)

	card := anna.card("orders")
	anna.press(card, "Acknowledge", "Done → next")
	o.restartAfter(time.Minute)

	o.orders.Hang(0)
	o.resolve(lag)
	time.Sleep(13 * time.Minute)

	crash(o.orders)
	lag = o.fire(newLagAlert("orders"))
	time.Sleep(4 * time.Minute)
	o.orders.Join(2)
	o.resolve(lag)
	time.Sleep(10 * time.Minute)
	anna.press(anna.card("orders"), "More")

	o.restartAfter(13 * time.Hour)
	anna.follow("Postmortem")
	anna.command("history orders", "what happened last night?", "orders yesterday", "postmortem orders", "list")
	anna.say(card, "is it fixed?", "ack", "that was the database")
}

func playStorm(o *office) {
	anna := o.anna()
	o.config.MaxNewThreads = 3
	o.startWarm()

	var storm []alert
	for n := range 8 {
		storm = append(storm, o.fire(newAlert(fmt.Sprintf("QueueFull%d", n), labels{"topic": fmt.Sprintf("queue-%d", n)}))...)
	}
	o.orders.Hang(2)
	storm = append(storm, o.fire(newLagAlert("orders"), newLagAlert("billing"))...)
	time.Sleep(4 * time.Minute)

	anna.command("list", "ack", "status")
	anna.press(anna.card("more"), "Acknowledge")
	time.Sleep(8 * time.Minute)

	o.orders.Hang(0)
	o.resolve(storm)
	time.Sleep(5 * time.Minute)

	o.fire(newAlert("Watchdog", nil))
	o.fire(newAlert("KafkaOncallCannotStore", nil))
	o.fire(newAlert("KafkaGroupLagGrows", labels{worker.TestLabel: "hello"}))
	o.fire(newAlert("KafkaGroupLagGrows", labels{"cluster": "elsewhere", "group": "orders"}))
	o.fire(newAlert(routing.PageAlert, labels{routing.PageLabel: "id1"}))
	time.Sleep(2 * time.Minute)
}

// playTogether lets groups of one topic stop together and recover apart.
func playTogether(o *office) {
	anna := o.anna()
	audit := o.AddGroup("audit", "purchases", 2, 100_000, time.Now())
	export := o.AddGroup("export", "purchases", 2, 100_000, time.Now())
	o.startWarm()

	o.orders.Hang(2)
	audit.Hang(2)
	export.Hang(2)
	time.Sleep(time.Minute)
	lag := o.fire(newLagAlert("orders"))
	lag = append(lag, o.fire(newLagAlert("audit"))...)
	time.Sleep(5 * time.Minute)

	card := anna.card("")
	anna.say(card, "who else is affected?", "ack")
	anna.command("who reads purchases?", "ignore export for 1h")
	anna.follow("Ignore")

	o.orders.Hang(0)
	time.Sleep(4 * time.Minute)
	crash(o.mailer)
	time.Sleep(4 * time.Minute)

	audit.Hang(0)
	o.resolve(lag)
	time.Sleep(8 * time.Minute)
}

// playBrokers has a broker's outage take in its groups, and then plays recorded fetch session trouble.
func playBrokers(o *office) {
	anna := o.anna()
	o.Assign("purchases", 2)
	o.Spread("invoices", 1, 2, 3)
	o.startWarm()

	stopBroker(o.t, o.second, o.collector.runner)
	o.orders.Hang(2)
	time.Sleep(20 * time.Second)
	alerts := o.fire(newLagAlert("orders"))
	alerts = append(alerts, o.fire(newAlert("KafkaBrokerDown", labels{"broker_id": "2"}))...)
	alerts = append(alerts, o.fire(newAlert("KafkaPartitionsOffline", nil))...)
	time.Sleep(5 * time.Minute)
	anna.command("broker 2", "is Kafka ok?", "list")

	o.second.Start()
	time.Sleep(5 * time.Minute)
	o.orders.Hang(0)
	o.resolve(alerts)
	time.Sleep(20 * time.Minute)

	for i, name := range []string{"cache-thrash/live-4.4.0", "cache-thrash/after-restart"} {
		evidence := readCase(o.t, name)
		o.collector.change(func() { o.collector.recorded = &evidence })

		alerts = o.fire(newAlert("KafkaFetchSessionErrors", labels{"broker_id": "1"}))
		alerts = append(alerts, o.fire(newAlert("KafkaFetchSessionErrors", labels{"broker_id": "3"}))...)
		time.Sleep(2 * time.Minute)
		anna.command("orders logs FETCH_SESSION_ID_NOT_FOUND")
		if i == 0 { // afterwards the same card waits for that step
			anna.follow("Done")
		}
		o.resolve(alerts)
		time.Sleep(2 * time.Minute)
	}
}

// playTeams routes incidents, guards buttons and a private team, and gives an open incident to another team.
func playTeams(o *office) {
	anna := o.anna()
	ben := person{o, slackdouble.OrdersUser, slackdouble.OrdersChannel}
	carla := person{o, slackdouble.PaymentsUser, slackdouble.PaymentsChannel}

	shop := routing.Team{Name: "shop", Channel: ben.channel, Call: []string{slackdouble.OrdersGroup}, Groups: []string{"orders*"}}
	shop.Links = labels{"dashboard": "https://grafana.example.com/d/lag?group={group}"}
	payments := routing.Team{Name: "payments", Channel: carla.channel, Groups: []string{"billing"}, Private: true}
	search := routing.Team{Name: "search", Channel: slackdouble.SearchChannel, Groups: []string{"orders"}}

	o.config.Teams = []routing.Team{shop, payments, {Name: "platform"}}
	o.config.Routes = []routing.Route{{MatchRE: labels{"env": "te.*"}, Channel: slackdouble.SearchChannel}}
	o.config.Rights.Acknowledge = []string{slackdouble.OrdersGroup}
	o.config.Rights.Silence = []string{slackdouble.OrdersGroup, slackdouble.PaymentsGroup}
	o.config.Incident.Paging = incident.PageAll
	o.startWarm()

	o.orders.Hang(2)
	time.Sleep(3 * time.Minute)
	crash(o.billing)
	o.fire(newAlert("KafkaGroupLagGrows", labels{"group": "mailer", "env": "test"}))
	time.Sleep(4 * time.Minute)

	card := ben.card("orders")
	visitor := person{o, anna.user, ben.channel}
	visitor.press(card, "Acknowledge", "More")
	visitor.say(card, "silence 1h")
	ben.press(card, "Acknowledge")

	anna.command("list", "billing", "history billing", "postmortem billing", "ack billing", "maintenance orders for 1h", "status")
	ben.command("list", "silence billing", "maintenance orders and mailer for 1h", "what changed in billing?", "what happened today?")
	carla.command("list", "billing", "silence billing 30m")
	carla.follow("Silence")

	o.config.Teams = []routing.Team{search, shop, payments}
	o.request(http.MethodPost, "/-/reload", apiToken, "")
	time.Sleep(2 * time.Minute)
	ben.say(card, "is it fixed?")

	o.config.Teams = []routing.Team{shop, shop}
	o.request(http.MethodPost, "/-/reload", apiToken, "")

	o.config.Teams = []routing.Team{payments}
	o.restartAfter(time.Minute)
	o.orders.Hang(0)
	time.Sleep(6 * time.Minute)
}

// playRefusals has Slack refuse, lose and delete messages.
func playRefusals(o *office) {
	anna := o.anna()
	o.config.Fallback = slackdouble.SearchChannel
	o.startWarm()

	o.slack.Inject(slackdouble.Fault{Method: "chat.postMessage", Cut: true, Accept: true})
	o.slack.Inject(slackdouble.Fault{Method: "chat.postMessage", Status: http.StatusServiceUnavailable, Times: 3})
	o.slack.Inject(slackdouble.Fault{Method: "chat.update", RetryAfter: 20 * time.Second})
	o.slack.Inject(slackdouble.Fault{Method: "chat.update", Word: "invalid_blocks"})
	o.orders.Hang(2)
	time.Sleep(7 * time.Minute)

	check(o.t, o.slack.DeleteMessage(anna.channel, anna.card("orders")))
	time.Sleep(3 * time.Minute)

	o.slack.Inject(slackdouble.Fault{Method: "chat.update", Word: "edit_window_closed"})
	anna.press(anna.card("orders"), "Acknowledge")
	time.Sleep(2 * time.Minute)

	card := anna.card("orders")
	o.slack.Inject(slackdouble.Fault{Method: "views.open", Word: "expired_trigger_id"})
	o.slack.Revoke("files:write")
	anna.press(card, "More")
	anna.follow("Wrong diagnosis", "Full lists")

	o.slack.LockThread(anna.channel, card)
	o.orders.Hang(0)
	time.Sleep(6 * time.Minute)

	o.slack.Archive(anna.channel)
	crash(o.billing)
	time.Sleep(5 * time.Minute)
	o.get("/-/ready")

	o.slack.Inject(slackdouble.Fault{Method: "chat.postMessage", Word: "invalid_auth", Times: 2})
	o.fire(newLagAlert("mailer"))
	o.get("/-/ready")
	time.Sleep(5 * time.Minute)

	o.slack.Archive(slackdouble.SearchChannel)
	o.fire(newAlert("KafkaBrokerDown", labels{"broker_id": "3"}))
	time.Sleep(12 * time.Minute)
	o.get("/-/ready")
}

// playBlind takes away the collector, Alertmanager and the sight of the groups.
func playBlind(o *office) {
	anna := o.anna()
	o.startWarm()

	o.collector.change(func() { o.collector.isBroken = true })
	lag := o.fire(newLagAlert("orders"))
	anna.command("billing")
	o.request(http.MethodPost, "/api/v1/diagnose", apiToken, "")
	time.Sleep(2 * time.Minute)
	o.collector.change(func() { o.collector.isBroken = false })
	o.resolve(lag)

	o.alertmanager.isAway.Store(true)
	o.billing.Hang(2)
	time.Sleep(4 * time.Minute)
	anna.command("silence billing 1h")
	anna.follow("Silence")
	anna.command("status")
	o.get("/-/ready")
	time.Sleep(3 * time.Minute)

	o.alertmanager.isAway.Store(false)
	time.Sleep(2 * time.Minute)

	var unseen []diagnose.CoverageGap
	for _, group := range []string{"billing", "mailer", "orders"} {
		unseen = append(unseen, diagnose.CoverageGap{Name: group, Reason: diagnose.GapTimeout, Since: time.Now()})
	}
	o.collector.change(func() { o.collector.unseen = unseen })
	time.Sleep(8 * time.Minute)
	anna.command("status", "list", "is Kafka ok?")

	o.collector.change(func() { o.collector.unseen = nil })
	time.Sleep(6 * time.Minute)
}

func playAPI(o *office) {
	o.startWarm()
	o.CreateTopic("refunds", 3, 1)
	o.orders.Hang(2)
	time.Sleep(4 * time.Minute)

	questions := []string{
		``, `{"group": "orders", "since": "30m"}`, `{"topic": "invoices"}`, `{"broker": 2}`,
		`{"group": "ordrs"}`, `{"cluster": "prd"}`, `{"since": "soon"}`, `{"colour": "red"}`, `{} {}`,
	}
	for _, question := range questions {
		o.request(http.MethodPost, "/api/v1/diagnose", apiToken, question)
	}

	o.get("/api/v1/incidents", "/api/v1/incidents?since=1h&cluster=prod", "/api/v1/incidents?limit=x")
	o.get("/api/v1/incidents/id1", "/api/v1/incidents/none", "/api/v2")
	o.get("/api/v1/changes", "/api/v1/changes?group=orders&since=1h", "/api/v1/changes?since=x")
	o.get("/-/healthy", "/-/ready", "/webhook/alertmanager", "/")

	o.request(http.MethodGet, "/api/v1/incidents", "wrong", "")
	o.request(http.MethodPut, "/-/reload", "wrong", "")
	o.request(http.MethodPost, "/webhook/alertmanager", "", `{"alerts": 3}`)
}

// playPagesOnly runs without Slack.
func playPagesOnly(o *office) {
	o.config.WithoutSlack = true
	o.config.Channel = ""
	o.config.Call.Who = nil
	o.startWarm()

	crash(o.orders)
	time.Sleep(5 * time.Minute)
	o.restartAfter(time.Minute)
	o.get("/-/ready", "/api/v1/incidents")

	o.orders.Join(2)
	time.Sleep(8 * time.Minute)
}
