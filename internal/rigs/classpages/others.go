package classpages

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// maxUngrouped is how many other steps read well as one list.
const maxUngrouped = 4

// stackedCondition matches a condition of more than one clause.
var stackedCondition = regexp.MustCompile(`, (and|or) |\(`)

// needsCard matches a sentence that has a value, speaks as the bot, or points to the card's command.
var needsCard = regexp.MustCompile(`\{|\bI\b|^This `)

// writeOtherCases gives a line to each step that the page's incident doesn't get.
func (p *page) writeOtherCases(own []step) {
	others := slices.DeleteFunc(slices.Clone(p.book.Steps), func(def playbooks.StepDef) bool {
		return slices.ContainsFunc(own, func(s step) bool {
			return s.def.Title == def.Title || p.wordTitle(s.def) == p.wordTitle(def) || s.def.ID+"-on-host" == def.ID
		})
	})
	if len(others) == 0 {
		return
	}
	p.printf("\n## In other cases\n\nYour card may have other steps. `kafka-oncall playbooks show %s` prints them in full.\n", p.rule.Class)
	all := situations[p.rule.Class]
	if all == nil {
		p.writeChoices(others, p.listPlainChoices(others, len(own) > 0))
		return
	}
	placed := map[string]bool{}
	for _, s := range all {
		p.printf("\n### %s\n", s.heading)
		p.writeParagraph(s.intro)
		p.writeChoices(others, s.choices)
		for _, c := range s.choices {
			placed[c.id] = true
		}
	}
	for _, def := range others {
		if !placed[def.ID] {
			p.failf("step %s is in none of its situations", def.ID)
		}
	}
}

// listPlainChoices words the other steps of a class without situations by their exact conditions.
func (p *page) listPlainChoices(others []playbooks.StepDef, hasOwn bool) []choice {
	var choices []choice
	for _, def := range others {
		when := p.wordCondition(def)
		if when == "" && !hasOwn {
			when = "your error isn't listed above"
		}
		if when == "" || stackedCondition.MatchString(when) || strings.HasPrefix(p.wordTitle(def), "If ") || len(others) > maxUngrouped {
			p.failf("step %s doesn't read well in a plain list: give the class situations", def.ID)
		}
		choices = append(choices, choice{def.ID, when})
	}
	return choices
}

// writeChoices lists steps. Those with the same title share a line.
func (p *page) writeChoices(others []playbooks.StepDef, choices []choice) {
	var defs []playbooks.StepDef
	whens := map[string][]string{}
	for _, c := range choices {
		i := slices.IndexFunc(others, func(def playbooks.StepDef) bool { return def.ID == c.id })
		if i < 0 {
			p.failf("a situation names %s, which is no step, or one that the page's incident gets", c.id)
			continue
		}
		title := p.wordTitle(others[i])
		if whens[title] == nil {
			defs = append(defs, others[i])
		}
		whens[title] = append(whens[title], c.when)
	}
	var lines []string
	for _, def := range defs {
		lines = append(lines, p.wordChoice(def, strings.Join(slices.Compact(whens[p.wordTitle(def)]), ", or if ")))
	}
	p.writeParagraph("- " + strings.Join(lines, "\n- "))
}

// wordChoice says when to do what, and what to make of the result, without any incident's names and numbers.
func (p *page) wordChoice(def playbooks.StepDef, when string) string {
	title := p.checkGeneral(def, p.wordTitle(def))
	if title == "Nothing to do" {
		title = "There is nothing to do"
	}
	line := "**" + title + ".**"
	if when != "" {
		line = "If " + when + ", **" + say.Lower(title) + ".**"
	}
	if warnings := p.wordWarnings(def); len(warnings) > 0 {
		return line + "\n  - " + strings.Join(warnings, "\n  - ")
	}
	if tells := generalise(def.Tells); tells != "" && !needsCard.MatchString(tells) {
		line += " " + tells
	}
	return line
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

// titles word the steps whose own title makes no sense without its values or its card, by "class: step id".
var titles = map[string]string{
	"broker-down: save-the-log":                         "Back up the broker's log directories, then start it",
	"broker-down: start-it-on-host":                     "Read the end of the broker's `server.log`, then start it",
	"broker-down: wait-for-the-restart":                 "Watch the broker's log, and start it if it isn't back soon",
	"cache-near-limit: count-who-fetches":               "Run `kafka-oncall check`, and grant the bot only the ACLs that it prints",
	"cache-saturated: biggest-group":                    "Ask whether that group needs all its consumers",
	"cache-saturated: count-who-fetches":                "Run `kafka-oncall check`, and grant the bot only the ACLs that it prints",
	"cache-thrash: tell-them-apart":                     "Rule out a routing fault before you enlarge the cache",
	"cache-thrash: wait-for-the-second-wave":            "Wait for a second wave of evictions before you restart brokers",
	"client-unreachable: look-at-the-network-of-host":   "Check the network between the consumer and the brokers",
	"controller-trouble: look-at-the-controller":        "Check that this controller is running",
	"dead-session-turnover: add-slots-for-each":         "If those clients must stay, raise `max.incremental.fetch.session.cache.slots`",
	"dead-session-turnover: raise-slots-for-newcomers":  "If those clients must stay, raise `max.incremental.fetch.session.cache.slots`",
	"disk-full: replace-the-disk":                       "Check the broker for I/O errors on that directory",
	"epoch-mismatch: find-the-client":                   "Search the clients' logs for `INVALID_FETCH_SESSION_EPOCH`, and the broker's log for `Possible duplicate request`",
	"epoch-mismatch: look-at-the-version":               "Look up that client's version of `kafka-clients`",
	"follower-churn: stop-the-restarts":                 "Read those brokers' `server.log` for why they restarted",
	"group-metadata-lost: check-offsets-first":          "Check whether the group's offsets are still there, with the command of step 1",
	"kafka-unreachable: check-the-name":                 "Check that the name resolves",
	"kafka-unreachable: check-this-machine":             "Check whether Kafka runs on this machine, on that port",
	"lag-stable-group: add-consumers":                   "Add as many consumers as the group needs to catch up",
	"lag-stable-group: ask-kafka-itself":                "Run `kafka-consumer-groups.sh --describe` twice, and compare `CURRENT-OFFSET` and `LAG`",
	"lag-stable-group: one-slow-partition":              "Check with `kafka-consumer-groups.sh --describe` whether the lag is on a few partitions",
	"leaking-client: update-the-client":                 "Upgrade that client, or stop it",
	"offset-out-of-range: resume-where-it-stopped":      "If the consumers have stopped, shut them down and reset their offsets to the time that the card names",
	"open-transaction: see-whether-it-hangs":            "Check whether `kafka-transactions.sh find-hanging` lists the transaction",
	"open-transaction: see-whose-it-is":                 "Find the transaction's producer with `kafka-transactions.sh describe-producers`",
	"poll-interval-static: cap-the-batch":               "Lower `max.poll.records` until a batch fits into half of `max.poll.interval.ms`",
	"poll-interval-static: confirm-in-the-log":          "Search the consumer's log for its poll timeout",
	"poll-interval-static: dump-the-next-owner":         "Find what blocks that consumer, with a thread dump",
	"poll-interval-static: let-it-catch-up":             "Let the group catch up",
	"poll-interval-static: more-time":                   "Raise `max.poll.interval.ms` to 1.5 times as long as the slow batch took",
	"poll-interval-static: scale-the-batch":             "Lower `max.poll.records` to the estimate on the card",
	"poll-interval: cap-the-batch":                      "Lower `max.poll.records` until a batch fits into half of `max.poll.interval.ms`",
	"poll-interval: dump-the-next-owner":                "Find what blocks that consumer, with a thread dump",
	"poll-interval: let-it-catch-up":                    "Let the group catch up",
	"poll-interval: restart-the-last-consumer":          "Take a thread dump of that consumer before you restart it",
	"poll-interval: tell-them-apart":                    "Search the consumer's log for its poll timeout",
	"process-gone: read-the-last-log":                   "Read the log of the pod's previous container",
	"quiet: check-the-reader":                           "If something should read the topic, check that reader's own status",
	"records-expiring: send-them-again":                 "Ask the producers to resend those records",
	"removed-by-admin: bring-them-back":                 "Check why the removed consumers aren't back",
	"session-timeout: compare-with-the-session-timeout": "Look that timeout up, and compare it with the consumer's longest time between polls",
	"session-timeout: cpu-throttling":                   "Raise or lift its container's CPU limit",
	"session-timeout: default-session":                  "Raise `session.timeout.ms` to Kafka's default of 45 s",
	"session-timeout: long-collections":                 "Read the consumer's GC log",
	"session-timeout: read-the-client-log":              "Search the consumer's log for the line that reports the timeout",
	"share-lock-short: smaller-batches":                 "Lower `max.poll.records`, and set `share.acquire.mode=record_limit`",
	"streams-not-ready: confirm-invalid-partitions":     "Search the application's log for `invalid partitions`",
	"streams-not-ready: create-the-topic":               "Create that topic",
	"streams-not-ready: fewer-copies":                   "Lower the application's `replication.factor` to the number of brokers",
	"streams-not-ready: list-the-acls":                  "List the ACLs that match that topic",
	"streams-not-ready: right-to-create":                "If ACLs keep the application from creating its internal topics, allow it to create them",
	"streams-not-ready: same-partitions":                "In the application's code, call `repartition()` on one of the topics before the join",
	"stuck-partition: resume-at-log-start":              "Stop the consumers, and reset the partition to its oldest record",
	"throttled-client: raise-it-where-it-is-set":        "Raise `consumer_byte_rate` where it is set, once you know that it applies",
	"topic-missing: check-the-dead-letter-topic":        "Check that this topic exists, and has `errors.deadletterqueue.group.enable=true`",
	"topic-missing: check-the-deleted-topic":            "Look for it with `kafka-topics.sh --list`, and ask who deleted it",
	"unclean-election: ask-who-moved-leaders":           "Check whether partitions were reassigned at the time of the election",
	"undecided: allow-reading":                          "Give the bot access to that source",
	"undecided: check-my-route":                         "Check the bot's route to that broker",
	"undecided: connect-prometheus":                     "Give the bot a Prometheus URL, so that it can check broker metrics too",
	"undecided: find-out-why-not":                       "Run `kafka-oncall check` to see why",
	"undecided: follow-the-sign":                        "Check what the card names to find the cause",
	"undecided: get-what-decides":                       "Check what the card names to find the cause",
	"undecided: wait-for-more":                          "Ask again at the time that the card names",
	"under-replicated: list-the-copies":                 "List the partitions with `kafka-topics.sh --describe --under-replicated-partitions`",
	"unexplained-alert: check-the-outlier":              "Check what changed for that broker, topic or group",
	"unowned-partition: wait-for-a-consumer":            "Wait, and if the partition stays unassigned, check the service that reads the topic",
}
