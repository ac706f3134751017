package sessions

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Which client library may be behind a fault. A broker counts connections by library,
// not sessions, so that these names are advice: only its request log shows who opened
// a session.

const (
	// namedMost is how many names a text has.
	namedMost = 3
	// nameMost bounds a name from outside, in characters.
	nameMost = 40
)

// listLibraries lists the broker's client libraries for which a condition holds, most connections first. The connections
// of replica fetchers, which give no name, are subtracted.
func listLibraries(b *facts.Broker, holds func(s diagnose.Software) bool) []diagnose.Software {
	if !b.SoftwareReading.Usable() {
		return nil
	}

	var out []diagnose.Software
	for _, s := range b.Software {
		if isUnnamedLibrary(s) && b.Demand.Reading.Usable() {
			s.Connections -= b.Demand.Followers
		}
		if s.Connections > 0 && holds(s) {
			out = append(out, s)
		}
	}

	slices.SortFunc(out, func(x, y diagnose.Software) int {
		return cmp.Or(cmp.Compare(y.Connections, x.Connections), cmp.Compare(x.Label(), y.Label()))
	})

	return out
}

// isUnnamedLibrary says that the clients give no name (KIP-511): Java before 2.4, Sarama before
// 1.30, kafkajs, kafka-go.
func isUnnamedLibrary(s diagnose.Software) bool { return s.Name == "unknown" || s.Name == "" }

// isThirdPartyWithSessions says that a library has fetch sessions and is neither the Apache Kafka
// client nor the bot.
func isThirdPartyWithSessions(s diagnose.Software) bool {
	return s.Name != diagnose.JavaSoftware && s.Name != diagnose.BotSoftware && !s.Sessionless()
}

// citeLikelyLeakers cites the libraries that may open a session with every fetch. Of those not known to reuse sessions it
// takes the ones with the fewest connections, since one client is enough for a leak.
func citeLikelyLeakers(b *facts.Broker, o *diagnose.Outcome) {
	if !b.SoftwareReading.Usable() {
		o.Missing = append(o.Missing, "which client libraries are connected")
		return
	}

	may := listLibraries(b, func(s diagnose.Software) bool { return isThirdPartyWithSessions(s) && s.Library() == "" })
	if len(may) == 0 {
		o.Citations = append(o.Citations, facts.Cite(b.Path("software"), "no library stands out: those connected reuse their sessions, or use none", b.SoftwareReading))
		return
	}

	var few []string
	for _, s := range may {
		if s.Connections == may[len(may)-1].Connections && len(few) < namedMost {
			few = append(few, describeLibrary(s))
		}
	}

	likely := say.List(few)
	o.Facts = append(o.Facts, diagnose.FactText("likely_clients", likely))
	o.Citations = append(o.Citations, facts.Cite(b.Path("software"), "likely: "+likely+"; not known to reuse a session", b.SoftwareReading))
}

// citeSuspectLibrary adds a library to the facts and citations as the likely cause.
func citeSuspectLibrary(b *facts.Broker, s diagnose.Software, o *diagnose.Outcome) {
	if !isUnnamedLibrary(s) { // nobody can look for a library without a name
		o.Facts = append(o.Facts, diagnose.FactText("suspect", s.Label()), diagnose.FactCount("suspect_connections", float64(s.Connections)))
	}
	o.Citations = append(o.Citations, facts.Cite(b.Path("software"), describeLibrary(s), b.SoftwareReading))
}

// describeLibrary writes "sarama 1.26.1 (3 connections)".
func describeLibrary(s diagnose.Software) string {
	name := s.Label()
	if isUnnamedLibrary(s) {
		name = "clients that give no name"
	}
	return fmt.Sprintf("%s (%s)", shortenName(name), say.Plural(s.Connections, "connection", "connections"))
}

// shortenName cuts a name from outside.
func shortenName(name string) string {
	if r := []rune(name); len(r) > nameMost {
		return string(r[:nameMost-1]) + "…"
	}
	return name
}
