package facts_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// The forms are the libraries' own defaults; a name that somebody chose tells nothing.
func TestLibraryByIDs(t *testing.T) {
	for _, tc := range []struct {
		client, member, protocol string
		want                     diagnose.Library
	}{
		{"consumer-orders-1", "consumer-orders-1-0b1c", "classic", diagnose.LibraryJava},
		{"consumer-12", "consumer-12-0b1c", "classic", diagnose.LibraryJava}, // before Kafka 2.4
		{"billing-StreamThread-2-consumer", "x", "classic", diagnose.LibraryJava},
		{"connector-consumer-sink-0", "x", "classic", diagnose.LibraryJava},
		{"consumer-other-1", "x", "classic", ""}, // another group's name: chosen by hand
		{"consumer-orders-a", "x", "classic", ""},
		{"rdkafka", "rdkafka-0b1c", "classic", diagnose.LibraryLibrdkafka},
		{"rdkafka-orders", "x", "classic", ""},
		{"kgo", "kgo-0b1c", "classic", diagnose.LibraryFranzGo},
		{"sarama", "sarama-0b1c", "classic", diagnose.LibrarySarama},
		{"orders@host-1 (github.com/segmentio/kafka-go)", "x", "classic", diagnose.LibraryKafkaGo},
		{"kafka-python-2.0.2", "x", "classic", diagnose.LibraryKafkaPython},
		{"aiokafka-0.14.0", "x", "classic", diagnose.LibraryAiokafka},
		{"kafka-python-orders", "x", "classic", ""},
		{"kafkajs", "x", "classic", diagnose.LibraryKafkaJS},
		{"orders", "orders-0b1c", "classic", ""},
		{"", "", "classic", ""},
		{"orders", "l2/oD3XpQqioVgQwYsBDow", "consumer", diagnose.LibraryLibrdkafka},
		{"orders", "y8jDfzJzR4yzpowUIt0_pw", "consumer", ""}, // Java's own, or the broker's for a client of 3.9
		{"orders", "jswOPjZ_T2GlxDATS09YZQ==", "consumer", diagnose.LibraryFranzGo},
		{"orders", "iVFJu43ySnGPyCpnKz3obA", "consumer", ""},
		{"orders", "l2/oD3XpQqioVgQwYsBDow", "classic", ""},  // the broker makes those
		{"sarama", "l2/oD3XpQqioVgQwYsBDow", "consumer", ""}, // they contradict each other
	} {
		f, g := &facts.Facts{Evidence: &diagnose.Evidence{}}, &diagnose.Group{ID: "orders", Protocol: tc.protocol, Coordinator: -1}
		if got, by := diagnose.Agreed(f.LibraryShown(g, tc.member, tc.client)); got != tc.want || (by == "") != (got == "") {
			t.Errorf("%+v: %q (%s)", tc, got, by)
		}
	}
}

// A census decides only where every connection names one library.
func TestLibraryByCensus(t *testing.T) {
	bot, java, lab := diagnose.Software{Name: diagnose.BotSoftware, Version: "1"}, diagnose.Software{Name: diagnose.JavaSoftware, Version: "4.1.0"}, diagnose.Software{Name: "my-kafka"}
	for _, tc := range []struct {
		name   string
		census []diagnose.Software
		read   diagnose.Reading
		want   diagnose.Library
	}{
		{"one library and the bot", []diagnose.Software{bot, java, {Name: diagnose.JavaSoftware, Version: "3.9.2"}}, synthetic.Ok("jmx"), diagnose.LibraryJava},
		{"bindings of librdkafka", []diagnose.Software{{Name: "confluent-kafka-python", Version: "2.16.0-rdkafka-2.16.0"}, {Name: "librdkafka", Version: "2.16.0"}}, synthetic.Ok("jmx"), diagnose.LibraryLibrdkafka},
		{"two libraries", []diagnose.Software{java, {Name: "kgo"}}, synthetic.Ok("jmx"), ""},
		{"one that names none", []diagnose.Software{java, {Name: "unknown", Version: "unknown"}}, synthetic.Ok("jmx"), ""},
		{"one that is not known here", []diagnose.Software{java, lab}, synthetic.Ok("jmx"), ""},
		{"the bot alone", []diagnose.Software{bot}, synthetic.Ok("jmx"), ""},
		{"not exported", []diagnose.Software{java}, evidencetest.Skipped, ""},
	} {
		b := &facts.Broker{Broker: &diagnose.Broker{ID: 1, SoftwareReading: tc.read, Software: tc.census}}
		f := &facts.Facts{Evidence: &diagnose.Evidence{}, Brokers: []*facts.Broker{b}}
		if got, _ := diagnose.Agreed(f.LibraryShown(&diagnose.Group{ID: "orders", Coordinator: 1}, "x", "x")); got != tc.want {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}
