package diagnose

import (
	"regexp"
	"strings"
)

// Library is a family of Kafka clients whose settings have names of their own.
type Library string

// The libraries that evidence can name.
const (
	LibraryJava        Library = "java" // Apache Kafka's own, with Spring, Streams and Connect
	LibraryLibrdkafka  Library = "librdkafka"
	LibraryFranzGo     Library = "franz-go"
	LibrarySarama      Library = "sarama"
	LibraryKafkaGo     Library = "kafka-go" // segmentio/kafka-go
	LibraryKafkaPython Library = "kafka-python"
	LibraryAiokafka    Library = "aiokafka"
	LibraryKafkaJS     Library = "kafkajs"
)

// Libraries lists them, the commonest first.
func Libraries() []Library {
	return []Library{
		LibraryJava, LibraryLibrdkafka, LibraryFranzGo, LibrarySarama, LibraryKafkaGo,
		LibraryKafkaPython, LibraryAiokafka, LibraryKafkaJS,
	}
}

// Library is the family that a census entry belongs to, empty when it is not known.
func (s Software) Library() Library {
	n := strings.ToLower(s.Name)
	switch {
	case n == JavaSoftware:
		return LibraryJava
	case n == "kgo":
		return LibraryFranzGo
	case strings.HasPrefix(n, "sarama"):
		return LibrarySarama
	case n == "kafka-python":
		return LibraryKafkaPython
	}

	for _, prefix := range rdkafkaSoftware {
		if strings.HasPrefix(n, prefix) {
			return LibraryLibrdkafka
		}
	}

	return ""
}

// rdkafkaSoftware begins the census names of librdkafka and its bindings.
var rdkafkaSoftware = [...]string{"librdkafka", "confluent-kafka-", "rdkafka", "node-rdkafka"}

// Witness is one source's word on the library of a member.
type Witness struct {
	Library Library
	// By says what shows it, for people.
	By string
}

// Agreed is what all witnesses say, in the words of the first.
func Agreed(heard []Witness) (Library, string) {
	if len(heard) == 0 {
		return "", ""
	}

	for _, w := range heard[1:] {
		if w.Library != heard[0].Library {
			return "", ""
		}
	}

	return heard[0].Library, heard[0].By
}

// Library is the family that wrote a line. The lines of aiokafka are those of
// kafka-python; its default client id tells.
func (f LogFinding) Library(clientID string) Library {
	for _, lib := range Libraries() {
		if f.By != string(lib) {
			continue
		}
		if lib == LibraryKafkaPython && strings.HasPrefix(clientID, "aiokafka-") {
			return LibraryAiokafka
		}

		return lib
	}

	return ""
}

// defaultClientIDs are the client ids that libraries take when they are given none.
var defaultClientIDs = map[string]Library{
	"rdkafka": LibraryLibrdkafka, "kgo": LibraryFranzGo, "sarama": LibrarySarama, "kafkajs": LibraryKafkaJS,
}

// versionedID is a default client id of the Python libraries: their name and version.
var versionedID = regexp.MustCompile(`^(kafka-python|aiokafka)-\d+\.\d+`)

// javaID is a client id that Java's consumer makes up without a group in it.
var javaID = regexp.MustCompile(`^(consumer-\d+|connector-consumer-.+-\d+|.+-StreamThread-\d+-consumer)$`)

// ClientIDLibrary recognises the client ids that a library makes up. Java's is
// consumer-GROUP-N since 2.4 and consumer-N before, Connect's connector-consumer-NAME-N,
// Streams' APPLICATION-StreamThread-N-consumer.
func ClientIDLibrary(id, group string) Library {
	if lib, ok := defaultClientIDs[id]; ok {
		return lib
	}
	if m := versionedID.FindStringSubmatch(id); m != nil {
		return Library(m[1])
	}
	if strings.HasSuffix(id, "(github.com/segmentio/kafka-go)") {
		return LibraryKafkaGo
	}

	if n, ok := strings.CutPrefix(id, "consumer-"+group+"-"); ok && n != "" && strings.Trim(n, "0123456789") == "" {
		return LibraryJava
	}
	if javaID.MatchString(id) {
		return LibraryJava
	}

	return ""
}

// MemberIDLibrary recognises KIP-848 member ids, which the client makes: 16 random
// bytes in base64. librdkafka uses the alphabet with + and / (in the recorded runs 15 of
// its 28 ids have one, and none of Java's), franz-go the one of URLs with its padding.
// An id without such a sign tells nothing.
func MemberIDLibrary(id string) Library {
	switch {
	case len(id) == 22 && strings.ContainsAny(id, "+/") && !strings.ContainsAny(id, "-_ ."):
		return LibraryLibrdkafka
	case len(id) == 24 && strings.HasSuffix(id, "==") && !strings.ContainsAny(id, "+/ ."):
		return LibraryFranzGo
	default:
		return ""
	}
}

// HasPollLimit says whether the library takes a member out that does not poll in time;
// where the library is not known it may.
func (lib Library) HasPollLimit() bool {
	switch lib {
	case LibraryFranzGo, LibrarySarama, LibraryKafkaGo, LibraryKafkaJS:
		return false
	default:
		return true
	}
}

// BotSoftware is the bot's own entry in the census of client libraries: it
// opens no fetch session and joins no group.
const BotSoftware = "kafka-oncall"

// JavaSoftware is the Apache Kafka client's entry.
const JavaSoftware = "apache-kafka-java"

// Sessionless reports whether a library sends every fetch without a session
// (id 0, epoch −1): librdkafka with its bindings, and Sarama. Sarama 1.26.0 and
// 1.26.1 do the opposite, see [Software.OpensForEachFetch].
func (s Software) Sessionless() bool {
	switch s.Library() {
	case LibraryLibrdkafka, LibrarySarama:
		return !s.OpensForEachFetch()
	default:
		return false
	}
}

// OpensForEachFetch reports whether a library is known to open a new session
// with every fetch: Sarama 1.26.0 and 1.26.1 (IBM/sarama#1644, mended in 1.26.2).
func (s Software) OpensForEachFetch() bool {
	v := strings.TrimPrefix(s.Version, "v")
	return strings.EqualFold(s.Name, "sarama") && (v == "1.26.0" || v == "1.26.1")
}

// Label writes "sarama 1.26.1".
func (s Software) Label() string {
	if s.Version == "" {
		return s.Name
	}
	return s.Name + " " + s.Version
}
