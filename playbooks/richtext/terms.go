package richtext

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
)

// otherSettings are those that a playbook may name beside the keys in [kafkakeys].
var otherSettings = []string{
	"share.record.lock.duration.ms", "share.delivery.count.limit", "errors.deadletterqueue.topic.name",
	"errors.deadletterqueue.group.enable", "errors.tolerance", "producer.override.max.request.size",
	"follower.replication.throttled.rate", "max.message.bytes", "flush.messages", "message.timestamp.type", "allow.everyone.if.no.acl.found", "retention.bytes",
	"retention.ms", "print.key", "print.value", "kafka.request.logger", "consumer.session.timeout.ms", "streams.session.timeout.ms",
	"consumer.heartbeat.interval.ms", "consumer_byte_rate", "spec.kafka.config",
}

// kafkaTerm is a word that may be an error code, or a setting with or without a value.
var kafkaTerm = regexp.MustCompile("^(\\(?)`?(([A-Z]+(?:_[A-Z]+)+|__consumer_offsets)|([a-z]+(?:[._][a-z]+)+)(?:=[\\w-]+)?)`?([).,:;]* ?)$")

// MarkTerms sets the error codes and settings in a rule's sentence as code. Nothing else in
// it is markup, since it holds names from outside.
func MarkTerms(sentence string) Rich {
	var r Rich
	for word := range strings.SplitAfterSeq(sentence, " ") {
		m := kafkaTerm.FindStringSubmatch(word)
		if m == nil || (m[3] == "" && !IsKnownSetting(m[4])) {
			r = AppendSpan(r, Span{Text: word})
			continue
		}

		r = AppendSpan(r, Span{Text: m[1]})
		r = AppendSpan(r, Span{Text: m[2], Style: Code})
		r = AppendSpan(r, Span{Text: m[5]})
	}

	return slices.DeleteFunc(r, func(s Span) bool { return s.Text == "" })
}

// IsKnownSetting reports whether a name is that of a setting which a text may mention.
func IsKnownSetting(name string) bool {
	return kafkaconfig.HasKey(name) || slices.Contains(otherSettings, name)
}
