package logs

import (
	"regexp"
	"strings"
)

// troubleWords let a line through that no pattern knows.
var troubleWords = []string{
	"error", "err]", ": err", "warn", "wrn]", "fatal", "severe", "crit", "exception", "caused by:", "panic:", "%3|", "%4|", " e! ",
	"fail", "unable to", "cannot", "could not", "timed out", "can't", "couldn't", "exited with", "errcode", "err_code",
}

// failure is how a sentence reports one, unlike a setting or a counter with such a name.
var failure = regexp.MustCompile(`(?:^|[\s"\[])(?:[Ff]ailed(?: [a-z]|[:,;]|\.?$)|[Ee]rror(?:: [^N0<]| [a-z])|[Uu]nable to |[Cc]an(?:not|'t) |[Cc]ould(?: not|n't) |[Tt]imed out|i/o timeout|exited with (?:code|status) [1-9]|(?:[Cc]aught|[Uu]ncaught|[Uu]nhandled) exception)|\w(?:Exception|Error)(?: ?:|[({])`)

// reportsFailure finds errors of programs that log without levels, or pass a Kafka client's on at a low one.
func reportsFailure(text, level string) bool {
	text = text[:min(len(text), maxWrapped)]
	return failure.MatchString(text) && (level == "" || aboutKafka.MatchString(text))
}

// routine is what Sarama, kafka-go, franz-go, the Python clients and kafkajs write while all is well.
// The first two have no levels, so applications often pass all their lines on as warnings or errors.
var routine = regexp.MustCompile(strings.Join([]string{
	`Initializing new client|Connected to broker at |Closed connection to broker |Closing Client|Producer shutting down|ClientID is the default of`,
	`client/(?:brokers registered new|metadata fetching metadata|coordinator requesting)|SASL authentication succe|Successful SASL handshake|Completed (?:pre-auth|ApiVersions)`,
	`producer/(?:broker|leader)/\S+ (?:starting up|selected broker|state change to \[(?:open|normal)\])|Session expiration in \d+ ms`,
	`entering loop for consumer group|started (?:heartbeat|commit|partition watcher) for group|selected as leader for group|balancer to assign group|found (?:member|topic/partition): `,
	`assigned member/topic/partitions|joinGroup succeeded|Joined group \S+ as member|Syncing \d+ assignments|sync group finished|initializing kafka reader for|is seeking to offset|committed offsets for group`,
	`beginning (?:to manage the group|autocommit loop|heartbeat loop)|immediate metadata update triggered|balanc(?:ing group|e group member)|assigning partitions`,
	`: connecting to \S+ \[|Connection complete|Probing node \S+ broker version|Broker version identified as|Set configuration api_version|Updat(?:ing subscribed topics|ed partition assignment)`,
	`Elected group leader|Subscribed to topic|group_id is None: disabling auto-commit|\[Consumer\] Starting|switched default partitioner`,
}, "|"))

// isRoutine says that a line is no error, whatever its level.
func isRoutine(text string) bool {
	text = text[:min(len(text), maxWrapped)]
	at := routine.FindStringIndex(text)
	return at != nil && !failure.MatchString(text[at[1]:])
}

// crash is how runtimes, Spring Boot and Flink report an error that nothing caught.
var crash = regexp.MustCompile(`Exception in thread |(?:^| )panic: |Unhandled exception\. |Application run failed|switched from \w+ to FAILED`)
