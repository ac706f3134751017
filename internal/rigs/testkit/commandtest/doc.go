// Package commandtest proves the Kafka commands that playbooks and pages print. It has only tests:
//
//	go test ./internal/rigs/testkit/commandtest                          # each command has a proof
//	go test -tags lab -timeout 60m ./internal/rigs/testkit/commandtest   # Kafka's own tools run the proofs
package commandtest
