package readkafka

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// tlsSettings are loaded from the tls block or from a command config.
type tlsSettings struct {
	// roots are the system's if nil.
	roots *x509.CertPool
	// loadIdentity runs at each handshake, so that a renewed certificate is picked up. It is
	// nil without mutual TLS.
	loadIdentity           func() (*tls.Certificate, error)
	skipHostname           bool
	minVersion, maxVersion uint16
	cipherSuites           []uint16
}

func (t TLSConfig) loadSettings() (s tlsSettings, err error) {
	if t.loaded != nil {
		return *t.loaded, nil
	}

	if t.CAFile != "" {
		if s.roots, err = loadRoots(t.CAFile); err != nil {
			return s, fmt.Errorf("tls: ca_file: %w", adviseCommandConfig(err))
		}
	}

	if t.CertFile != "" {
		s.loadIdentity = func() (*tls.Certificate, error) {
			return loadIdentity(openStore(t.KeyFile), openStore(t.CertFile), Passwords{})
		}

		if _, err := s.loadIdentity(); err != nil {
			return s, fmt.Errorf("tls: cert_file and key_file: %w", adviseCommandConfig(err))
		}
	}

	return s, nil
}

func adviseCommandConfig(err error) error {
	if errors.Is(err, ErrStorePassword) || errors.Is(err, ErrKeyPassword) {
		return errors.New("needs a password: name both in a client.properties, and set command_config in place of the tls block")
	}
	return err
}

// A store returns the present content of a file, or PEM that was given inline.
type store func() ([]byte, error)

func openStore(file string) store {
	return func() ([]byte, error) { return textfile.ReadRaw(file, textfile.MaxCertificates) }
}

func (s store) readCertificates(password secret.Text) ([]*x509.Certificate, error) {
	data, err := s()
	if err != nil {
		return nil, err
	}
	return DecodeCertificates(data, password)
}

func (s store) readRoots(password secret.Text) (*x509.CertPool, error) {
	certs, err := s.readCertificates(password)
	pool := x509.NewCertPool()
	for _, cert := range certs {
		pool.AddCert(cert)
	}
	return pool, err
}

func loadRoots(file string) (*x509.CertPool, error) { return openStore(file).readRoots("") }

// loadIdentity takes the certificates from the key's store if chain is nil.
func loadIdentity(keys, chain store, p Passwords) (*tls.Certificate, error) {
	data, err := keys()
	if err != nil {
		return nil, err
	}

	key, certs, err := DecodeKey(data, p)
	if err != nil {
		return nil, err
	}

	if chain != nil {
		if certs, err = chain.readCertificates(""); err != nil {
			return nil, fmt.Errorf("its certificate: %w", err)
		}
	}

	return BuildChain(key, certs)
}

// LoadClientCertificate returns the certificate for mutual TLS, nil if there is none to load.
func LoadClientCertificate(t TLSConfig) *x509.Certificate {
	if s, err := t.loadSettings(); err == nil && s.loadIdentity != nil {
		if identity, err := s.loadIdentity(); err == nil {
			return identity.Leaf
		}
	}
	return nil
}

func (t TLSConfig) newDialer(timeout time.Duration, current func() tlsSettings) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		host, _, err := net.SplitHostPort(address)
		if err != nil {
			return nil, err
		}

		host = cmp.Or(t.ServerName, host)
		s := current()
		cfg := &tls.Config{
			ServerName: host, MinVersion: max(s.minVersion, tls.VersionTLS12), MaxVersion: s.maxVersion, CipherSuites: s.cipherSuites,
			InsecureSkipVerify: true, // verifyBroker replaces Go's check, which can't tell the chain from the name
			VerifyConnection: func(state tls.ConnectionState) error {
				if s.cipherSuites != nil && !slices.Contains(s.cipherSuites, state.CipherSuite) {
					return ErrCipherSuite
				}
				if t.InsecureSkipVerify {
					return nil
				}
				if err := s.verifyBroker(state.PeerCertificates, host); err != nil {
					return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
				}

				return nil
			},
		}

		if s.loadIdentity != nil {
			cfg.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return s.loadIdentity() }
		}

		return (&tls.Dialer{NetDialer: &net.Dialer{Timeout: timeout}, Config: cfg}).DialContext(ctx, network, address)
	}
}

// ErrCipherSuite can only come of TLS 1.3, for which Go offers all suites.
var ErrCipherSuite = errors.New("the broker chose a TLS 1.3 cipher suite that ssl.cipher.suites doesn't list")

// verifyBroker checks the chain, then the name. As in Java, the CN stands in for missing DNS
// names; but only under the user's own CA, and not where it would evade name constraints.
func (s tlsSettings) verifyBroker(certs []*x509.Certificate, host string) error {
	leaf, intermediates := *certs[0], x509.NewCertPool()
	for _, cert := range certs[1:] {
		intermediates.AddCert(cert)
	}

	chains, err := leaf.Verify(x509.VerifyOptions{Roots: s.roots, Intermediates: intermediates})
	if err != nil || s.skipHostname {
		return err
	}

	constrained := slices.ContainsFunc(chains[0], func(c *x509.Certificate) bool { return len(c.PermittedDNSDomains)+len(c.ExcludedDNSDomains) > 0 })
	if len(leaf.DNSNames) == 0 && s.roots != nil && !constrained {
		leaf.DNSNames = []string{leaf.Subject.CommonName}
	}

	return leaf.VerifyHostname(host)
}
