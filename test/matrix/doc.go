// Package matrix measures whether the bot names the timer that evicted a consumer, and whether its advice cures that.
// It is the rig of `kafka-lab matrix`. A [Pair] is one client library with one behaviour.
//
// [Plan.Draw] draws the pairs' timings, [Play] records them on real brokers, and [Run.Score] replays a recording.
// [PlayCures] follows each card, applies its step, and plays the fault again. This rig runs the collectors and rules
// of this checkout and no binary, since it keeps what a watcher saw.
//
// A new pair goes into pairs.go. The consumers are in apps/, and two recorded plays in testdata/.
package matrix
