package classpages

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// An advice is a step that the page's incident doesn't get, without any incident's names and numbers.
type advice struct {
	title string
	// conditions has one entry for each step with this title.
	conditions []string
	warnings   []string
}

// word says when to do what. A condition that opens the title joins the others.
func (a advice) word() string {
	when, what := "If "+strings.Join(a.conditions, ", or if "), a.title
	if len(a.conditions) == 0 {
		when = "Depending on what the bot can see"
	} else if also, rest, ok := strings.Cut(what, ", "); ok && strings.HasPrefix(also, "If ") {
		when, what = when+", and "+strings.TrimPrefix(also, "If "), rest
	}
	return when + ": **" + say.Lower(what) + ".**"
}

// writeOtherCases gives a line to each step that the page's incident doesn't get.
func (p *page) writeOtherCases(own []step) {
	var lines []string
	for _, a := range p.collectAdvice(own) {
		lines = append(lines, strings.Join(append([]string{a.word()}, a.warnings...), "\n  - "))
	}
	writeList(&p.text, "## In other cases", lines)
}

func (p *page) collectAdvice(own []step) []advice {
	var all []advice
	for _, def := range p.book.Steps {
		if slices.ContainsFunc(own, func(s step) bool { return s.def.Title == def.Title || p.wordTitle(s.def) == p.wordTitle(def) }) {
			continue
		}
		title := p.checkGeneral(def, p.wordTitle(def))
		i := slices.IndexFunc(all, func(a advice) bool { return a.title == title })
		if i < 0 {
			i, all = len(all), append(all, advice{title: title, warnings: p.wordWarnings(def)})
		}
		if condition := p.wordCondition(def); condition != "" {
			all[i].conditions = append(all[i].conditions, condition)
		} else if len(own) == 0 {
			all[i].conditions = append(all[i].conditions, "the error brings no step of its own")
		}
	}
	return all
}

func (p *page) wordTitle(def playbooks.StepDef) string {
	return cmp.Or(titles[p.key(def.ID)], generalise(def.Title))
}

// wordWarnings returns what one must know before a step that touches data.
func (p *page) wordWarnings(def playbooks.StepDef) []string {
	if !touchesData(def) {
		return nil
	}
	// The line shows no command, so the sentences on its options would be about nothing.
	undo := slices.DeleteFunc(splitSentences(p.book.Undo(def)), func(s string) bool { return strings.Contains(s, "--execute") })
	warnings := []string{def.Words(), strings.Join(undo, " ")}
	if def.Avoid != nil {
		warnings = append(warnings, def.Avoid.Text+" "+def.Avoid.Why)
	}
	for i, w := range warnings {
		warnings[i] = p.checkGeneral(def, generalise(w))
	}
	return slices.DeleteFunc(warnings, func(w string) bool { return w == "" })
}

// checkGeneral returns the text, and reports a value that is left in it.
func (p *page) checkGeneral(def playbooks.StepDef, text string) string {
	if strings.Contains(text, "{") {
		p.failf("step %s says %q: add words without values to titles or nouns", def.ID, text)
	}
	return text
}

// particulars are the parts of a sentence that only say when, where or how much.
var particulars = regexp.MustCompile(` \([^()]*\{[^()]*\)|\{on_host\}|\{session_log_needs\}| (at|before|around|from) \{\w+ed_at\}`)

// generalise words a playbook's template without values.
func generalise(template string) string {
	return nouns.Replace(particulars.ReplaceAllString(oneLine(template), ""))
}

// nouns stand for values. Of two phrases that begin at the same place, the earlier one counts.
var nouns = strings.NewReplacer(
	"the log of `{who}`", "the consumer's log",
	"`group.id={group}`", "this `group.id`",
	"the consumers of `{group}`", "the consumers",
	"`{who}`", "the consumer",
	"`{client}`", "the consumer",
	"broker {broker}", "the broker",
	"group `{group}`", "the group",
	"`{group}`", "the application",
	"{group}", "the group",
	"topic `{topic}`", "the topic",
	"`{topic}`", "the topic",
	"{topic}", "the topic",
	"{partition}", "the partition",
	"{stack_dump}", "a thread dump",
	"{unread}", "that source",
	"{suspect}", "that library",
	"with `--to-offset {offset}`", "to its former offset",
	"everything below {log_start} has", "the record there has",
	"the {to_read} records", "the records",
	"Their {to_read} records", "Their records",
	"Up to {to_read} records", "Some records",
	"reads {to_read} records", "reads all records that are left",
	"`{internal}` needs {partitions} partitions", "An internal topic has the wrong number of partitions",
)

// titles word the steps whose own title makes no sense without its values, by "class: step id".
var titles = map[string]string{
	"broker-down: wait-for-the-restart":                 "Watch the broker's log, and start it if it isn't back soon",
	"broker-down: start-it-on-host":                     "Read the end of the broker's `server.log`, then start it",
	"cache-saturated: biggest-group":                    "Ask whether that group needs all its consumers",
	"cache-thrash: wait-for-the-second-wave":            "Wait for a second wave of evictions before you restart brokers",
	"cache-thrash: tell-them-apart":                     "Rule out a routing fault before you enlarge the cache",
	"client-unreachable: look-at-the-network-of-host":   "Check the network between the consumer and the brokers",
	"controller-trouble: look-at-the-controller":        "Check that this controller is running",
	"dead-session-turnover: raise-slots-for-newcomers":  "If those clients must stay, raise `max.incremental.fetch.session.cache.slots`",
	"disk-full: replace-the-disk":                       "Check the broker for I/O errors on that directory",
	"epoch-mismatch: look-at-the-version":               "Look up its version of `kafka-clients`",
	"follower-churn: stop-the-restarts":                 "Read their `server.log` for why they restarted",
	"kafka-unreachable: check-the-name":                 "Check that name",
	"kafka-unreachable: check-this-machine":             "Check whether Kafka runs on this machine, on that port",
	"lag-stable-group: add-consumers":                   "Add as many consumers as it needs to catch up",
	"leaking-client: update-the-client":                 "Upgrade that client, or stop it",
	"offset-out-of-range: resume-where-it-stopped":      "If the consumers have stopped, shut them down and reset their offsets to the time that the card names",
	"open-transaction: see-whose-it-is":                 "Check which producer began the transaction",
	"poll-interval-static: dump-the-next-owner":         "Take a thread dump of that consumer before you restart it",
	"poll-interval-static: confirm-in-the-log":          "Search the consumer's log for its poll timeout",
	"poll-interval-static: cap-the-batch":               "Lower `max.poll.records` to what fits",
	"poll-interval-static: scale-the-batch":             "Lower `max.poll.records` by an estimate",
	"poll-interval-static: more-time":                   "Raise `max.poll.interval.ms` to 1.5 times the slow poll",
	"poll-interval: dump-the-next-owner":                "Take a thread dump of that consumer before you restart it",
	"poll-interval: tell-them-apart":                    "Search the consumer's log for its poll timeout",
	"poll-interval: cap-the-batch":                      "Lower `max.poll.records` to what fits into half of the limit",
	"poll-interval: restart-the-last-consumer":          "Take a thread dump of it, then restart it",
	"process-gone: read-the-last-log":                   "Read the log of the pod's previous container",
	"records-expiring: send-them-again":                 "Ask the producers to resend them",
	"removed-by-admin: bring-them-back":                 "Check why they aren't back",
	"session-timeout: read-the-client-log":              "Search the consumer's log for its session timeout",
	"session-timeout: long-collections":                 "Read the consumer's GC log",
	"session-timeout: compare-with-the-session-timeout": "Compare the pause with the group's session timeout",
	"session-timeout: default-session":                  "Raise `session.timeout.ms` to Kafka's default",
	"share-lock-short: smaller-batches":                 "Lower `max.poll.records`, and set `share.acquire.mode=record_limit`",
	"stuck-partition: resume-at-log-start":              "Stop the consumers, and reset the partition to its oldest record",
	"streams-not-ready: create-the-topic":               "Create that topic",
	"streams-not-ready: fewer-copies":                   "Lower its `replication.factor` to the number of brokers",
	"streams-not-ready: list-the-acls":                  "List the ACLs that match that topic",
	"throttled-client: raise-it-where-it-is-set":        "Raise `consumer_byte_rate` where it is set, once you know that it applies",
	"topic-missing: check-the-deleted-topic":            "Check whether that topic exists, and who deleted it",
	"undecided: wait-for-more":                          "Ask again at the time that the card names",
	"undecided: check-my-route":                         "Check the bot's route to that broker",
	"undecided: follow-the-sign":                        "Check what the card names to find the cause",
	"undecided: get-what-decides":                       "Check what the card names to find the cause",
	"unexplained-alert: check-the-outlier":              "Check what changed for it",
	"unowned-partition: wait-for-a-consumer":            "Wait, and check the service that reads the topic if none does",
}
