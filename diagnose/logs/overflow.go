package logs

import (
	"hash/maphash"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A cache thrashes where there are more clients than findings are kept. So fetch session errors for which there is no
// room are summed up for each broker and error. That costs the clients' names, and keeps how often each was hit.

// The bounds of the sums, and of the clients whose repeats are noticed.
const (
	maxSums          = 1000
	maxSummedClients = 1 << 17
)

type overflow struct {
	sums  []*tally
	index map[sumKey]*tally
	// lastSeen holds the time of each summed client's last line, by the hash of its finding's key.
	lastSeen map[uint64]time.Time
	seed     maphash.Seed
}

type sumKey struct {
	kind    diagnose.LogKind
	node    int32
	isAsked bool
}

// has reports whether a finding's lines go into a sum.
func (o *overflow) has(id string) bool {
	if o.lastSeen == nil {
		return false
	}

	_, found := o.lastSeen[maphash.String(o.seed, id)]
	return found
}

// take adds a finding to its sum, and reports whether it has one.
func (o *overflow) take(client *tally, isAsked bool) bool {
	sum := o.findSum(client.LogFinding, isAsked)
	if sum == nil {
		return false
	}

	sum.Count += client.Count
	sum.Low = min(sum.Low, client.Low)
	sum.High = max(sum.High, client.High)

	if !client.First.IsZero() && (sum.First.IsZero() || client.First.Before(sum.First)) {
		sum.First = client.First
	}
	if client.Last.After(sum.Last) {
		sum.Last = client.Last
	}

	hash := maphash.String(o.seed, client.id)
	previous, isKnown := o.lastSeen[hash]

	for _, episode := range client.episodes {
		distance := episode.First.Sub(previous).Abs()
		if IsRepeatedLoss(episode) {
			episode.Repeats = episode.Count - 1
		}
		if distance > BurstWithin && distance <= EpisodePause {
			episode.Repeats++
		}

		sum.addEpisode(episode)
		previous = episode.Last
	}

	if isKnown || len(o.lastSeen) < maxSummedClients {
		o.lastSeen[hash] = previous
	}

	return true
}

// findSum returns the sum for a finding, or nil. A new sum takes its place and its group from that finding.
func (o *overflow) findSum(finding diagnose.LogFinding, isAsked bool) *tally {
	if !slices.Contains(SessionErrors, finding.Kind) {
		return nil
	}

	key := sumKey{kind: finding.Kind, node: -1, isAsked: isAsked}
	if finding.Node != nil {
		key.node = *finding.Node
	}

	if sum := o.index[key]; sum != nil || len(o.sums) == maxSums {
		return sum
	}

	if o.index == nil {
		o.index = map[sumKey]*tally{}
		o.lastSeen = map[uint64]time.Time{}
		o.seed = maphash.MakeSeed()
	}

	finding.IsSum = true
	finding.Client = ""
	finding.Instance = ""
	finding.Origin = ""
	finding.Count = 0

	sum := &tally{LogFinding: finding}
	o.index[key] = sum
	o.sums = append(o.sums, sum)

	return sum
}
