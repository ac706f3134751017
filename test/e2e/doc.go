// Package e2e holds the tests on real neighbours: real brokers, a real
// Prometheus that evaluates the shipped alert rules, a real Alertmanager, the
// built binary, and the strict Slack double in Slack's place.
//
// The tests in twice_test.go and replicas_test.go need no broker, the latter a real
// PostgreSQL. TestReadme builds the program as docs/quick-start.md says, and needs the packages
// bubblewrap and busybox-static.
//
// TestWatching takes half an hour, and also needs the build tag lab.
//
// Run one with `.ci/lab NAME` (build tag e2e). They need Java 17, Maven and
// Debian's prometheus, prometheus-alertmanager and postgresql packages, talk to loopback
// addresses only, and end what they started by process id.
package e2e
