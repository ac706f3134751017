package calls

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/awstest"
)

// No request is sent here; package prom has the tests that verify signatures.
func TestOnlyWorkspacesAreSignedUnasked(t *testing.T) {
	awstest.Isolate(t)
	for url, want := range map[string]string{
		"https://aps-workspaces.us-east-2.amazonaws.com/workspaces/ws-1":         "us-east-2",
		"https://aps-workspaces.us-east-2.amazonaws.com.example/workspaces/ws-1": "",
		"http://localhost:9090": "",
	} {
		transport, err := SignAWSRequests(nil, url, AWSConfig{})
		if signing, ok := transport.(*signingTransport); err != nil || ok != (want != "") || ok && signing.region != want {
			t.Errorf("%s: %+v, %v", url, transport, err)
		}
	}
}
