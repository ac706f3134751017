// Package cardtest builds diagnoses and prints messages, for the tests of playbooks and the packages below it.
package cardtest
