package sessions

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// This file names the client library that may be behind a fault. A broker counts connections by library, and not
// sessions, so such a name is only advice: only the broker's request log shows who opened a session.

const (
	// maxNames is the most clients or libraries that one text names.
	maxNames = 3
	// maxNameLength is the most characters that are shown of a name which a client has chosen.
	maxNameLength = 40
)

// listLibraries lists the broker's client libraries that match a condition, most connections first. The connections of
// replica fetchers, which give no name, are subtracted.
func listLibraries(broker *facts.Broker, matches func(diagnose.Software) bool) []diagnose.Software {
	if !broker.SoftwareReading.Usable() {
		return nil
	}

	var libraries []diagnose.Software
	for _, library := range broker.Software {
		if isUnnamedLibrary(library) && broker.Demand.Reading.Usable() {
			library.Connections -= broker.Demand.Followers
		}
		if library.Connections > 0 && matches(library) {
			libraries = append(libraries, library)
		}
	}

	slices.SortFunc(libraries, func(a, b diagnose.Software) int {
		return cmp.Or(cmp.Compare(b.Connections, a.Connections), cmp.Compare(a.Label(), b.Label()))
	})

	return libraries
}

// isUnnamedLibrary reports whether the clients give no name (KIP-511), as Java before 2.4, Sarama before 1.30, kafkajs
// and kafka-go don't.
func isUnnamedLibrary(library diagnose.Software) bool {
	return library.Name == "unknown" || library.Name == ""
}

// isThirdPartyWithSessions reports whether a library has fetch sessions, and is neither the Apache Kafka client nor
// the bot.
func isThirdPartyWithSessions(library diagnose.Software) bool {
	return library.Name != diagnose.JavaSoftware && library.Name != diagnose.BotSoftware && !library.Sessionless()
}

// citeLikelyLeakers cites the libraries that may open a session with every fetch. Of those not known to reuse sessions
// it takes the ones with the fewest connections, since one client is enough for a leak.
func citeLikelyLeakers(broker *facts.Broker, outcome *diagnose.Outcome) {
	if !broker.SoftwareReading.Usable() {
		outcome.Missing = append(outcome.Missing, "which client libraries are connected")
		return
	}

	candidates := listLibraries(broker, func(library diagnose.Software) bool {
		return isThirdPartyWithSessions(library) && library.Library() == ""
	})
	if len(candidates) == 0 {
		outcome.Citations = append(outcome.Citations,
			citeLibraries(broker, "no library stands out: those connected reuse their sessions, or use none"))
		return
	}

	fewestConnections := candidates[len(candidates)-1].Connections
	var names []string
	for _, library := range candidates {
		if library.Connections == fewestConnections && len(names) < maxNames {
			names = append(names, describeLibrary(library))
		}
	}

	likely := say.List(names)
	outcome.Facts = append(outcome.Facts, diagnose.FactText("likely_clients", likely))
	outcome.Citations = append(outcome.Citations, citeLibraries(broker, "likely: "+likely+"; not known to reuse a session"))
}

// citeSuspectLibrary adds a library to the facts and citations as the likely cause.
func citeSuspectLibrary(broker *facts.Broker, library diagnose.Software, outcome *diagnose.Outcome) {
	// The facts go into advice to look for the library, which nobody can do without its name.
	if !isUnnamedLibrary(library) {
		outcome.Facts = append(outcome.Facts,
			diagnose.FactText("suspect", library.Label()),
			diagnose.FactCount("suspect_connections", float64(library.Connections)),
		)
	}

	outcome.Citations = append(outcome.Citations, citeLibraries(broker, describeLibrary(library)))
}

// citeLibraries cites the broker's list of client libraries.
func citeLibraries(broker *facts.Broker, words string) diagnose.Citation {
	return facts.Cite(broker.Path("software"), words, broker.SoftwareReading)
}

// describeLibrary writes "sarama 1.26.1 (3 connections)".
func describeLibrary(library diagnose.Software) string {
	name := library.Label()
	if isUnnamedLibrary(library) {
		name = "clients that give no name"
	}
	return fmt.Sprintf("%s (%s)", shortenName(name), say.Plural(library.Connections, "connection", "connections"))
}

// shortenName cuts a name that a client has chosen to maxNameLength.
func shortenName(name string) string {
	if runes := []rune(name); len(runes) > maxNameLength {
		return string(runes[:maxNameLength-1]) + "…"
	}
	return name
}
