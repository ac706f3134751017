package driver

import (
	"container/heap"
	"time"
)

// Clock runs what is due in order of time, and what is due together in the order in which it was planned.
type Clock struct {
	// Now is moved by RunUntil alone.
	Now     time.Duration
	planned int
	due     agenda
}

type appointment struct {
	at    time.Duration
	order int
	do    func()
}

// At plans something for a moment, or for now if that has passed.
func (c *Clock) At(at time.Duration, do func()) {
	c.planned++
	heap.Push(&c.due, &appointment{max(at, c.Now), c.planned, do})
}

// After plans something for a while from now.
func (c *Clock) After(d time.Duration, do func()) { c.At(c.Now+d, do) }

// RunUntil does all that is due up to a moment.
func (c *Clock) RunUntil(end time.Duration) {
	for len(c.due) > 0 && c.due[0].at <= end {
		next := c.due[0]
		heap.Pop(&c.due)
		c.Now = next.at
		next.do()
	}
	c.Now = end
}

// agenda implements heap.Interface.
type agenda []*appointment

func (a agenda) Len() int      { return len(a) }
func (a agenda) Swap(i, j int) { a[i], a[j] = a[j], a[i] }
func (a agenda) Less(i, j int) bool {
	return a[i].at < a[j].at || a[i].at == a[j].at && a[i].order < a[j].order
}

func (a *agenda) Push(x any) { *a = append(*a, x.(*appointment)) }

func (a *agenda) Pop() any {
	last := (*a)[len(*a)-1]
	*a = (*a)[:len(*a)-1]
	return last
}
