package basics

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
)

func loginFailedRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.LoginFailed,
		Needs: []diagnose.Need{diagnose.NeedBrokerMetrics},
		Conditions: []string{
			groupErrorCondition,
			"or logins keep failing on a broker; or a log says so",
		},
		Source:   "failed-authentication-total of socket-server-metrics; measured on 3.9.2 with a wrong SASL/PLAIN password",
		Explains: stopLookAlikes,
		Provides: []diagnose.FactSpec{groupFact, reasonFact},
	}, Judge: judgeLoginFailed, Covers: groupErrorCovers, Errors: isLoginRequest, Signs: append([]diagnose.SignKind{diagnose.SignRequestErrors}, stopSigns...)}
}

func isLoginRequest(request, _ string) bool { return request == health.LoginRequest }

func judgeLoginFailed(f *facts.Facts) []diagnose.Outcome {
	return append(judgeGroupErrors(f, diagnose.LoginFailed), judgeFailingRequests(f, "A client's password, token or certificate is wrong.", isLoginRequest)...)
}
