// Package bottest runs a whole server for the tests of its parts, in fake time and through its API alone.
//
// [Rig] has a small stand-in for Slack, and an [Oracle] in place of the collector and the rules. [Real] talks to the
// Slack double through the real client, and [Desk] adds people and stopped groups to that.
package bottest
