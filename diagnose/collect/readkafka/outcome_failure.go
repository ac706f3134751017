package readkafka

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// Failure is an error in the words of a Reading. No address, secret or stack
// trace is in it: it ends up in a Slack thread.
type Failure struct {
	Status diagnose.Status
	Text   string
	Hint   string
}

// NewFailure sorts an error of a Kafka request. need names the ACL that the
// request wants, for example "Describe on Group orders".
func NewFailure(err error, need string) Failure {
	var ke *kerr.Error
	if errors.As(err, &ke) {
		return codeFailure(ke, need)
	}
	return transportFailure(err)
}

func codeFailure(ke *kerr.Error, need string) Failure {
	switch ke.Code {
	case kerr.TopicAuthorizationFailed.Code, kerr.GroupAuthorizationFailed.Code, kerr.ClusterAuthorizationFailed.Code:
		f := Failure{Status: diagnose.StatusForbidden, Text: "the broker refused: not authorized"}
		if need != "" {
			f.Hint = AdviseACL(need)
		}
		return f
	case kerr.IllegalSaslState.Code:
		return Failure{diagnose.StatusForbidden, "it takes no login", HintSASLOff}
	case kerr.SaslAuthenticationFailed.Code, kerr.UnsupportedSaslMechanism.Code:
		return Failure{diagnose.StatusForbidden, "the broker refused the bot's credentials", HintLogin}
	case kerr.UnsupportedVersion.Code:
		return Failure{Status: diagnose.StatusUnsupported, Text: "this broker version does not know the request"}
	case kerr.RequestTimedOut.Code:
		return Failure{Status: diagnose.StatusTimeout, Text: "the broker gave up on the request in time"}
	case kerr.NotCoordinator.Code, kerr.CoordinatorNotAvailable.Code, kerr.CoordinatorLoadInProgress.Code:
		return Failure{Status: diagnose.StatusFailed, Text: "the group's coordinator is moving or loading; it is asked again next time"}
	case kerr.NotLeaderForPartition.Code, kerr.LeaderNotAvailable.Code, kerr.FencedLeaderEpoch.Code:
		return Failure{Status: diagnose.StatusFailed, Text: "the partition's leader is moving; it is asked again next time"}
	case kerr.UnknownTopicOrPartition.Code, kerr.UnknownTopicID.Code:
		return Failure{Status: diagnose.StatusFailed, Text: "the broker does not know the topic"}
	}

	return Failure{Status: diagnose.StatusFailed, Text: "the broker answered " + ke.Message}
}

// NoCredentials begins the text of a failure that lies with the bot's own secrets.
const NoCredentials = "the bot's Kafka credentials could not be loaded"

// readTLSAlert returns the alert with which the broker ended a handshake, "" if none. crypto/tls doesn't export its type.
func readTLSAlert(err error) string {
	_, alert, _ := strings.Cut(err.Error(), "remote error: tls: ")
	return alert
}

// securityFailure sorts what went wrong with credentials or in the TLS handshake.
func securityFailure(err error) (text, hint string) {
	var (
		aws     *calls.AWSCredentialsError
		name    x509.HostnameError
		invalid x509.CertificateInvalidError
		cert    *tls.CertificateVerificationError
		roots   x509.UnknownAuthorityError
	)

	switch alert := readTLSAlert(err); {
	case errors.As(err, &aws):
		return NoCredentials + ": " + aws.Error(), calls.AWSHint
	case strings.Contains(err.Error(), "determine the region"): // the client exports no such error
		return NoCredentials, "the broker's name tells no AWS region: set AWS_REGION"
	case errors.Is(err, ErrCredentials):
		return NoCredentials, hintSecret
	case errors.Is(err, ErrCipherSuite):
		return ErrCipherSuite.Error(), "list all three TLS 1.3 suites, or none"
	case errors.As(err, &name):
		return "the broker's certificate is for another host name", hintHostname
	case strings.Contains(err.Error(), "insecure algorithm"): // x509 wraps that error in text only
		return "the broker's certificate chain is signed with SHA-1 or MD5", "have it signed with SHA-256: Java may accept it, this client doesn't"
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired && invalid.Cert.IsCA && errors.As(err, &cert) && !invalid.Cert.Equal(cert.UnverifiedCertificates[0]):
		return "a CA above the broker's certificate has expired, or is not valid yet", "renew that CA's certificate: Java doesn't check the dates of a CA that it trusts, this client does"
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return "the broker's certificate has expired, or is not valid yet", "renew it, or check this machine's clock"
	case errors.As(err, &cert), errors.As(err, &roots):
		return "the broker's certificate is not trusted", hintTrust
	case strings.Contains(alert, "certificate"):
		return "the broker wants a client certificate that it trusts", hintClientCert
	case alert != "":
		return "the broker refused the TLS handshake", "check the client certificate, TLS versions and cipher suites"
	}

	return "", ""
}

func transportFailure(err error) Failure {
	if text, hint := securityFailure(err); text != "" {
		return Failure{diagnose.StatusFailed, text, hint}
	}

	var (
		first *kgo.ErrFirstReadEOF
		plain tls.RecordHeaderError
		dns   *net.DNSError
		nerr  net.Error
		op    *net.OpError
	)

	switch {
	case errors.As(err, &plain):
		return Failure{diagnose.StatusUnreachable, "it doesn't speak TLS", HintTLSOff}
	case strings.Contains(err.Error(), "tls alert record"):
		return Failure{diagnose.StatusUnreachable, "it wants TLS", HintTLSOn}
	case strings.Contains(err.Error(), "invalid large response size"), strings.Contains(err.Error(), "invalid negative response size"):
		return Failure{diagnose.StatusUnreachable, "it isn't Kafka", "check the port"}
	case errors.As(err, &first):
		return Failure{diagnose.StatusUnreachable, "the broker closed the connection at once", hintListener}
	case errors.Is(err, ErrTimeout), errors.Is(err, context.DeadlineExceeded), errors.As(err, &nerr) && nerr.Timeout():
		return Failure{Status: diagnose.StatusTimeout, Text: "no answer in time"}
	case errors.Is(err, syscall.ECONNREFUSED):
		return Failure{diagnose.StatusUnreachable, "connection refused", "nothing listens there: check that the broker runs, and the port"}
	case errors.As(err, &dns) && dns.IsNotFound:
		return Failure{diagnose.StatusUnreachable, "no such host", "check the name and the DNS of the bot's machine"}
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return Failure{diagnose.StatusUnreachable, "no way to this host", "check network and firewall"}
	case errors.Is(err, context.Canceled):
		return Failure{Status: diagnose.StatusSkipped, Text: "stopped before it was read"}
	case errors.As(err, &op), errors.Is(err, io.EOF), errors.Is(err, net.ErrClosed),
		strings.Contains(err.Error(), "unknown broker"), strings.Contains(err.Error(), "unable to dial"),
		strings.Contains(err.Error(), "connection has died"):
		return Failure{Status: diagnose.StatusUnreachable, Text: "the broker cannot be reached"}
	case strings.Contains(err.Error(), "broker is too old"):
		return Failure{Status: diagnose.StatusUnsupported, Text: "this broker version does not know the request"}
	}

	return Failure{Status: diagnose.StatusFailed, Text: "the request failed"}
}

// Reading turns the failure into a Reading.
func (f Failure) Reading(source string, asOf time.Time) diagnose.Reading {
	return diagnose.Reading{Status: f.Status, AsOf: asOf, Source: source, Error: f.Text, Hint: f.Hint}
}

// DescribeFailures says which brokers failed and how, in order of their ids.
func DescribeFailures(failed map[int32]Failure) string {
	var parts []string
	for _, id := range slices.Sorted(maps.Keys(failed)) {
		parts = append(parts, fmt.Sprintf("broker %d: %s", id, failed[id].Text))
	}
	return strings.Join(parts, "; ")
}

// FindLoginGap returns why a request did not get past the login, "" if it did or failed before.
func FindLoginGap(err error) diagnose.GapReason {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, ErrCredentials):
		return diagnose.GapCredentials
	case errors.Is(err, kerr.SaslAuthenticationFailed), errors.Is(err, kerr.UnsupportedSaslMechanism), strings.Contains(readTLSAlert(err), "certificate"):
		return diagnose.GapLogin
	}

	return ""
}
