package sweep

import "time"

// The answers of a large cluster take seconds of CPU to decode. On a small share of a core, requests that are sent
// together would all run out of time together, in every round. So they go one part after the other, and the round may take longer.

const (
	// LargeAtOnce is how many brokers of a large cluster are asked at the same time.
	LargeAtOnce = 8
	// brokerTurn is how long a broker may keep others waiting. A silent one costs no CPU.
	brokerTurn = time.Second
)
