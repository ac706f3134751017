package calls

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"syscall"
)

// This file says why an HTTP request got no answer. Its words hold no URL, which may be a secret.

// NetErrorKind is one way to fail, in words that follow the server's name and a colon.
type NetErrorKind string

// The kinds.
const (
	UnknownHost    NetErrorKind = "its host name can't be resolved"
	Refused        NetErrorKind = "the connection was refused"
	NoConnection   NetErrorKind = "no connection"
	ProxyRefused   NetErrorKind = "the proxy refused to connect to it"
	BadCertificate NetErrorKind = "its TLS certificate was not accepted"
	NotTLS         NetErrorKind = "it speaks http, not https"
	TLSRefused     NetErrorKind = "it refused the TLS connection"
	Timeout        NetErrorKind = "no answer in time"
	Broken         NetErrorKind = "the connection broke"
)

func (k NetErrorKind) Error() string { return string(k) }

// TrustAdvice is the fix for a [BadCertificate] of a public service, which has no setting for authorities.
const TrustAdvice = "If a proxy inspects TLS, set SSL_CERT_FILE to a PEM file with its certificate authority"

// ClassifyNetError returns the kind of a request's error.
func ClassifyNetError(err error) NetErrorKind {
	kind, _ := dissect(err)
	return kind
}

// ExplainNetError returns an error that wraps the kind, and adds what TLS or a proxy said. That may name a host.
func ExplainNetError(err error) error {
	kind, detail := dissect(err)
	if detail == nil {
		return kind
	}
	return fmt.Errorf("%w: %w", kind, detail)
}

// IsUnsent reports whether an error proves that the request never left.
func IsUnsent(err error) bool {
	switch ClassifyNetError(err) {
	case Timeout:
		return isDial(err)
	case Broken, TLSRefused: // a peer may send an alert at any time
		return false
	default:
		return true
	}
}

func dissect(err error) (_ NetErrorKind, detail error) {
	var (
		dns         *net.DNSError
		certificate *tls.CertificateVerificationError
		authority   x509.UnknownAuthorityError
		header      tls.RecordHeaderError
		operation   *net.OpError
		network     net.Error
	)

	switch {
	case errors.As(err, &dns):
		return UnknownHost, nil
	case errors.Is(err, syscall.ECONNREFUSED):
		return Refused, nil
	case errors.As(err, &certificate):
		return BadCertificate, certificate.Err
	case errors.As(err, &authority):
		return BadCertificate, authority
	case errors.As(err, &header) && header.Conn != nil, errors.Is(err, http.ErrSchemeMismatch): // Conn marks the first record
		return NotTLS, nil
	case errors.As(err, &operation) && operation.Op == "remote error": // crypto/tls has no type for a peer's alert
		return TLSRefused, operation.Err
	case errors.As(err, &network) && network.Timeout(), errors.Is(err, context.DeadlineExceeded):
		return Timeout, nil
	case isDial(err):
		return NoConnection, nil
	}

	if status, found := findProxyStatus(err); found {
		return ProxyRefused, fmt.Errorf("HTTP %d", status)
	}

	return Broken, nil
}

func isDial(err error) bool {
	operation, ok := errors.AsType[*net.OpError](err)
	return ok && (operation.Op == "dial" || operation.Op == "proxyconnect")
}

// findProxyStatus returns the status with which a proxy refused CONNECT. The HTTP and WebSocket clients keep only its
// reason phrase.
func findProxyStatus(err error) (status int, found bool) {
	if request, ok := errors.AsType[*url.Error](err); ok {
		err = request.Err
	}

	for status := http.StatusBadRequest; status <= http.StatusNetworkAuthenticationRequired; status++ {
		if phrase := http.StatusText(status); phrase != "" && phrase == err.Error() {
			return status, true
		}
	}

	return 0, false
}
