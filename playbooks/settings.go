package playbooks

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/kafka/kafkakeys"
)

// otherSettings are those that a playbook may name beside the keys in [kafkakeys].
var otherSettings = []string{
	"share.record.lock.duration.ms", "share.delivery.count.limit", "errors.deadletterqueue.topic.name",
	"errors.deadletterqueue.group.enable", "errors.tolerance", "producer.override.max.request.size",
	"follower.replication.throttled.rate", "max.message.bytes", "flush.messages", "message.timestamp.type", "allow.everyone.if.no.acl.found", "retention.bytes",
	"retention.ms", "print.key", "print.value", "kafka.request.logger", "consumer.session.timeout.ms",
	"consumer.heartbeat.interval.ms", "consumer_byte_rate",
}

// inventedSetting is what a widely read article calls the eviction age. It is a
// constant of 120 s inside the broker (KIP-227 lists it under constants; class
// FetchSessionCache), and Kafka ignores keys it does not know: the advice would
// look applied and do nothing.
const inventedSetting = kafkakeys.Invented

var (
	settingWord = regexp.MustCompile(`\b[a-z]+(?:\.[a-z]+){1,7}\b`)
	// settingNumber finds "setting=5", "setting: 5", "setting to 5".
	settingNumber = regexp.MustCompile(`\b([a-z]+(?:\.[a-z]+){1,7})\b\W{0,2}(?:=|:| to | of )\s*\W?\d`)
	// fileSuffix marks words with dots that are no settings.
	fileSuffix = []string{".sh", ".properties", ".yaml", ".yml", ".json", ".jar", ".log", ".cfg"}
)

// settingNames finds words in s that look like Kafka settings.
func settingNames(s string) []string {
	var out []string
	for _, w := range settingWord.FindAllString(s, -1) {
		if strings.Count(w, ".") < 1 || slices.ContainsFunc(fileSuffix, func(x string) bool { return strings.HasSuffix(w, x) }) {
			continue
		}
		if strings.HasPrefix(w, "e.g") || strings.HasPrefix(w, "i.e") {
			continue
		}

		out = append(out, w)
	}

	return out
}

// kafkaTerm is a word that may be an error code, or a setting with or without a value.
var kafkaTerm = regexp.MustCompile("^(\\(?)`?(([A-Z]+(?:_[A-Z]+)+|__consumer_offsets)|([a-z]+(?:[._][a-z]+)+)(?:=[\\w-]+)?)`?([).,:;]* ?)$")

// markTerms sets the error codes and settings in a rule's sentence as code. Nothing else in
// it is markup, since it holds names from outside.
func markTerms(sentence string) Rich {
	var r Rich
	for word := range strings.SplitAfterSeq(sentence, " ") {
		m := kafkaTerm.FindStringSubmatch(word)
		if m == nil || (m[3] == "" && !knownSetting(m[4])) {
			r = r.with(Span{Text: word})
			continue
		}

		r = r.with(Span{Text: m[1]}).with(Span{Text: m[2], Style: Code}).with(Span{Text: m[5]})
	}

	return slices.DeleteFunc(r, func(s Span) bool { return s.Text == "" })
}

func knownSetting(name string) bool {
	return kafkakeys.Has(name) || slices.Contains(otherSettings, name)
}

// Settings returns the settings that a playbook is about: those that its meaning names, and those that its
// steps have people read or change.
func (p Playbook) Settings() []string {
	texts := []string{p.Meaning}
	for _, s := range p.Steps {
		texts = append(texts, s.Title, s.General.Title, s.Command, s.Diff)
		for _, v := range s.Variants() {
			texts = append(texts, v.Command, v.Diff)
		}
	}

	var names []string
	for _, name := range settingWord.FindAllString(strings.Join(texts, " "), -1) {
		if knownSetting(name) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	return names
}
