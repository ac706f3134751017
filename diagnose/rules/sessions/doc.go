// Package sessions judges what brokers show of their fetch session caches: a burst after
// a restart, clients that push each other out, and faults that look like either.
//
// errors.go tells what each error's session was lost to, and episode.go groups the errors in time. cache.go
// measures the span that is judged, and clues.go lists what excludes a class, once for all of them.
package sessions
