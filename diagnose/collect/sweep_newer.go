package collect

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

// newerHistory says what is not looked at: the records of these groups in the offsets topic
// have a form of their own.
func newerHistory(protocol string, r diagnose.Reading) diagnose.Reading {
	looked := map[string]string{sweep.ProtocolShare: "members, lag and locks", sweep.ProtocolStreams: "members, topics and lag"}[protocol]
	if looked == "" || !r.Usable() && r.Known() != diagnose.StatusEmpty {
		return r
	}
	r.Status, r.Error = diagnose.StatusUnsupported, "of "+protocol+" groups I look at "+looked+" only"
	return r
}
