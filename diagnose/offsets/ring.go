package offsets

// ring keeps the last few values that were added.
type ring[T any] struct {
	// items are in no order.
	items []T
	// added counts all values ever added, and newest is the index of the last.
	added, newest int
}

func newRing[T any](size int) ring[T] { return ring[T]{items: make([]T, 0, size), newest: -1} }

func (r *ring[T]) add(value T) {
	r.added++
	r.newest++

	if r.newest == cap(r.items) {
		r.newest = 0
	}

	r.items = r.items[:min(r.added, cap(r.items))]
	r.items[r.newest] = value
}

// back returns the value that was added so many before the last.
func (r *ring[T]) back(age int) *T {
	if age > r.newest {
		age -= len(r.items)
	}
	return &r.items[r.newest-age]
}
