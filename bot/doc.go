// Package bot is the server between alerts and a Slack thread.
//
// This package holds the API and the wiring. The work is done by the packages below it, one for each loop,
// and the method lead in wire.go shows an alert's way through them.
//
// Nothing is remembered in memory only: a process that is killed at any point
// goes on where the store says.
//
// The server sees its neighbours through small interfaces ([env.Collector],
// [outbox.Poster], [outbox.Responder], [check.Asker]); cmd brings the concrete ones.
package bot
