// Package fetchcache measures what the bot says while a fetch session cache fills, thrashes and is fixed.
// It is the rig of `kafka-lab fetch-cache`.
//
// [Play] takes three real brokers through the phases of phases.go, while a kafka-oncall binary gets their alerts and
// is asked in Slack. truth.go samples what really happens, and score.go holds the bot's messages against that.
package fetchcache
