package readkafka

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The same trouble gives the same reading, whoever met it, and shows no address.
func TestKafkaFailure(t *testing.T) {
	dial := &net.OpError{Op: "dial", Net: "tcp", Addr: &net.TCPAddr{IP: net.IPv4(10, 1, 2, 3), Port: 9092}, Err: syscall.ECONNREFUSED}
	for _, tc := range []struct {
		name   string
		err    error
		status diagnose.Status
		text   string
		hint   string
	}{
		{"group refused", kerr.GroupAuthorizationFailed, diagnose.StatusForbidden, "not authorized", "needs Describe on Group g" + aclCaution},
		{"topic refused", kerr.TopicAuthorizationFailed, diagnose.StatusForbidden, "not authorized", "needs Describe on Group g" + aclCaution},
		{"cluster refused", kerr.ClusterAuthorizationFailed, diagnose.StatusForbidden, "not authorized", "needs Describe on Group g" + aclCaution},
		{"wrong password", kerr.SaslAuthenticationFailed, diagnose.StatusForbidden, "credentials", "sasl"},
		{"old broker", kerr.UnsupportedVersion, diagnose.StatusUnsupported, "version", ""},
		{"broker timed out", kerr.RequestTimedOut, diagnose.StatusTimeout, "time", ""},
		{"coordinator moves", kerr.NotCoordinator, diagnose.StatusFailed, "next time", ""},
		{"leader moves", kerr.NotLeaderForPartition, diagnose.StatusFailed, "next time", ""},
		{"another code", kerr.UnknownServerError, diagnose.StatusFailed, "UNKNOWN_SERVER_ERROR", ""},
		{"deadline", context.DeadlineExceeded, diagnose.StatusTimeout, "no answer in time", ""},
		{"own timeout", fmt.Errorf("%w: %w", ErrTimeout, dial), diagnose.StatusTimeout, "no answer in time", ""},
		{"stopped", context.Canceled, diagnose.StatusSkipped, "stopped", ""},
		{"connection refused", dial, diagnose.StatusUnreachable, "connection refused", "the port"},
		{"unknown name", &net.OpError{Op: "dial", Err: &net.DNSError{Name: "10.1.2.3", IsNotFound: true}}, diagnose.StatusUnreachable, "no such host", "DNS"},
		{"no route", &net.OpError{Op: "dial", Err: syscall.EHOSTUNREACH}, diagnose.StatusUnreachable, "no way", "firewall"},
		{"connection lost", io.EOF, diagnose.StatusUnreachable, "cannot be reached", ""},
		{"wrong listener", &kgo.ErrFirstReadEOF{}, diagnose.StatusUnreachable, "closed the connection", "tls and sasl"},
		{"certificate", &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}, diagnose.StatusFailed, "not trusted", "ca_file"},
		{"credentials file", fmt.Errorf("%w: open /etc/secret", ErrCredentials), diagnose.StatusFailed, "credentials could not be loaded", "sasl"},
		{"anything", errors.New("dial 10.1.2.3:9092 with hunter2"), diagnose.StatusFailed, "request failed", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			f := NewFailure(fmt.Errorf("DescribeGroups: %w", tc.err), "Describe on Group g")
			if f.Status != tc.status || !strings.Contains(f.Text, tc.text) || !strings.Contains(f.Hint, tc.hint) {
				t.Errorf("%+v, want %s, %q, %q", f, tc.status, tc.text, tc.hint)
			}
			for _, bad := range []string{"10.1.2.3", "9092", "hunter2", "/etc"} {
				if strings.Contains(f.Text+f.Hint, bad) {
					t.Errorf("shows %q: %+v", bad, f)
				}
			}
		})
	}
}

func TestChainsThatOnlyJavaAccepts(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	valid, expired := now.Add(time.Hour), now.Add(-time.Hour)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	sign := func(cert, by *x509.Certificate) *x509.Certificate {
		der, err := x509.CreateCertificate(rand.Reader, cert, by, key.Public(), key)
		if err == nil {
			cert, err = x509.ParseCertificate(der)
		}
		if err != nil {
			t.Fatal(err)
		}
		return cert
	}
	for says, c := range map[string]struct {
		caUntil, until time.Time
		algorithm      x509.SignatureAlgorithm
	}{
		"the broker's certificate chain is signed with SHA-1": {valid, valid, x509.ECDSAWithSHA1},
		"a CA above":                           {expired, valid, x509.ECDSAWithSHA256},
		"the broker's certificate has expired": {valid, expired, x509.ECDSAWithSHA256},
	} {
		ca := &x509.Certificate{Subject: pkix.Name{CommonName: "ca"}, IsCA: true, BasicConstraintsValid: true, NotAfter: c.caUntil}
		ca = sign(ca, ca)
		leaf := sign(&x509.Certificate{Subject: pkix.Name{CommonName: "broker"}, NotAfter: c.until, SignatureAlgorithm: c.algorithm}, ca)
		roots := x509.NewCertPool()
		roots.AddCert(ca)
		_, err := leaf.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: now})
		if text, _ := securityFailure(&tls.CertificateVerificationError{UnverifiedCertificates: []*x509.Certificate{leaf}, Err: err}); !strings.HasPrefix(text, says) {
			t.Errorf("%v: got %q, want %q", err, text, says)
		}
	}
}
