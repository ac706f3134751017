// Package say writes numbers and times into sentences, the same way everywhere: 1,310
// clients, 45 s, 9 minutes.
package say
