// Package memory keeps what the collector knows across restarts, and hands it what people have said of their groups.
// [Episodes] stores what groups went through and their schedules, [ChangeLogs] what has changed in each cluster, and
// [Overrides] jobs, ignored groups and planned work.
package memory

import "github.com/kafka-oncall/kafka-oncall/bot/env"

// Deps are the neighbours of Episodes, ChangeLogs and Overrides.
type Deps struct {
	env.Env
	Collector env.Collector
}
