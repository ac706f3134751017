//go:build same

package same

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// startWithOutage returns the card of orders, whose consumers hang.
func (o *office) startWithOutage() (card string) {
	o.startWarm()
	o.orders.Hang(2)
	time.Sleep(4 * time.Minute)

	return o.anna().card("orders")
}

func playButtons(o *office) {
	anna := o.anna()
	card := o.startWithOutage()
	lag := o.fire(newLagAlert("orders"))

	anna.press(card, "Acknowledge", "Unacknowledge", "Skip", "Done → next", "More")
	anna.follow("Full lists", "Postmortem", "Wrong diagnosis")
	anna.submit(labels{"What was it really?": "Something else", "How do you know?": "password=hunter2 was wrong"})
	anna.follow("Show everything")

	anna.follow("Silence…")
	anna.submit(labels{"For how long?": "30m", "Why?": "the database is down"})
	anna.command("list", "undo")
	anna.follow("Undo")

	for _, offer := range []string{"It's a job…", "Ignore this group…", "Nothing is wrong…", "Resolve…"} {
		anna.press(card, "More")
		anna.follow(offer)
	}
	anna.follow("Resolve", "Undo")

	anna.press(card, "More")
	anna.follow("Wrong diagnosis")
	anna.submit(labels{"What was it really?": "Nothing is wrong"})

	anna.follow("Silence…")
	anna.submit(labels{"For how long?": "30m"})
	time.Sleep(32 * time.Minute)

	anna.press(card, "Check again")
	o.orders.Leave(2)
	o.orders.Join(2)
	o.resolve(lag)
	time.Sleep(10 * time.Minute)
}

func playCommands(o *office) {
	anna := o.anna()
	o.addReader("orders-eu", "purchases-eu")
	o.startWithOutage()

	anna.command("", "help", "status", "list", "history", "history orders", "postmortem orders", "postmortem", "group")
	anna.command("why is orders lagging?", "ordrs", "--group billing 30m", "group nobody", "orders in staging")
	anna.command("who reads invoices?", "invoices-1", "b2", "did broker 2 restart overnight?", "broker 9", "billing since 2am")
	anna.command("what happened last night?", "what happened in the last hour?", "what changed in orders since 3d", "what changed?")
	anna.command("UNKNOWN_MEMBER_ID", "error 71", "what does UNKNOWN_MEMBER_ID mean?", "CommitFailedException", "max.poll.records")
	anna.command("playbook", "playbook restart burst", "playbook nonsense", "make me a sandwich", "orders and billing")

	anna.command("playbook UNKNOWN_MEMBER_ID")
	anna.confirm()
	anna.command("group order")
	anna.confirm()

	anna.command("billing")
	anna.follow("More", "Show everything", "Share")
	anna.say("", "status", "help", "mailer", "list", "", "thanks", "ack orders", "postmortem orders")
}

func playThread(o *office) {
	anna := o.anna()
	card := o.startWithOutage()

	anna.say(card, "can I sleep?", "is data lost? any duplicates?", "who else is affected?", "since when? has this happened before?")
	anna.say(card, "is it fixed? how far behind?", "why? is it Kafka or us?", "should I restart?", "should I scale or roll back?")
	anna.say(card, "playbook", "check again", "what about billing?", "what changed?", "", "since 30m", "UNKNOWN_MEMBER_ID")
	anna.say(card, "that was my release, ben is rolling it back", "thanks", "what is the weather?", "postmortem", "history", "help")
	anna.say(card, "I'm on it", "I'm on it", "unack", "done", "silence 30m")
	anna.follow("Silence")
	anna.say(card, "unmute", "list")

	o.orders.Hang(0)
	time.Sleep(6 * time.Minute)
	anna.say(card, "is it fixed?", "can I sleep?", "resolve")
}

func playLogs(o *office) {
	anna := o.anna()
	o.startWarm()

	o.orders.Hang(2)
	time.Sleep(45 * time.Second)
	o.orders.Leave(2)
	line := fmt.Sprintf("%%4|%d.000|MAXPOLL|consumer-orders-1#consumer-1| [thrd:main]: "+
		"Application maximum poll interval (300000ms) exceeded by 248ms", time.Now().Unix())
	time.Sleep(3 * time.Minute)

	card := anna.card("orders")
	anna.press(card, "Paste log…")
	anna.submit(labels{"Log lines of group orders": line})
	anna.say(card, line, "```\nnothing of interest\nsasl.password=hunter2\n```")

	log := slackdouble.File{Name: "pod-1.log", Content: []byte(line + "\n")}
	image := slackdouble.File{Name: "screen.png", Content: []byte("\x89PNG\r\n\x1a\n\x00\x00")}
	anna.sayWithFiles(card, "here", log, image)
	anna.sayWithFiles("", "", log)

	anna.useShortcut(card, line)
	anna.useShortcut("", "look at this", log)
	anna.useShortcut("", "good morning")
	anna.command(line)
	time.Sleep(2 * time.Minute)
}

func playIncidentCommands(o *office) {
	anna := o.anna()
	card := o.startWithOutage()

	anna.command("ack", "unack orders", "ack billing", "silence orders 9 days", "undo", "ignore nobody", "ack orders and silence 1h")

	orders := []string{
		"silence orders 1h",
		"maintenance orders and bill* and broker 3 for 2h",
		"orders is a nightly job",
		"ignore orders for 2 days",
		"ignore topic mails",
		"resolve orders",
		"nothing is wrong",
	}
	for _, order := range orders {
		anna.command(order)
		anna.confirm()
		anna.command("list", "undo")
		anna.follow("Undo")
		time.Sleep(time.Minute)
	}

	anna.say(card, "maintenance for 10m")
	anna.confirm()
	anna.command("mailer is a job")
	anna.confirm()
	o.restartAfter(time.Minute)
	time.Sleep(12 * time.Minute)
}

// playExpected gives each answer of the form Expected.
func playExpected(o *office) {
	anna := o.anna()
	card := o.startWithOutage()

	for _, answer := range []string{"planned", "job", "false_alarm", "retired"} {
		anna.press(card, "Expected…")
		anna.submit(labels{"What is it?": answer, "What is going on?": "a backfill"})
		anna.command("undo")
		if answer != "retired" {
			anna.follow("Undo")
		}
		time.Sleep(2 * time.Minute)
	}

	time.Sleep(16 * time.Minute)
	o.orders.Hang(0)
	time.Sleep(3 * time.Minute)

	anna.command("maintenance")
	anna.submit(labels{"What does it cover?": "billing, topic mails, broker 3"})
	o.billing.Hang(2)
	time.Sleep(4 * time.Minute)
	anna.command("list")
}
