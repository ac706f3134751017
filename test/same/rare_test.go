//go:build same

package same

import (
	"fmt"
	"net/http"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// playCrowd has two clusters, trouble that is older than the bot, and more incidents than one list shows.
func playCrowd(o *office) {
	anna := o.anna()
	o.config.Clusters = append(o.config.Clusters, routing.Cluster{Name: "staging"})
	o.config.MaxNewThreads = 50

	o.mailer.Leave(2)
	time.Sleep(3 * time.Hour)
	o.collector.change(func() { o.collector.began = time.Now() })
	o.startWarm()

	o.request(http.MethodPost, "/api/v1/diagnose", apiToken, "")
	anna.command("", "orders", "orders in staging", "maintenance")
	anna.submit(labels{"What does it cover?": "cluster", "In which cluster?": "staging"})

	for n := range 24 {
		o.fire(newAlert(fmt.Sprintf("QueueFull%d", n), labels{"topic": fmt.Sprintf("queue-%d", n)}))
	}
	anna.command("list", "ack", "silence")
}

// playTopic has the watcher report a topic without writes.
func playTopic(o *office) {
	anna := o.anna()
	o.start()
	time.Sleep(2 * time.Hour)

	since := time.Now()
	o.PauseWrites("mails", since, since.Add(2*time.Hour))
	time.Sleep(20 * time.Minute)

	silent := watcher.Trouble{Found: time.Now(), Reading: incident.Reading{
		Subject:  incident.Subject{Kind: incident.SubjectTopic, Name: "mails"},
		At:       time.Now(),
		State:    diagnose.Unhealthy,
		Sign:     diagnose.Sign{Since: since},
		Class:    diagnose.TopicSilent,
		Urgency:  diagnose.Today,
		Headline: "Topic mails gets no writes",
	}}
	o.collector.change(func() { o.collector.foretold = []watcher.Trouble{silent} })
	time.Sleep(3 * time.Minute)

	anna.command("postmortem", "ignore mailer for ever", "what happened to mails and why?")
	anna.press(anna.card("mails"), "More")
	anna.follow("Ignore this topic")
	anna.confirm()
	time.Sleep(2 * time.Minute)
}

// playDeletions has people delete a reply and a card, and Slack refuse a post for its content.
func playDeletions(o *office) {
	anna := o.anna()
	card := o.startWithOutage()

	for _, reply := range o.slack.Thread(anna.channel, card)[1:] {
		check(o.t, o.slack.DeleteMessage(anna.channel, reply.TS))
	}
	time.Sleep(4 * time.Minute)

	for _, refusal := range []string{"msg_too_long", "invalid_blocks"} {
		o.slack.Inject(slackdouble.Fault{Method: "chat.postMessage", Word: refusal, Times: 2})
		anna.say(card, "why?")
		time.Sleep(time.Minute)
	}

	anna.press(card, "More")
	check(o.t, o.slack.DeleteMessage(anna.channel, card))
	anna.follow("Wrong diagnosis")
	anna.submit(labels{"What was it really?": "Something else"})
	time.Sleep(3 * time.Minute)
}
