package probe

import (
	"cmp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Only some client libraries use fetch sessions. This file tells which members need one.

// usesSessions answers by a member's ids. They name its library only where the application kept the default.
func usesSessions(member diagnose.Member, group string) diagnose.Answer {
	// A classic coordinator builds the member id from the client id, which is often the default with a suffix.
	if strings.HasPrefix(member.ID, "rdkafka-") || strings.HasPrefix(member.ID, "sarama-") {
		return diagnose.No
	}

	switch cmp.Or(diagnose.ClientIDLibrary(member.ClientID, group), diagnose.MemberIDLibrary(member.ID)) {
	case diagnose.LibraryJava, diagnose.LibraryFranzGo:
		return diagnose.Yes
	case diagnose.LibraryLibrdkafka, diagnose.LibrarySarama, diagnose.LibraryKafkaGo, diagnose.LibraryKafkaJS, diagnose.LibraryAiokafka:
		return diagnose.No
	default: // kafka-python too, which has them only in later versions
		return diagnose.Unknown
	}
}

// consumerCount counts the members that may need a session on one broker.
type consumerCount struct {
	byGroup map[string]int
	total   int
	// unidentified is how many of them may be of a library without sessions.
	unidentified int
}

// narrowByCensus applies what the connections by library prove. They include producers, so their shares say nothing
// about consumers. But each member has a connection, so neither kind of library has more members than connections.
func (c consumerCount) narrowByCensus(census []diagnose.Software) consumerCount {
	if len(census) == 0 {
		return c
	}

	var withSessions, sessionless int
	for _, library := range census {
		switch {
		case library.Name == diagnose.BotSoftware:
		case library.Sessionless():
			sessionless += library.Connections
		default:
			withSessions += library.Connections
		}
	}

	mayBeSessionless := min(c.unidentified, sessionless)
	mustBeSessionless := min(mayBeSessionless, max(0, c.total-withSessions))

	c.total -= mustBeSessionless
	c.unidentified = mayBeSessionless - mustBeSessionless

	return c
}
