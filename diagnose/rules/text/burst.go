package text

import (
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A broker's restart costs each client one fetch session. A cache that thrashes takes them again and again.

const (
	// fewFetches is the highest epoch of a fetch session that died young.
	fewFetches = 10
	// burstWithin is how soon all clients of a broker notice that their sessions are gone.
	burstWithin = 30 * time.Second
	// restartWithin is how long after a sign of a restart a lost session may be due to it.
	restartWithin = 15 * time.Minute
)

// defaultClientID is what Java calls a consumer without a client.id. It is the same in each replica.
var defaultClientID = regexp.MustCompile(`^consumer-(?:.+-)?\d+$`)

// restartLines are what a broker itself writes when it restarts.
var restartLines = []diagnose.LogKind{diagnose.LogBrokerStopped, diagnose.LogBrokerStarted}

// isFromReplicas reports whether lost sessions of one client id are those of several processes, in a log that names no
// pod or host. One client doesn't lose several old sessions within seconds, because each new one begins at epoch 1.
func isFromReplicas(lost diagnose.LogFinding) bool {
	isBurst := !lost.First.IsZero() && lost.Last.Sub(lost.First) <= burstWithin
	mayBeShared := lost.Origin == "" && defaultClientID.MatchString(lost.Client)
	return mayBeShared && isBurst && lost.Low > fewFetches
}

// isSingleLoss reports whether no client is known to have lost its session twice.
func isSingleLoss(lost diagnose.LogFinding) bool {
	return lost.Count <= 1 || lost.Client == "" || isFromReplicas(lost)
}

// lostMostlyNewSessions says that most lost sessions had only just been opened. A restart ends old ones.
func (c Scope) lostMostlyNewSessions() bool {
	young := c.Where(func(f diagnose.LogFinding) bool { return f.High > 0 && f.High <= fewFetches })
	return 2*young.countLines(diagnose.LogFetchUnknown) >= c.countLines(diagnose.LogFetchUnknown)
}

// followsRestart says that each lost session comes shortly after a sign that its broker
// restarted: the broker's own lines, or a connection to it that broke or was refused.
func (c Scope) followsRestart() bool {
	signs := slices.Clone(restartLines)
	if !c.lostMostlyNewSessions() {
		signs = append(signs, diagnose.LogFetchTransport, diagnose.LogNoConnection)
	}

	for _, i := range c.Only(diagnose.LogFetchUnknown) {
		lost := c.S.All[i]
		ofBroker := c.Where(func(f diagnose.LogFinding) bool { return isAboutSameBroker(f, lost) })
		shortlyBefore := ofBroker.Where(func(f diagnose.LogFinding) bool {
			return !f.First.After(lost.Last) && lost.Last.Sub(f.Last) < restartWithin
		})

		if !shortlyBefore.Has(signs...) {
			return false
		}
		if !isSingleLoss(lost) && !ofBroker.restartedBeforeEach(lost) {
			return false
		}
	}

	return true
}

// isAboutSameBroker reports whether a line may be about the broker at which a session was lost. A broker's own lines
// often don't name it.
func isAboutSameBroker(line, lost diagnose.LogFinding) bool {
	if line.Node == nil {
		return line.By == "broker"
	}
	return lost.Node != nil && *line.Node == *lost.Node
}

// restartedBeforeEach reports whether the broker logged a restart before each of a client's lost sessions.
func (c Scope) restartedBeforeEach(lost diagnose.LogFinding) bool {
	restarts := c.ofKinds(restartLines...).listEpisodes(0)
	episodes := lost.ListEpisodes()

	for i, episode := range episodes {
		before := diagnose.LogEpisode{First: episode.First.Add(-restartWithin), Last: episode.Last}
		if i > 0 {
			before.First = episodes[i-1].Last
		}

		if !isSingleLoss(cutFinding(lost, episodes[i:i+1])) || !overlapsAny(before, restarts) {
			return false
		}
	}

	return len(episodes) > 0
}

// lostSessionsTogether says that several clients of each broker lost one old session each, within seconds.
func (c Scope) lostSessionsTogether() bool {
	const leastClients = 3

	clients := 0
	for _, i := range c.Only(diagnose.LogFetchUnknown) {
		switch lost := c.S.All[i]; {
		case isFromReplicas(lost):
			clients += lost.Count
		case isSingleLoss(lost):
			clients++
		default:
			return false
		}
	}

	brokers := c.listBrokerIDs(diagnose.LogFetchUnknown)
	for _, id := range brokers {
		ofBroker := c.Where(func(f diagnose.LogFinding) bool { return f.Node != nil && *f.Node == id })
		if from, to := ofBroker.findTimeSpan(diagnose.LogFetchUnknown); from.IsZero() || to.Sub(from) > burstWithin {
			return false
		}
	}

	return len(brokers) > 0 && clients >= max(leastClients, 2*len(brokers)) && !c.lostMostlyNewSessions()
}
