package logs

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// producing tells a producer's line from a consumer's.
const producing = `(?i)produc|\bsend|deliver|publish|transaction|sequence|msgid`

// endRows say that something stopped for good, and leave the reason to the stack trace or an earlier line. Without a
// headline, the class of the last "Caused by" is the headline.
var endRows = []*Cause{
	{
		ID: "metadata-replay", Class: diagnose.ControllerTrouble, Urgency: diagnose.ActNow, Ends: true,
		Headline: "A KRaft node can't replay the metadata log",
		Means:    "It can't apply a record, and meets the same record after a restart.",
		Check:    "the quorum (kafka-metadata-quorum describe --status), and whether other nodes fail at that offset; copy the metadata directory before any change",
		Lines: []string{
			`unable to apply ~ Unable to apply \w+ record`, "error replaying metadata log record", "error loading metadata log record",
			"error while loading snapshot",
		},
	}, {
		ID: "log-dir-failed", Class: diagnose.BrokerError, Urgency: diagnose.ActNow, Ends: true,
		Headline:  "A broker's log directory failed",
		Means:     "It may be a full disk, an I/O error, permissions, or a locked or missing file.",
		Aftermath: "The log directory is offline until the broker restarts.",
		Check:     "the first IOException in server.log before the directory went offline, which says why",
		Lines:     []string{"stopping serving logs in dir", "stopping serving replicas in dir", "all log dirs in ~ have failed", "logdirfailurechannel ~ ERROR"},
	}, {
		ID: "producer-dead", Class: diagnose.WritesRejected, Urgency: diagnose.ActNow, Ends: true,
		Headline:  "A producer has had a fatal error, and every send fails",
		Means:     "It doesn't recover: the application must create a new producer, or be restarted.",
		Aftermath: "Every send now fails until the producer is created anew, as by a restart.",
		Check:     "whether sends work again, and if not, restart the application; then find the producer's first error, which says why",
		Lines: []string{
			`local: fatal error ~ ` + producing, `code=_fatal ~ ` + producing, `kafkaerror{fatal ~ ` + producing,
			`fatal error: local: ~ ` + producing, `fatal error: broker: ~ ` + producing, "fatal idempotent producer error", "fatal transaction error",
			"transiting to fatal error state", "transition to fatal error state", "aborting producer batches due to fatal error",
			"uncaught exception in thread 'kafka-producer-network-thread",
		},
	}, {
		ID: "client-dead", Kind: diagnose.LogEnded, Class: diagnose.ApplicationError, Urgency: diagnose.ActNow, Ends: true,
		Headline:  "A client has had a fatal error, and has stopped working",
		Means:     "It doesn't recover: the application must create a new client, or be restarted.",
		Aftermath: "The client stays unusable until it is created anew, as by a restart.",
		Check:     "whether it works again, and if not, restart the application; then find the client's first error, which says why",
		Lines: []string{
			"local: fatal error", "code=_fatal", "kafkaerror{fatal", "fatal error: local:", "fatal error: broker:",
			"transitioned to fatal state", "is in fatal state ~ (?i)member",
			"heartbeatrequest failed due to fatal error",
		},
	}, {
		ID: "broker-ended", Class: diagnose.BrokerError, Urgency: diagnose.ActNow, Ends: true,
		Means: "That error stopped a broker, or kept it from starting.",
		Check: `the last "Caused by" of that stack trace, and what changed in the broker's configuration or volumes`,
		Lines: []string{`fatal error during ~ (?:Kafka\w*|broker|controller) startup`, "exiting kafka due to fatal exception", "encountered fatal fault"},
	}, {
		Kind: diagnose.LogEnded, Class: diagnose.ApplicationError, Urgency: diagnose.ActNow, Ends: true, Playbook: true,
		Means: "That error stopped a consumer, producer or task, or kept it from starting. Most don't restart by themselves.",
		Check: "the whole error below that line, and whether the consumer runs again",
		Lines: []string{
			"failed to construct kafka", "failed to create new kafkaadminclient", "stopping due to error", "tolerance exceeded in error handler",
			"exiting workersinktask due to", "exception caught in process.", "this connector will be stopped", "no more records would be sent",
			"[consumer] crash:", "crash: kafkajs",
			"failed to start bean ~ (?i)kafka", "kafkastreams is not running ~ State is ERROR", "state transition from ~ stream-client.* to (?:PENDING_)?ERROR",
		},
	},
}
