// Package evidencetest loads the corpus for tests, changes evidence, and compares golden files.
package evidencetest
