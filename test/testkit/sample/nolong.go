//go:build !long

package sample

const long = false
