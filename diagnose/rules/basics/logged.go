package basics

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Package text finds these causes in logs. Two of them also show in a broker's error counters.

func clientMisconfiguredRule() facts.Rule {
	return withGroupErrors(diagnose.Rule{
		Class:      diagnose.ClientMisconfigured,
		Needs:      []diagnose.Need{diagnose.NeedLogs},
		Conditions: []string{"a client logs a group protocol or assignor that the brokers lack, or a state.dir or transactional.id that another process has"},
		Source:     "the clients' own error messages",
		Provides:   []diagnose.FactSpec{reasonFact},
	})
}

func applicationErrorRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class:      diagnose.ApplicationError,
		Needs:      []diagnose.Need{diagnose.NeedLogs},
		Conditions: []string{"an application logs that a record failed, that its state is unusable, or that an error ended a consumer or task"},
		Source:     "the error messages of Kafka Streams, Kafka Connect, Spring for Apache Kafka and the clients",
		Provides:   []diagnose.FactSpec{reasonFact},
	}}
}

func brokerErrorRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class:      diagnose.BrokerError,
		Needs:      []diagnose.Need{diagnose.NeedLogs},
		Conditions: []string{"a broker logs a fatal error, or one about its ids, listeners or files"},
		Source:     "the brokers' own error messages",
	}}
}

func requestFailedRule() facts.Rule {
	return withGroupErrors(diagnose.Rule{
		Class:      diagnose.RequestFailed,
		Needs:      []diagnose.Need{diagnose.NeedLogs},
		Conditions: []string{"a log has a protocol error, its exception or its message, and no other cause covers it"},
		Source:     "the error codes of Kafka's protocol",
	})
}

func withGroupErrors(r diagnose.Rule) facts.Rule {
	r.Needs = append(r.Needs, diagnose.NeedBrokerMetrics)
	r.Conditions = append(r.Conditions, "or "+groupErrorCondition)
	r.Explains = stopLookAlikes
	judge := func(f *facts.Facts) []diagnose.Outcome { return judgeGroupErrors(f, r.Class) }
	return facts.Rule{Rule: r, Judge: judge, Covers: groupErrorCovers, Signs: stopSigns}
}
