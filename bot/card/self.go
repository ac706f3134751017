package card

// SelfAlerts explain, by their names, the shipped rules that are about the bot. No diagnosis of Kafka could.
var SelfAlerts = map[string]string{
	"KafkaOncallDown":               "Prometheus can't scrape any of my replicas, so the rules of rules-bot.yaml can't fire: check the target's error in Prometheus.",
	"KafkaOncallThreadsUndelivered": "Slack doesn't take some of my threads. I keep them and retry; my /-/ready names the channel and the reason.",
	"KafkaOncallChannelClosed":      "I can't post to a configured channel. My /-/ready names it and the fix.",
	"KafkaOncallReplicaDown":        "Prometheus can't scrape one of my replicas, so it may not be able to take over. Read its log.",
	"KafkaOncallNoLeader":           "None of my replicas held the lease, so no incident was opened or updated. Check PostgreSQL.",
	"KafkaOncallCannotStore":        "I couldn't write to my database, so I posted and paged no new incident. My log says why.",
	"KafkaOncallOutageUnpaged":      "I measure an outage that has neither a page nor a reason to hold one back. Run kafka-oncall diagnose, and call its owner yourself.",
	"KafkaOncallSeesNothing":        "Kafka answers, but I can read none of its groups in full. My /-/ready says why.",
	"KafkaOncallReloadFailed":       "I have refused a changed configuration, and run with the last good one. My log names the mistake.",
	"KafkaOncallPagesUndelivered":   "No Alertmanager takes my incidents, so they page nobody. My log has the error.",
	"KafkaOncallAlertmanagerErrors": "Some of my posts to Alertmanager fail, and others get through. My log has the error.",
	UnseenAlert:                     "I can't see groups that I was watching, and won't notice if they stop. My /-/ready says why, and kafka-oncall check what helps.",
}

// IsSelfAlert reports whether an alert is a shipped one about the bot itself, and so about no cluster.
func IsSelfAlert(name string) bool { return SelfAlerts[name] != "" }
