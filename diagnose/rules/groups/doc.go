// Package groups has the rules about consumer groups.
//
// Package lost says who left a group and why, and words the cards about evictions. This package makes a rule of each of
// those causes (evictions.go), and adds the classes that are about a group as a whole. Each has a file of its own, such as
// crash_loop.go or storm.go. symptoms.go has what is reported even if no class explains it.
//
// Begin at groups.go, which has the order of the work and the list of rules.
package groups
