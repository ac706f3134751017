package score

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// NewerThanLabels are the classes that didn't exist when the logs were labelled. For their
// causes a label could only ask for undecided, with the cause in the answer's words.
var NewerThanLabels = []diagnose.Class{
	diagnose.AdvertisedAddress, diagnose.BrokerUnresponsive, diagnose.NoCoordinator, diagnose.AccessDenied, diagnose.LoginFailed,
	diagnose.TopicMissing, diagnose.LimitReached, diagnose.ClientMisconfigured, diagnose.ApplicationError, diagnose.BrokerError, diagnose.RequestFailed,
}
