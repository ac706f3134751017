// Package logs recognises lines of Kafka brokers and clients in log text.
//
//	text, err := logs.Read(r, logs.Options{Now: now})
//
// It takes text as people have it: log4j in any pattern, Spring Boot consoles,
// JSON of many shapes, librdkafka, franz-go, Sarama, kafka-python and kafkajs
// lines, behind the prefixes of docker, kubectl and syslog, with colours, CRLF
// and stack traces. What it finds becomes part of the evidence
// ([diagnose.LogText]); what that means is judged there, since log text is a
// witness and not a judge.
//
// The way of a line: taken out of a JSON export (export.go) or a CSV row (table.go), or cut at [Options.MaxLine] → joined
// with those that a terminal or a mail broke off (held.go) → one pass of a word matcher
// (match.go), which drops nearly all lines → cleaned and, for JSON, flattened (clean.go,
// flatten.go) → its event or error (patterns.go, causes.go) → who and when (fields.go,
// origin.go, stamp.go, clock.go) → weighed against its stack trace (trace.go) → counted (keep.go).
// Beside that, every line counts for the outline of its log (outline.go, listing.go, coverage.go).
//
// An application may log anything, so none of a line's own words leave this package. A finding has the known pattern,
// the exception's class, the time, the place, and Kafka's own names and numbers (names.go, reasons.go, marks.go,
// records.go). stored.go derives the same from the text that earlier releases kept.
//
// Memory is bounded whatever the input: one line, and a fixed number of findings.
package logs
