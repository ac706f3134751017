// Package evidencetest makes evidence for tests: worlds of brokers with counters, tales of
// consumer groups, cases that have to come out as a class, and the recorded corpus.
package evidencetest
