package lint

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

// summarise writes a file's findings as "line severity check" and its skipped parts as "skipped", and returns their words too.
func summarise(t *testing.T, name, text string, kind Kind, o Options) (summary, words string) {
	t.Helper()
	docs, err := ParseAll(name, []byte(text), kind)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	var out []string
	for _, d := range docs {
		if d.Skipped != "" {
			out, words = append(out, "skipped"), words+d.Skipped+"\n"
		}
		for _, f := range Check(d, o) {
			out, words = append(out, fmt.Sprintf("%d %s %s", f.Line, f.Severity, f.Check)), words+f.Message+" → "+f.Fix+"\n"
		}
	}
	return strings.Join(out, ", "), words
}

type fileCase struct{ name, text, want, says string }

func checkFiles(t *testing.T, o Options, cases []fileCase) {
	t.Helper()
	for _, c := range cases {
		if got, words := summarise(t, c.name, c.text, "", o); got != c.want || !strings.Contains(words, c.says) {
			t.Errorf("%s: %q, want %q with %q\n%s", c.name, got, c.want, c.says, words)
		}
	}
}

func TestGuessedKindThatDoesNotFitIsNotChecked(t *testing.T) {
	const topic = "those of a topic"
	checkFiles(t, Options{}, []fileCase{
		{"a topic.yml", "streams:\n- config: {segment.ms: 60000, cleanup.policy: compact, min.insync.replicas: 2}", "skipped", topic},
		{"a topic with shared keys only.yml", "topics:\n  mail: {compression.type: lz4, min.insync.replicas: 2}", "skipped", topic},
		{"a topic by its value.yml", "mail: {compression.type: producer}", "skipped", topic},
		{"a topic's size.yml", "mail: {replication.factor: 3, num.partitions: 6}", "skipped", topic},
		{"a topic.properties", "compression.type=zstd\nretention.bytes=1000\nflush.ms=5", "skipped", topic},
		{"a topic's key in a broker.properties", "node.id=1\nretention.ms=5\ncleanup.policy=delete\nlog.dirs=/d", "2 warning unknown-key, 3 warning unknown-key", "setting of a topic"},
		{"a topic's key in a producer.properties", "bootstrap.servers=a:1\nacks=all\nretention.ms=5", "3 warning unknown-key", "setting of a topic"},
		{"a broker's overrides.yml", "overrides: {min.insync.replicas: two}", "1 error bad-value", ""},
		{"another program.properties", "bootstrap.servers=a:1\nweb.port=1\nweb.port=2\nweb.root=/", "skipped", "3 of 4 keys are unknown to a Java client"},
		{"a client among its own keys.properties", "bootstrap.servers=a:1\ngroup.id=g\nlinger.ms=x\nweb.a=1\nweb.b=1\nweb.c=1\nweb.d=1", "3 error bad-value", ""},
		{"mostly typos.properties", "group.id=g\nmax.pol.records=1\nsesion.timeout.ms=1", "2 warning unknown-key, 3 warning unknown-key", ""},
		{"an old consumer.properties", "zookeeper.connect=z:1\ngroup.id=g", "skipped", "Scala clients"},
		{"an old producer.properties", "metadata.broker.list=a:1\nproducer.type=sync", "skipped", "Scala clients"},
		{"HOCON without braces.conf", "bootstrap.servers = \"a:1\"\nlinger.ms = 5", "skipped", "HOCON"},
		{"quotes by mistake.properties", "bootstrap.servers = \"a:1\"\nlinger.ms = 5", "1 error bad-value", "quotes"},
		{"a registry.properties", "listeners=http://a:1\nkafkastore.bootstrap.servers=a:1\ndebug=false", "", ""},
		{"Java with a key of librdkafka.properties", "sasl.jaas.config=x\nsasl.mechanisms=PLAIN", "2 warning unknown-key", "Java has sasl.mechanism"},
		{"a client with a broker's key.properties", "bootstrap.servers=a:1\ngroup.id=g\nnum.io.threads=1\nnum.network.threads=1", "3 warning unknown-key, 4 warning unknown-key", "setting of a broker"},
		{"Java's key in a section.conf", "[default]\ngroup.id=g\nvalue.deserializer=a.B", "3 error unknown-key", "it is Java's"},
		{"other sections.ini", "[kafka]\nbootstrap.servers=a:1\nfetch.max.wait.ms=1\n[db]\nhost=a\nuser=b\nname=c", "3 error unknown-key", "refuses to start"},
	})
	if _, err := Parse("a.cfg", []byte("[defaults]\nforks=5\ndebug=true"), ""); !errors.Is(err, ErrKind) {
		t.Errorf("sections alone make no librdkafka client: %v", err)
	}
	if got, _ := summarise(t, "f.yml", "a: {client.id: c, web.port: 1, web.root: /}", Java, Options{}); got != "1 warning unknown-key, 1 warning unknown-key" {
		t.Errorf("with --kind nothing is guessed: %s", got)
	}
}

func TestTextIsReadInItsOwnFormat(t *testing.T) {
	const tools = "services:\n  s:\n    image: confluentinc/cp-kafka:7.6.0\n    command: "
	checkFiles(t, Options{}, []fileCase{
		{"YAML in a variable.yml", service("ui", "SETTINGS: |", "  ui:", "    a:", "      url: x", "      props:", "        linger.ms: 5", "    b:", "      url: y"), "", ""},
		{"with a mistake.yml", service("ui", "SETTINGS: |", "  ui:", "    props:", "      linger.ms: soon"), "8 error bad-value", ""},
		{"flat YAML.yml", "extra: |\n  acks: \"all\"\n  client.id: \"c\"\n", "", ""},
		{"properties.yml", "extra: |\n  client.id=\"c\"\n  acks=all\n", "2 warning bad-value", "quotes"},
		{"a script.yml", "a: {acks: all, client.id: c}\nrun: |\n  cat > a <<END\n  group.id=a\n  END\n  cat > b <<END\n  group.id=b\n  END\n", "skipped", "script"},
		{"a template.properties", "{% if tls %}\nsecurity.protocol=SSL\n{% else %}\nsecurity.protocol=PLAINTEXT\n{% endif %}\nlinger.ms=x", "6 error bad-value", ""},
		{"an empty text.yml", "a:\n  keytab: |-\n        \n  # next\n  config: {linger.ms: x}", "5 error bad-value", ""},
		{"commented out.properties", "group.id=a\n//group.id=b\n;client.id=c", "", ""},
		{"comments.ini", "[default]\n; the test cluster\n;group.id=b\ngroup.id=a", "", ""},
		{"null in Helm values.yml", "config: {log.retention.ms: null, num.io.threads: 8}", "", ""},
		{"a tool with placeholders.yml", tools + "kafka-topics --list\n    environment: {KAFKA_BROKER_ID: none, KAFKA_ADVERTISED_LISTENERS: none}\n  b: {environment: {KAFKA_LISTENERS: 'A://:1'}}", "skipped", "runs a tool"},
	})
}

func TestUnknownKeyIsAWarningOnlyIfMeantForKafka(t *testing.T) {
	const client, broker = "bootstrap.servers=a:1\ngroup.id=g\n", "node.id=1\nlisteners=A://:1\n"
	checkFiles(t, Options{}, []fileCase{
		{"the application's.properties", client + "topic=t\nmail.topic.name=t\nnum.partitions=3\ngroup.id.prefix=p\ngroup.id2=h\nport=1", "", ""},
		{"invented.properties", client + "max.poll.timeout.ms=1", "3 warning unknown-key", ""},
		{"a plugin in Spring's map.properties", "spring.kafka.properties.vault.key.name=k", "", ""},
		{"a block that the application binds.yml", "spring.kafka.producer: {linger.ms: 1, batch.size: 1, client.id: c, max.block.ms: 1, buffer.memory: 1}",
			strings.Repeat("1 advice unknown-key, ", 4) + "1 advice unknown-key", "Spring has no such key"},
		{"a block that Spring binds.yml", "spring.kafka.producer: {acks: all, linger.ms: 1, batch.size: 1, client.id: c, max.block.ms: 1, buffer.memory: 1}",
			strings.Repeat("1 warning unknown-key, ", 4) + "1 warning unknown-key", "Spring has no such key"},
		{"below a plugin's class.properties", "application.id=a\ndefault.value.serde.strict=true\nwindow.size=5\nacks=all", "", ""},
		{"a listener's plugin.properties", broker + "listener.name.a.oauthbearer.oauth.client.id=c\nkafka.rest.enable=true\nlistener.name.a.nope=1", "5 warning unknown-key", ""},
		{"a worker's topics.properties", "offset.storage.topic=o\noffset.storage.segment.bytes=5\nconfig.storage.topics=c", "3 warning unknown-key", ""},
		{"a managed connector.properties", "connector.class=MailSink\nkafka.auth.mode=KAFKA_API_KEY\nmax.poll.records=5", "skipped", ""},
		{"Streams with many keys of clients.properties", "application.id=a\nkey.serializer=a.B\nvalue.serializer=a.B\nmax.block.ms=1", "", ""},
		{"a credential.properties", client + "ssl.password=p", "3 advice unknown-key", ""},
		{"a broker's plugin.properties", broker + "policy.agent.url=u", "", ""},
		{"a broker's words.properties", broker + "log.keep.days=1\ninterval.log.flush=1", "3 warning unknown-key, 4 warning unknown-key", ""},
		{"for the JAAS line.properties", client + "key.serializer=a.B\nsasl.username=u", "4 advice unknown-key", "sasl.jaas.config"},
		{"beside librdkafka's.conf", "sasl.mechanisms=PLAIN\nsasl.username=u\nschema.registry.url=u", "3 advice unknown-key", "has to take it out"},
		{"another word.yml", service("apache/kafka", "KAFKA_NODE_ID: 1", "KAFKA_ADVERTISED_HOST: h", "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1"), "", ""},
	})
}

func TestNoSumFromDefaultsWhereTheFileHasAValue(t *testing.T) {
	checkFiles(t, Options{PerRecord: 20 * time.Millisecond}, []fileCase{
		{"quotes.properties", "group.id=g\nmax.poll.records='9000'", "2 error bad-value, 2 advice poll-budget", "not checked: max.poll.records is not a number"},
		{"a unit.properties", "max.poll.records=20000\nmax.poll.interval.ms=20m", "2 error bad-value, 2 advice poll-budget", "not checked: max.poll.interval.ms is not a number"},
		{"a session with a unit.properties", "session.timeout.ms=3m\nheartbeat.interval.ms=50000\nmax.poll.records=${N}", "1 error bad-value, 3 advice poll-budget", "not checked"},
		{"a request with a comment.properties", "acks=all\ndelivery.timeout.ms=10000\nrequest.timeout.ms=5000 # short", "0 advice poll-budget, 3 error bad-value", "not checked"},
		{"a broker.properties", "node.id=1\ntransaction.state.log.replication.factor=1\ntransaction.state.log.min.isr=one", "0 advice poll-budget, 3 error bad-value", "not checked: no consumer"},
		{"a protocol filled in later.properties", "group.protocol=${P}\ngroup.remote.assignor=range\nmax.poll.records=${N}", "3 advice poll-budget", "filled in later"},
		{"application.yml", "spring.kafka.consumer:\n  max-poll-records: ${BATCH:2000}", "2 advice poll-budget", "not checked: max.poll.records is filled in later"},
		{"a key of the application.properties", "spring.kafka.consumer.group-id=g\nmail.max-poll-records=9000", "0 advice poll-budget", "not checked: the application may set"},
		{"a producer.properties", "bootstrap.servers=a:1\nacks=all", "0 advice poll-budget", "not checked: no consumer"},
		{"silent.properties", "group.id=g", "1 advice poll-budget", "These are the defaults"},
		{"an image with defaults of its own.yml", service("bitnami/kafka:3.4", "KAFKA_CFG_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1"), "5 advice poll-budget, 5 advice min-isr", "unless the image"},
	})
	d, err := Parse("server.properties", []byte("node.id=1\ngroup.min.session.timeout.ms=${MIN}"), "")
	if err != nil {
		t.Fatal(err)
	}
	bounds, _ := d.SessionBounds()
	if got, words := summarise(t, "c.properties", "session.timeout.ms=3000\nheartbeat.interval.ms=500", "", Options{Bounds: bounds}); strings.Contains(got, "session-bounds") {
		t.Errorf("the broker's limit is not known: %s", words)
	}
}

func TestKeyOnTheWrongSide(t *testing.T) {
	const outgoing, wrong = "mp.messaging.outgoing.", "1 warning unknown-key"
	checkFiles(t, Options{}, []fileCase{
		{"incoming.properties", incoming + "mail.key.serializer=a.B", wrong, "an incoming channel ignores this key: it is a setting of a producer → " + incoming + "mail.key.deserializer=…"},
		{"outgoing.yml", "'%prod." + outgoing + "mail': {value.deserializer: a.B}", wrong, "→ %prod." + outgoing + "mail.value.serializer=…"},
		{"the right one is there.properties", incoming + "a.key.serializer=a.B\n" + incoming + "a.key.deserializer=a.C", wrong, "already set in line 2"},
		{"no serializer.properties", outgoing + "a.auto.offset.reset=earliest", wrong, "move it to the consumer's settings"},
		{"for both.properties", "kafka.acks=all\n" + incoming + "a.client.id=c\n" + outgoing + "b.acks=all\n" + incoming + "a.retries=3", "", ""},
		{"dead letters.properties", incoming + "a.acks=all\n" + incoming + "a.failure-strategy=dead-letter-queue", "", ""},
		{"replies.properties", outgoing + "a.group.id=g\n" + outgoing + "a.reply.topic=r", "", ""},
		{"not Kafka's channel.properties", incoming + "a.acks=all\n" + incoming + "a.connector=smallrye-mqtt", "", ""},
		{"Spring's map.properties", "spring.kafka.consumer.properties[value.serializer]=a.B", wrong, "properties[value.deserializer]=…"},
		{"a binding.properties", cloudStream + "bindings.a.producer.configuration.max.poll.records=1", wrong, "a producer ignores"},
		{"Streams.properties", "restore.consumer.linger.ms=1\napplication.id=a", wrong, "a consumer ignores"},
		{"a connector.properties", "producer.override.max.poll.records=1\nconnector.class=a.Sink", wrong, ""},
		{"a worker.env", "CONNECT_CONSUMER_KEY_SERIALIZER=a.B", wrong, "CONNECT_CONSUMER_KEY_DESERIALIZER=…"},
		{"a bridge.yml", strimzi + "KafkaBridge\nspec: {consumer: {config: {acks: 1}}}", "3 warning unknown-key", ""},
		{"Micronaut.yml", "kafka: {producers: {a: {group: {id: g}}}}", wrong, ""},
		{"a prefix of its own.properties", "mail.kafka.consumer.acks=all", "1 advice unknown-key", ""},
	})
}

func TestValueThatAnOlderKafkaTakes(t *testing.T) {
	for _, c := range []struct {
		kind    Kind
		line    string
		version Version
		want    string
	}{
		{Broker, "log.segment.bytes=4096", Version{}, "1 advice bad-value"},
		{Broker, "log.segment.bytes=4096", Version{3, 6}, "1 advice bad-value"},
		{Broker, "log.segment.bytes=4096", newest, "1 error bad-value"},
		{Broker, "log.segment.bytes=13", Version{3, 6}, "1 error bad-value"},
		{Broker, "log.segment.bytes=1048576", Version{}, ""},
		{Java, "client.dns.lookup=default", Version{2, 8}, "1 advice bad-value"},
		{Java, "client.dns.lookup=default", Version{3, 9}, "1 error bad-value"},
		{Streams, "processing.guarantee=exactly_once", Version{4, 0}, "1 error bad-value"},
		{Streams, "topology.optimization=reuse.ktable.source.topics,merge.repartition.topics", Version{}, ""},
	} {
		if got, words := summarise(t, "f.properties", c.line, c.kind, Options{Version: c.version}); got != c.want {
			t.Errorf("%s in %v: %q, want %q\n%s", c.line, c.version, got, c.want, words)
		}
	}
}
