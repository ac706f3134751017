// Package readkafka is the bot's only way to Kafka, and it can only read.
//
// [Client] has one method for each question. The franz-go client and its kadm
// wrapper stay private to this package, and know only the API keys that read. So
// neither a collector nor a mistake here can write, join a group or commit.
//
// Admin reads go through kadm (admin.go and admin_groups.go). The others are raw
// requests to one named broker each, which franz-go neither splits nor rewrites.
// docs/adr/0012 gives the reason for each of them.
//
// Fetches carry no session (id 0, epoch -1) and no group: reading the offsets
// topic never takes a slot of the fetch session cache that may be under
// diagnosis.
package readkafka
