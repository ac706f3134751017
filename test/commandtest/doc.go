// Package commandtest proves the Kafka commands that playbooks and pages print. It has only tests:
//
//	go test ./test/commandtest                          # each command has a proof
//	go test -tags lab -timeout 60m ./test/commandtest   # Kafka's own tools run the proofs
package commandtest
