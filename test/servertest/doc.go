// Package servertest holds the tests that run a whole server through its API, with the rig in package bottest. Each
// file begins with the name of the part that it is about. In one package they are compiled and linked once.
package servertest
