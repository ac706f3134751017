package basics

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

func writesRejectedRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class:      diagnose.WritesRejected,
		Needs:      []diagnose.Need{diagnose.NeedBrokerMetrics},
		Conditions: []string{"a broker rejected Produce requests within the window, with an error that no leader election causes and no ACL"},
		Source:     "ErrorsPerSec; measured on 3.9.2 and 4.4.0 with a small max.message.bytes: one error a batch, and nothing else to see",
		Provides:   []diagnose.FactSpec{{Name: "error", Unit: diagnose.UnitText, Meaning: "Kafka's name of the error", Optional: true}},
	}, Judge: judgeWritesRejected, Errors: isRejectedWrite, Signs: []diagnose.SignKind{diagnose.SignRequestErrors}}
}

func judgeWritesRejected(f *facts.Facts) []diagnose.Outcome {
	return judgeFailingRequests(f, "Their producers lose records or are stuck.", isRejectedWrite)
}

func isRejectedWrite(request, code string) bool {
	return request == "Produce" && !isDenied(request, code)
}
