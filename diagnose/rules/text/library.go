package text

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// libraryMarks tell a client by its loggers and the form of its errors. Both Python clients name their settings alike.
var libraryMarks = []struct {
	library diagnose.Library
	words   *regexp.Regexp
}{
	{diagnose.LibraryJava, regexp.MustCompile(`org\.apache\.kafka|o\.a\.k\.|\[(?:Consumer|Producer|AdminClient) clientId=`)},
	{diagnose.LibraryLibrdkafka, regexp.MustCompile(`rdkafka|\[thrd:|KafkaError\{|\b(?:Local|Broker): [A-Z]`)},
	{diagnose.LibrarySarama, regexp.MustCompile(`(?i:\[sarama\])|kafka server: |kafka: (?:client has|error while)`)},
	{diagnose.LibraryKafkaGo, regexp.MustCompile(`kafka\.\(\*|\[\d+\](?: [A-Z]\w+){2,}: the `)},
	{diagnose.LibraryKafkaPython, regexp.MustCompile(`aiokafka\.|\bkafka\.(?:errors|conn)\b|\[Error \d+\] \w+Error|KafkaTimeoutError|NoBrokersAvailable`)},
	{diagnose.LibraryKafkaJS, regexp.MustCompile(`KafkaJS\w|"logger":"kafkajs"`)},
}

// findLibrary returns the client that wrote these lines; empty if they don't tell, or are of several.
func (c Scope) findLibrary() (found diagnose.Library) {
	for _, i := range c.at {
		library := findLineLibrary(c.S.All[i])
		if found = cmp.Or(found, library); library != "" && library != found {
			return ""
		}
	}
	return found
}

func findLineLibrary(f diagnose.LogFinding) diagnose.Library {
	for _, mark := range libraryMarks {
		if f.By != "broker" && mark.words.MatchString(f.Sample) {
			return mark.library
		}
	}
	return f.Library("")
}

// clientSettings are Java's settings in the advice on logs, with plain words for clients that lack them. An empty
// librdkafka says that it has Java's name, an empty python that not both clients have such a setting.
var clientSettings = []struct{ java, plain, librdkafka, python string }{
	{"auto.offset.reset", "reset policy", "", "auto_offset_reset"},
	{"bootstrap.servers", "broker list", "", "bootstrap_servers"},
	{"buffer.memory or queue.buffering.max.messages", "producer's buffer size", "queue.buffering.max.messages", ""},
	{"delivery.timeout.ms", "delivery timeout", "", ""},
	{"max.request.size", "producer's limit", "message.max.bytes", "max_request_size"},
	{"partition.assignment.strategy", "assignors", "", "partition_assignment_strategy"},
	{"request.timeout.ms", "request timeout", "socket.timeout.ms", "request_timeout_ms"},
	{"sasl.mechanism", "SASL mechanism", "", "sasl_mechanism"},
	{"security.protocol", "TLS/SASL setup", "", "security_protocol"},
	{"ssl.truststore.location or ssl.ca.location", "client's trusted CAs", "ssl.ca.location", ""},
	{"transaction.timeout.ms", "transaction timeout", "", "transaction_timeout_ms"},
}

// namedSetting is a whole dotted name, or a choice of two, with a word before it that takes the place of an article.
var namedSetting = regexp.MustCompile(`(\b(?:[Tt]he|its|their|wrong) )?([a-z]+(?:\.[a-z]+)+(?: or (?:ssl|queue)(?:\.[a-z]+)+)?)`)

// rewordSettings fits the settings in a text of the tables to a client. It must not be given words from a log.
func rewordSettings(text string, library diagnose.Library) string {
	return namedSetting.ReplaceAllStringFunc(text, func(words string) string {
		article := namedSetting.FindStringSubmatch(words)[1]
		for _, s := range clientSettings {
			if s.java != strings.TrimPrefix(words, article) {
				continue
			}

			switch library {
			case diagnose.LibraryLibrdkafka:
				return article + cmp.Or(s.librdkafka, s.java)
			case diagnose.LibraryKafkaPython:
				if s.python != "" {
					return article + s.python
				}
				fallthrough
			case diagnose.LibrarySarama, diagnose.LibraryKafkaGo, diagnose.LibraryFranzGo, diagnose.LibraryKafkaJS:
				return cmp.Or(article, "the ") + s.plain
			default:
			}
		}

		return words
	})
}
