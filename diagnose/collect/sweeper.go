package collect

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
)

// sweeper reads the groups of one cluster. It is safe for concurrent use.
type sweeper struct {
	client *cluster.Client
	// polled outlasts a diagnosis, which is too short for groups that commit rarely.
	polled polledCommits
	// silences also outlast a diagnosis: the first cannot know when a silence began.
	silences silences
}

// newSweeper sends no request.
func newSweeper(c *cluster.Client) *sweeper { return &sweeper{client: c} }

// silentSince is when sweeps first found a broker silent, zero for one that isn't known to be.
func (sw *sweeper) silentSince(broker int32) time.Time { return sw.silences.since(broker) }
