package lint

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// springProperty is a field of Spring Boot's class KafkaProperties.
type springProperty struct {
	// path follows spring.kafka; label is its client, empty for all.
	path, label string
	// kafkaKey is what it sets; empty where only its name is checked.
	kafkaKey string
}

var springClients = []string{"consumer", "producer", "admin", "streams"}

// springFields lists the fields of Spring Boot 2 to 4 by their parent. Kafka's key follows
// an equals sign; a bare one stands for the same words with dots.
var springFields = map[string]string{
	"": `bootstrap-servers=`,
	"consumer": `auto-commit-interval=auto.commit.interval.ms auto-offset-reset= bootstrap-servers= enable-auto-commit=
		fetch-max-wait=fetch.max.wait.ms fetch-min-size=fetch.min.bytes group-id= heartbeat-interval=heartbeat.interval.ms
		isolation-level= key-deserializer= value-deserializer= max-poll-records= max-poll-interval=max.poll.interval.ms`,
	"producer": `acks= batch-size= bootstrap-servers= buffer-memory= compression-type= key-serializer= value-serializer=
		retries= transaction-id-prefix`,
	"admin": `auto-create close-timeout fail-fast modify-topic-configs operation-timeout`,
	"streams": `application-id= auto-startup bootstrap-servers= cache-max-size-buffering cleanup.on-shutdown cleanup.on-startup
		leave-group-on-close replication-factor= state-dir= state-store-cache-max-size`,
	"listener": `ack-count ack-mode ack-time async-acks auth-exception-retry-interval auto-startup change-consumer-thread-name
		client-id concurrency idle-between-polls idle-event-interval idle-partition-event-interval immediate-stop
		log-container-config missing-topics-fatal monitor-interval no-poll-threshold observation-enabled
		only-log-record-metadata poll-timeout type await-async-results-on-stop`,
	"template": `allow-non-transactional close-timeout default-topic observation-enabled transaction-id-prefix`,
	"jaas":     `control-flag enabled login-module`,
}

// springCommonFields stand below spring.kafka and below each client.
const springCommonFields = ` client-id= properties security.protocol= ssl.bundle ssl.key-password=ssl.key.password ssl.protocol=
	ssl.key-store-certificate-chain ssl.key-store-key ssl.key-store-location ssl.key-store-password ssl.key-store-type
	ssl.trust-store-certificates ssl.trust-store-location ssl.trust-store-password ssl.trust-store-type`

// springProperties finds a property by its squashed path.
var springProperties = sync.OnceValue(func() map[string]springProperty {
	out := map[string]springProperty{}
	for parent, fields := range springFields {
		if parent == "" || slices.Contains(springClients, parent) {
			fields += springCommonFields
		}

		for field := range strings.FieldsSeq(fields) {
			name, key, mapped := strings.Cut(field, "=")
			if mapped && key == "" {
				key = strings.ReplaceAll(name, "-", ".")
			}
			out[squash(parent+name)] = springProperty{join(parent, name), parent, key}
		}
	}

	return out
})

// squashedKeys finds the keys of Kafka's clients however their words are joined.
var squashedKeys = sync.OnceValue(func() map[string]string {
	out := map[string]string{}
	for _, name := range names(Streams.roles()) {
		out[squash(name)] = name
	}
	return out
})

var dropSeparators = strings.NewReplacer("-", "", "_", "", ".", "")

// squash makes the kebab, camel and snake spellings of a key equal.
func squash(key string) string { return dropSeparators.Replace(strings.ToLower(key)) }

var (
	withUnit       = regexp.MustCompile(`^(\d{1,9}) *([a-z]+)$`)
	sizeUnits      = map[string]int64{"b": 1, "kb": 1 << 10, "mb": 1 << 20, "gb": 1 << 30}
	springBooleans = map[string]string{"on": "true", "yes": "true", "1": "true", "off": "false", "no": "false", "0": "false"}
)

// convertSpringValue returns what Spring passes to Kafka for a typed property: 3s is 3000,
// 16KB is 16384. What it can't convert stays for the check of values.
func convertSpringValue(name, value string) string {
	v := strings.ToLower(strings.TrimSpace(value))
	var units map[string]int64
	switch {
	case name == "isolation.level":
		return cmp.Or(map[string]string{"readcommitted": "read_committed", "readuncommitted": "read_uncommitted"}[squash(v)], value)
	case name == "enable.auto.commit":
		return cmp.Or(springBooleans[v], value)
	case name == "batch.size", name == "buffer.memory", name == "fetch.min.bytes":
		units = sizeUnits
	case strings.HasSuffix(name, ".ms"):
		if d, err := time.ParseDuration(strings.TrimPrefix(v, "pt")); err == nil {
			return strconv.FormatInt(d.Milliseconds(), 10)
		}
		v = strings.TrimPrefix(v, "p")
		units = map[string]int64{"d": 24 * time.Hour.Milliseconds()}
	}

	if m := withUnit.FindStringSubmatch(v); m != nil && units[m[2]] > 0 {
		n, _ := strconv.ParseInt(m[1], 10, 64)
		return strconv.FormatInt(n*units[m[2]], 10)
	}

	return value
}
