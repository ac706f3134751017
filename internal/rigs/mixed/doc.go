// Package mixed measures kafka-oncall on a cluster that looks like production: many groups
// with default client settings, most of them healthy and odd, some with a fault.
//
// [NewPlan] draws the groups and fixes what is right for each, [Play] runs them and asks a
// kafka-oncall binary, [Replay] asks another binary about the recordings, and [Score] judges
// the answers. [PlayChannel] reads what the bot posts instead. The product is known only by its
// command line, API and JSON.
//
// The scenario [Matrix] is only offered here. Package matrix draws, plays and scores it.
package mixed
