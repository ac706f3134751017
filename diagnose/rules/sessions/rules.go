package sessions

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Rules are the rules about fetch sessions.
func Rules() []facts.Rule {
	return []facts.Rule{
		restartBurstRule(),
		cacheThrashRule(),
		cacheSaturatedRule(),
		cacheNearLimitRule(),
		deadSessionTurnoverRule(),
		followerChurnRule(),
		leakingClientRule(),
		epochMismatchRule(),
		misroutedSessionsRule(),
		sessionsDisabledRule(),
	}
}
