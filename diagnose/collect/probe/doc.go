// Package probe asks the brokers what a sweep does not tell, and works out what follows from their answers:
// settings, controllers, disks, missing replicas, the demand for fetch sessions, how old unread records are, what
// holds a group back, and what the bot itself may do.
//
// A [Prober] keeps nothing between two questions. Its callers decide what is worth asking.
package probe
