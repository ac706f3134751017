package classpages

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var numeral = regexp.MustCompile(`\d+([.,]\d+)*`)

// writeCalculations comes after all that somebody needs in order to act.
func (p *page) writeCalculations(own []step) {
	heading := "## Where the numbers come from"
	for i, s := range own {
		sums := inline(s.view.Arithmetic)
		if sums == "" || touchesData(s.def) {
			continue
		}
		p.writeParagraph(heading)
		heading = ""
		label := fmt.Sprintf("**Step %d:**", i+1)
		if prose := p.wordCalculation(s, sums); prose != "" {
			p.writeParagraph(label + " " + prose)
		} else {
			writeItems(&p.text, label, splitSums(sums))
		}
	}
}

// slotSums matches the calculation of cache slots, which several playbooks share.
var slotSums = regexp.MustCompile(`^(\d+) consumers × 1.25 for deploys \+ 2 × (\d+) followers = (\d+); .* = (\d+); not included: 120 slots \((.+?)\).* → ([\d,]+); about (.+) of heap per broker at (\d+) partitions a session\.?$`)

const slotProse = "This broker has $1 consumers and $2 followers, but the cache needs more slots than it has clients.\n\n" +
	"1. A deploy runs old and new consumers side by side, and a restarted follower briefly holds two sessions: $1 × 1.25 + $2 × 2 = $3 slots.\n" +
	"2. The broker splits its slots among 8 shards, and one can be full while others have room: $3 × 1.5 = $4 slots.\n" +
	"3. The bot rounds up to a multiple of 8, and never advises less than Kafka's default of 1,000. That gives $6.\n\n" +
	"These slots take about $7 of heap per broker, at $8 partitions a session. " +
	"Add 120 slots ($5) if a short-lived client starts every second, because each keeps its slot for at least 120 s."

// wordCalculation returns a step's sums in sentences, if it has any. They must have every number of the sums, so that they can't go stale.
func (p *page) wordCalculation(s step, sums string) string {
	prose := calculations[p.key(s.def.ID)]
	if slotSums.MatchString(sums) {
		prose = slotSums.ReplaceAllString(sums, slotProse)
	}
	if prose == "" {
		return ""
	}
	told := numeral.FindAllString(prose, -1)
	missing := slices.DeleteFunc(numeral.FindAllString(sums, -1), func(n string) bool { return slices.Contains(told, n) })
	if len(missing) > 0 {
		p.failf("the calculation of step %s lacks %s: reword it from %q", s.def.ID, strings.Join(missing, " and "), sums)
	}
	return prose
}

// calculations are by "class: step id".
var calculations = map[string]string{
	"client-unreachable: ride-out-short-gaps": "The longest outage took 10.1 s, and the bot allows for 1.5 times that. " +
		"This is less than Kafka's default of 45 s, so it advises the default, 45000 ms. " +
		"It never advises more than 5 min, because a dead consumer's partitions stay unread for the whole timeout.",
	"coordinator-trouble: longer-session": "The bot takes 3 times the current 6 s. This is less than Kafka's default of 45 s, so it advises the default, 45000 ms. " +
		"It never advises more than the brokers accept, here 30 min.",
	"lag-stable-group: more-partitions": "Producers write 89.9 records/s, and the 2 consumers together read 19.6. " +
		"To catch up, the group should read 1.25 times as fast as they write, which takes 12 consumers. " +
		"But 4 partitions keep only 4 consumers busy, and those would read 39.2 records/s.",
	"poll-interval: scale-the-batch": "The batch of 500 records took up to 5 min 55 s. The bot aims at half of the 5 min limit, to leave room for a slower batch. " +
		"That is enough for 42 % of the records, or 210.",
	"poll-interval: more-time": "About 5 min 55 s passed between two polls. To leave room for a slower batch, the bot allows 1.5 times that. " +
		"This is 8 min 53 s, rounded up to 540000 ms.",
	"records-expiring: keep-them-longer": "The bot multiplies the current retention of 5 min by 2, which gives 600,000 ms.",
	"rolling-deploy: cheaper-deploys": "Kafka's default of 45 s (45000 ms) covers this restart of 2 s. " +
		"For a slow restart the bot advises twice its length, up to the brokers' limit of 30 min. It never advises less than the present timeout, here 6 s.",
	"session-timeout: find-the-pause": "The session timeout is 6 s, and the last heartbeat may be 3 s old when a pause begins. So a pause of 3 s can be enough. " +
		"Kafka doesn't show a client's heartbeat interval, so the bot assumes the default.",
	"session-timeout: longer-session": "The longest pause took 11 s, and the bot would allow for 1.5 times that. " +
		"But after this group's `max.poll.interval.ms` of 12 s the consumer leaves anyway, so it advises 12000 ms.",
	"sessions-disabled: set-the-default": "The bot advises Kafka's default of 1,000 slots, because the clients here need no more than that.",
	"throttled-client: raise-the-quota":  "The bot multiplies the current quota of 10 kB a second by 2, which gives 20 kB.",
}
