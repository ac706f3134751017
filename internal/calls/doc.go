// Package calls signs, paces and guards calls that may be slow or fail, and says why one got no answer.
package calls
