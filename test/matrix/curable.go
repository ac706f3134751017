package matrix

import "fmt"

// Mechanism says whether a change to the client can cure a pair. It follows from the fault, whatever a card advises.
type Mechanism string

const (
	// Less work between polls, work that doesn't block, or a longer timer ends these evictions.
	ownWork Mechanism = "curable: its own work outlasts a timer"
	// The same member is heard again after a bounded time, so a longer session ends these.
	briefSilence Mechanism = "curable: it is silent for longer than its session"

	// No timer is long enough for these, and a longer one keeps the partitions unread for longer.
	neverReturns Mechanism = "not curable: it crashes or hangs"
	// Under KIP-848 the session is no setting of the client, and the brokers allow a group only 60 s by default.
	brokersSession Mechanism = "not curable: the brokers set its session"
)

func (m Mechanism) isCurable() bool { return m == ownWork || m == briefSilence }

// findMechanism is empty for a pair without an eviction, and for a fault of a broker.
func (k PairKind) findMechanism() Mechanism {
	if k.Trigger == NoEviction {
		return ""
	}

	switch k.Behaviour {
	case slowBatch, slowRecord, retries, blockedLoop, lateInHandler, lateInCallback, leaderStalls:
		return ownWork
	case frozen, frozenLong, slowLink, followerStalls, slowRestart:
		if k.Membership == kip848 {
			return brokersSession
		}
		return briefSilence
	case hangsForGood, crashRestart, crashBackOff, crashForGood, outOfMemory:
		return neverReturns
	case frozenCoordinator:
	}
	return ""
}

func (k PairKind) hasNoCureToTry() bool { return k.findMechanism() == "" }

// planCures starts the faults soon after the warm-up, and keeps the episodes before the check.
func (p *Plan) planCures() error {
	const stagger Seconds = 4 // some episodes start a JVM

	for i := range p.Pairs {
		pair := &p.Pairs[i]
		if pair.hasNoCureToTry() {
			return fmt.Errorf("%s has no eviction that a client causes: pick other pairs to cure with --pairs", pair.Name())
		}
		pair.Mechanism = pair.findMechanism()

		sooner := pair.Episodes[0] - p.WarmUp - Seconds(i)*stagger
		pair.CheckAt -= sooner
		pair.Episodes = pair.Episodes[:min(2, len(pair.Episodes))]
		for j := range pair.Episodes {
			pair.Episodes[j] -= sooner
		}
	}
	return nil
}
