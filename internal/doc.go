// Package internal has no code. Its folders hold what several of the top-level packages share, lowest first:
//
//	text         reads, matches, masks and words text and files of text
//	calls        signs, paces and guards calls that may be slow or fail
//	moment       the earlier and the later of two times
//	alerts       what an alert rule measures
//	kafka        what is known of Kafka and its client libraries, whatever the cluster
//	evidence     what is known of one cluster: its timelines, its change log and its evidence files
//	corpus       recorded and generated cases, and their score
//	ask          reads what people type
//	report       an incident's steps and its postmortem
//	slackdouble  stands in for Slack in the demo, in serve --local and in tests
//	rigs         simulators, scorers and test helpers, which kafka-oncall never links
//
// layers_test.go says which package of the whole module may import which.
package internal
