package model

import (
	"cmp"
	"slices"
)

// assignRanges gives each member a range of partitions, and the first ones a partition more.
func assignRanges(partitions, members int) [][]int32 {
	out, next := make([][]int32, members), int32(0)
	for i := range out {
		for range findQuota(partitions, members, i) {
			out[i], next = append(out[i], next), next+1
		}
	}
	return out
}

func findQuota(partitions, members, rank int) int {
	if rank < partitions%members {
		return partitions/members + 1
	}
	return partitions / members
}

// assignSticky evens out what the members hold, and moves as few partitions as it can.
func assignSticky(partitions int, held [][]int32) [][]int32 {
	out, taken, byHolding := make([][]int32, len(held)), make([]bool, partitions), make([]int, len(held))
	for i := range byHolding {
		byHolding[i] = i
	}
	slices.SortStableFunc(byHolding, func(a, b int) int { return cmp.Compare(len(held[b]), len(held[a])) })
	fill := func(listCandidates func(member int) []int32) {
		for rank, i := range byHolding {
			for _, p := range listCandidates(i) {
				if !taken[p] && len(out[i]) < findQuota(partitions, len(held), rank) {
					out[i], taken[p] = append(out[i], p), true
				}
			}
			slices.Sort(out[i])
		}
	}
	fill(func(member int) []int32 { return held[member] })
	fill(func(int) []int32 { return assignRanges(partitions, 1)[0] })
	return out
}

// subtract returns the partitions of all that aren't among some.
func subtract(all, some []int32) (rest []int32) {
	for _, p := range all {
		if !slices.Contains(some, p) {
			rest = append(rest, p)
		}
	}
	return rest
}
