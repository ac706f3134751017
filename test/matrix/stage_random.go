package matrix

import "math/rand/v2"

// Services are what groups are named after.
var Services = []string{"orders", "billing", "mail", "stock", "audit", "search", "fraud", "shipping"}

// Pick draws one of the values.
func Pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// Between draws from low to high, both included.
func Between(r *rand.Rand, low, high Seconds) Seconds { return low + Seconds(r.IntN(int(high-low)+1)) }
