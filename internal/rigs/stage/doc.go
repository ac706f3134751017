// Package stage has what the rigs mixed, matrix and fetchcache share. It knows none of their plans.
//
// [Up] starts a cluster with a [Producer] and a clock. A [Server] is a kafka-oncall binary that runs beside it, a
// [Thread] is what its Slack showed, and a [Bar] is a demand on that. libraries/ pins the client libraries that more
// than one rig builds.
package stage
