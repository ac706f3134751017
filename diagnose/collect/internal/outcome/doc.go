// Package outcome words how a read of Kafka went, as a [diagnose.Reading]: a status, a text that is safe to show,
// and a hint at what to change.
package outcome
