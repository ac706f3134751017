package classpages

import (
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

var (
	firstPerson = regexp.MustCompile(`\bI\b`)
	codeSpan    = regexp.MustCompile("`([^`]+)`")
	// identifier matches a setting, an error code or a call that stands as a word of its own.
	identifier = regexp.MustCompile(`^(\(?)([a-z][a-zA-Z]+(?:\.[a-z][a-zA-Z]+)+|[A-Z]+(?:_[A-Z]+)+|[a-z]+\(\)|acks=all|onPartitionsRevoked|CooperativeStickyAssignor|log-cleaner\.log|time-between-poll-max|\w+PerSec)([).,;:]*)$`)
)

// wordLegend explains the names and the shorthand of a card.
func (p *page) wordLegend(card string) string {
	text := ""
	if legend := legends[p.rule.Class]; legend != "" {
		text = " In this example, " + legend
	}
	if firstPerson.MatchString(card) {
		text += ` "I" is the bot.`
	}
	return text
}

// checkLegend reports a legend that was written for another example.
func (p *page) checkLegend() {
	legend := legends[p.rule.Class]
	rest := strings.Replace(p.text.String(), legend, "", 1)
	for _, name := range codeSpan.FindAllStringSubmatch(legend, -1) {
		if !strings.Contains(rest, name[1]) {
			p.failf("its legend explains %s, which isn't on the page", name[0])
		}
	}
}

// markCode puts identifiers in code font, where they aren't yet.
func markCode(text string) string {
	parts := strings.Split(text, "`")
	for i := 0; i < len(parts); i += 2 {
		words := strings.Split(parts[i], " ")
		for j, word := range words {
			words[j] = identifier.ReplaceAllString(word, "$1`$2`$3")
		}
		parts[i] = strings.Join(words, " ")
	}
	return strings.Join(parts, "`")
}

// legends say what the names in a page's incident are. Each completes "In this example, ".
var legends = map[diagnose.Class]string{
	"access-denied":         "`payments` is a consumer group, and `pay` is the topic that it reads.",
	"anomaly":               "`orders` is the name of the topic.",
	"application-error":     "the headline is the class of the exception, whose message stays in the log.",
	"broker-down":           "`sessions`, `ledger` and `orders` are topics, so `sessions-0` is partition 0 of `sessions`. `billing` is a consumer group.",
	"broker-overloaded":     "`clicks` is the broker's busiest topic.",
	"client-misconfigured":  "`transfers` is the name of a consumer group.",
	"client-unreachable":    "`payments` is a consumer group, and `payments-a` is one of its consumers, on host `10.2.7.31`.",
	"connect-task-failed":   "`east->west.MirrorSourceConnector` is the name of a MirrorMaker 2 connector.",
	"controller-trouble":    "`103` is the node id of one KRaft controller. The cluster still has an active controller.",
	"crash-loop":            "`inventory` is a consumer group, and `inventory-0` is one of its consumers. `stock-updates-0` is partition 0 of the topic `stock-updates`.",
	"disk-full":             "`orders` is the largest topic on the disk.",
	"duplicate-static-id":   "`payments` is a consumer group. Both processes run on the same host, `10.2.7.31`.",
	"epoch-mismatch":        "`acme-client 1` is the name and version of a client library, as the client reports them to the broker.",
	"group-metadata-lost":   "`payments` is a consumer group.",
	"group-without-members": "`fraud-check` is a consumer group.",
	"hot-partition":         "`search` is a consumer group, and `products-0` is partition 0 of the topic `products`.",
	"join-sync-race":        "`payments` is a consumer group, and `payments-c` is one of its consumers, on host `10.2.7.31`.",
	"kafka-unreachable":     "`kafka-1:9092` is the bootstrap server.",
	"lag-stable-group":      "`logstash` is a consumer group, and `errors` is the name of the topic that it reads.",
	"leaking-client":        "`acme-client 1 (1 connection)` means version 1 of a client library named `acme-client`, with one connection to the broker.",
	"limit-reached":         "`workers` is the name of a consumer group.",
	"login-failed":          "`mailer` is the name of a consumer group.",
	"no-coordinator":        "`audit` is the name of a consumer group.",
	"offset-out-of-range":   "both the consumer group and its topic are named `ingest`. `ingest-0` is partition 0 of that topic.",
	"offset-rewound":        "`search` is a consumer group, and `products-0` is partition 0 of the topic `products`.",
	"near-eviction":         "`quotes` is a consumer group, and `consumer-quotes-1` is the client id of its consumers.",
	"open-transaction": "`audit` is a consumer group, and `transfers-1` is partition 1 of the topic `transfers`. " +
		"`ledger-writer` is the transactional id of a producer that writes there.",
	"partitions-offline":   "`payments-2` is partition 2 of the topic `payments`.",
	"poll-interval":        "`invoicing` is a consumer group, and `invoices-0` is partition 0 of the topic `invoices`.",
	"poll-interval-static": "`payments` is a consumer group, and `payments-a` is one of its consumers, on host `10.2.7.31`.",
	"process-gone":         "`orders` is a consumer group. `rdkafka-99b1b989` and `rdkafka-2b2d7503` are its two consumers, named by the start of their member ids.",
	"process-replaced":     "`payments` is a consumer group, and `payments-a` is one of its consumers, on host `10.2.7.31`.",
	"quiet":                "`checkout` is the name of a consumer group.",
	"rebalance-storm":      "`payments` is a consumer group, and `orders` is a topic that it reads.",
	"rebalance-timeout":    "`payments` is a consumer group, and `payments-a` is one of its consumers, on host `10.2.7.31`.",
	"records-expiring":     "`shipping` is a consumer group, and `orders` is the topic that it reads.",
	"removed-by-admin":     "`payments` is a consumer group.",
	"rolling-deploy":       "`payments` is a consumer group.",
	"session-timeout":      "`payments` is a consumer group, and `payments-a` is one of its consumers, on host `10.2.7.31`.",
	"share-lock-short":     "`billing` is a share group, and `bills` is the topic that it reads.",
	"sick-leader":          "`payments` is a consumer group, and `payments-leader` is one of its consumers, on host `10.2.7.31`.",
	"slow-batch":           "`inventory` is a consumer group, and `inventory-0` is one of its consumers. `stock-updates-0` is partition 0 of the topic `stock-updates`.",
	"streams-not-ready":    "`shop` is the name of a Kafka Streams application and of its group. `shop-counts-changelog` is one of its internal topics.",
	"stuck-partition":      "both the consumer group and its topic are named `refunds`. `refunds-0` is partition 0 of that topic, and `refunds-a` is its consumer.",
	"throttled-client":     "`search` is a consumer group, and `search-0` is the client id of its consumer.",
	"topic-missing":        "`shipping` is the name of a consumer group.",
	"topic-silent":         "`invoices` is the name of the topic.",
	"unclean-election":     "`payments-0` is partition 0 of the topic `payments`. Broker 2 was its leader before the election.",
	"undecided":            "`search` is a consumer group, and `prices-0` is partition 0 of the topic `prices`.",
	"under-replicated":     "`orders-0` is partition 0 of the topic `orders`.",
	"unexplained-alert":    "`KafkaMirrorMakerLag` is the name of the alert.",
	"unowned-partition":    "`mailer` is a consumer group, and `receipts-0` is partition 0 of the topic `receipts`.",
}
