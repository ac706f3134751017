// Package rules names the cause of a Kafka incident.
//
// [Classify] is pure: no clock, no I/O, no goroutine, no map order. It asks every rule,
// puts causes before the symptoms that they explain, and says what is left open.
//
// The rules stand in families that do not know each other:
//
//   - basics: brokers, partitions, disks, controllers, and groups that nobody reads
//   - sessions: what the brokers' fetch session caches show
//   - groups: the trouble of consumer groups, for which package lost judges who left and why
//   - progress: why a group's partitions stall, lag or lose records
//   - text: what log lines say where there is nothing else
//
// They share package facts, the signs that package health has measured, and two
// tables: diagnose/logs (errors that mean something alone) and diagnose/alertrule (what an
// alert measures). A finding's [diagnose.Scope] holds the partitions and members that its
// words and facts are about.
//
// To follow a verdict: the class's file in its family, then what it calls in facts and health,
// then classify.go, health.go and rank.go, which order the findings as docs/maintainers/specification.md says.
package rules
