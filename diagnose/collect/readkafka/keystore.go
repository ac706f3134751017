package readkafka

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	jks "github.com/pavlo-v-chernykh/keystore-go/v4"
	"software.sslmate.com/src/go-pkcs12"

	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// This file decodes certificates and private keys from PEM, DER, PKCS12 and JKS. The
// content decides the format, as Java opens either store under either type.

// Passwords open a store. A key without its own password has the store's.
type Passwords struct{ Store, Key secret.Text }

// The caller knows the setting that holds each password.
var (
	ErrStorePassword = errors.New("the store's password is wrong or missing")
	ErrKeyPassword   = errors.New("the private key's password is wrong or missing")
)

var (
	errNoCertificate = errors.New("holds no PEM certificate, and is no PKCS12 or JKS store with one")
	errNoKey         = errors.New("holds no private key")
	errSeveralKeys   = errors.New("holds several private keys: " + convertHint + " -srcalias ALIAS")
)

const (
	magicJKS    = "\xfe\xed\xfe\xed"
	magicJCEKS  = "\xce\xce\xce\xce"
	convertHint = "convert it with keytool -importkeystore -srckeystore FILE -destkeystore new.p12"
)

// DecodeCertificates returns the certificates of a trust store or a chain.
func DecodeCertificates(data []byte, password secret.Text) (certs []*x509.Certificate, err error) {
	switch {
	case bytes.HasPrefix(data, []byte(magicJKS)):
		certs, err = decodeJKSCertificates(data, password)
	case isBinary(data):
		if certs, err = x509.ParseCertificates(data); err == nil {
			break
		}
		certs, err = decodePKCS12Certificates(data, password)
	default:
		certs, err = decodePEMCertificates(data)
	}

	if err == nil && len(certs) == 0 {
		err = errNoCertificate
	}

	return certs, err
}

// DecodeKey returns the private key of a key store, and the certificates stored with it.
func DecodeKey(data []byte, p Passwords) (crypto.PrivateKey, []*x509.Certificate, error) {
	p.Key = cmp.Or(p.Key, p.Store)
	switch {
	case bytes.HasPrefix(data, []byte(magicJKS)):
		return decodeJKSKey(data, p)
	case isBinary(data):
		return decodePKCS12(data, p.Store)
	}

	key, err := decodePEMKey(data, p.Key)
	if err != nil {
		return nil, nil, err
	}

	certs, err := decodePEMCertificates(data)
	return key, certs, err
}

// BuildChain pairs a key with its certificate and that one's issuers. A store lists them in
// any order and among unrelated ones, which a broker would reject.
func BuildChain(key crypto.PrivateKey, certs []*x509.Certificate) (*tls.Certificate, error) {
	signer, canSign := key.(crypto.Signer)
	i := slices.IndexFunc(certs, func(c *x509.Certificate) bool {
		public, ok := c.PublicKey.(interface{ Equal(crypto.PublicKey) bool })
		return ok && canSign && public.Equal(signer.Public())
	})

	if i < 0 {
		return nil, errors.New("no certificate matches the private key")
	}

	chain := &tls.Certificate{PrivateKey: key, Leaf: certs[i]}
	for i >= 0 {
		last := certs[i]
		chain.Certificate = append(chain.Certificate, last.Raw)
		certs = slices.DeleteFunc(slices.Clone(certs), last.Equal)
		i = slices.IndexFunc(certs, func(c *x509.Certificate) bool { return bytes.Equal(c.RawSubject, last.RawIssuer) })
	}

	return chain, nil
}

// isBinary recognises JCEKS, and an ASN.1 sequence with a long length.
func isBinary(data []byte) bool {
	return (len(data) > 1 && data[0] == 0x30 && data[1] >= 0x80) || bytes.HasPrefix(data, []byte(magicJCEKS))
}

func decodePKCS12Certificates(data []byte, password secret.Text) ([]*x509.Certificate, error) {
	// Since Java 18, cacerts and its copies have no password, and Java takes any for them.
	for _, try := range []string{password.Reveal(), ""} {
		if certs, err := pkcs12.DecodeTrustStore(data, try); err == nil {
			return certs, nil
		}
	}

	_, certs, err := decodePKCS12(data, password) // one file may serve as both stores
	if errors.Is(err, errNoKey) || errors.Is(err, errSeveralKeys) {
		return nil, errors.New("can't be used as a trust store: extract its certificates with openssl pkcs12 -nokeys -in FILE -out ca.pem")
	}

	return certs, err
}

func decodePKCS12(data []byte, password secret.Text) (crypto.PrivateKey, []*x509.Certificate, error) {
	if bytes.HasPrefix(data, []byte(magicJCEKS)) {
		return nil, nil, errors.New("JCEKS is not supported: " + convertHint)
	}

	key, first, rest, err := pkcs12.DecodeChain(data, password.Reveal())
	switch {
	case errors.Is(err, pkcs12.ErrIncorrectPassword):
		return nil, nil, ErrStorePassword
	case err == nil:
		return key, append([]*x509.Certificate{first}, rest...), nil
	case strings.Contains(err.Error(), "private key missing"): // the library exports no such errors
		return nil, nil, errNoKey
	case strings.Contains(err.Error(), "exactly one key bag"):
		return nil, nil, errSeveralKeys
	}

	return nil, nil, fmt.Errorf("can't be used as a PKCS12 store: %w", err)
}

// encodeJKSPassword gives the library one byte a character, which it widens to Java's two.
// So a password beyond Latin-1 opens no store.
func encodeJKSPassword(password secret.Text) []byte {
	var latin1 []byte // x/text's charmap would add 100 KB of tables to the program
	for _, r := range password.Reveal() {
		if r > unicode.MaxLatin1 {
			return []byte(password.Reveal())
		}
		latin1 = append(latin1, byte(r))
	}

	return latin1
}

func openJKS(data []byte, password secret.Text) (jks.KeyStore, error) {
	store := jks.New(jks.WithOrderedAliases(), jks.WithCaseExactAliases())
	switch err := store.Load(bytes.NewReader(data), encodeJKSPassword(password)); {
	case err == nil:
	case !strings.Contains(err.Error(), "invalid digest"): // the library exports no such error
		return store, fmt.Errorf("is a damaged JKS store: %w", err)
	case password != "": // without one, Java skips the integrity check too
		return store, ErrStorePassword
	}

	return store, nil
}

func decodeJKSCertificates(data []byte, password secret.Text) ([]*x509.Certificate, error) {
	store, err := openJKS(data, password)
	if err != nil {
		return nil, err
	}

	var found []jks.Certificate
	for _, alias := range store.Aliases() {
		if entry, err := store.GetTrustedCertificateEntry(alias); err == nil {
			found = append(found, entry.Certificate)
		} else if chain, err := store.GetPrivateKeyEntryCertificateChain(alias); err == nil && len(chain) > 0 {
			found = append(found, chain[0])
		}
	}

	return parseJKSCertificates(found)
}

func decodeJKSKey(data []byte, p Passwords) (crypto.PrivateKey, []*x509.Certificate, error) {
	store, err := openJKS(data, p.Store)
	if err != nil {
		return nil, nil, err
	}

	aliases := slices.DeleteFunc(store.Aliases(), store.IsTrustedCertificateEntry)
	if len(aliases) == 0 {
		return nil, nil, errNoKey
	}

	if len(aliases) > 1 {
		return nil, nil, fmt.Errorf("holds several private keys, %q: %s -srcalias ALIAS", aliases, convertHint)
	}

	entry, err := store.GetPrivateKeyEntry(aliases[0], encodeJKSPassword(p.Key))
	if err != nil {
		return nil, nil, ErrKeyPassword
	}

	key, err := parseKey(entry.PrivateKey)
	if err != nil {
		return nil, nil, err
	}

	certs, err := parseJKSCertificates(entry.CertificateChain)
	return key, certs, err
}

func parseJKSCertificates(entries []jks.Certificate) ([]*x509.Certificate, error) {
	var ders [][]byte
	for _, e := range entries {
		ders = append(ders, e.Content)
	}
	return parseCertificates(ders)
}

// parseCertificates fails only if none is usable: copies of cacerts hold old roots that Go refuses.
func parseCertificates(ders [][]byte) (certs []*x509.Certificate, err error) {
	for _, der := range ders {
		var cert *x509.Certificate
		if cert, err = x509.ParseCertificate(der); err == nil {
			certs = append(certs, cert)
		}
	}

	if len(certs) == 0 {
		return nil, err
	}

	return certs, nil
}
