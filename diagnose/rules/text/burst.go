package text

import (
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

// A broker's restart costs each client one fetch session. A cache that thrashes takes them again and again.

const (
	// fewFetches is the highest epoch of a fetch session that died young.
	fewFetches = 10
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
	isBurst := !lost.First.IsZero() && lost.Last.Sub(lost.First) <= logs.BurstWithin
	mayBeShared := lost.Origin == "" && defaultClientID.MatchString(lost.Client)
	return mayBeShared && isBurst && lost.Low > fewFetches
}

// followsRestart says that each lost session comes shortly after a sign that its broker
// restarted: the broker's own lines, or a connection to it that broke or was refused.
func (c Scope) followsRestart() bool {
	signs := slices.Clone(restartLines)
	if !sumSeries(c.listSeries(diagnose.LogFetchUnknown)).isMostlyYoung() {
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
		if toSeries(lost).hitTwice && !ofBroker.restartedBeforeEach(lost) {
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

		if toSeries(cutFinding(lost, episodes[i:i+1])).hitTwice || !overlapsAny(before, restarts) {
			return false
		}
	}

	return len(episodes) > 0
}
