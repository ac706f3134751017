// Package stage runs the cluster on which the matrix is played. It knows nothing of the matrix's plans.
//
// [Up] starts a cluster with a [Producer] and a clock. libraries/ pins the client libraries.
package stage
