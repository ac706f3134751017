// Package test has no code. Its folders hold the rigs, which kafka-oncall never links: see docs/maintainers/testing.md.
// Its own tests hold the whole module to the architecture.
package test
