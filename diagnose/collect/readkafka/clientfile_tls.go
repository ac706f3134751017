package readkafka

import (
	"crypto/tls"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

func (f *clientFile) takeTLS() TLSConfig {
	t := TLSConfig{Enabled: true, loaded: &tlsSettings{}}
	f.refuseKeys("ssl.crl.location", "ssl.engine.factory.class", "ssl.engine.location", "ssl.provider", "ssl.providers", "security.providers", "ssl.curves.list", "ssl.sigalgs.list")
	f.takeChoice("ssl.truststore.type", "JKS", "PKCS12", "PEM")
	f.takeChoice("ssl.keystore.type", "JKS", "PKCS12", "PEM")
	f.takeChoice("ssl.keymanager.algorithm", "SunX509", "NewSunX509", "PKIX")
	f.takeChoice("ssl.trustmanager.algorithm", "SunX509", "PKIX")
	names := f.takeChoice("ssl.endpoint.identification.algorithm", "https", "none")
	t.loaded.skipHostname = names.Line > 0 && !strings.EqualFold(names.Value, "https")

	if verify, err := strconv.ParseBool(f.takeChoice("enable.ssl.certificate.verification", "true", "false", "1", "0").Value); err == nil {
		t.InsecureSkipVerify = !verify
	}

	f.takeRoots(t.loaded)
	f.takeIdentity(t.loaded)
	f.takeVersions(t.loaded)

	return t
}

func (f *clientFile) takeChoice(key string, choices ...string) textfile.Property {
	e := f.take(key)
	if e.Value != "" && !slices.ContainsFunc(choices, func(c string) bool { return strings.EqualFold(c, e.Value) }) {
		f.refuse(e, "the supported values are "+strings.Join(choices, ", "))
	}
	return e
}

func (f *clientFile) takeRoots(s *tlsSettings) {
	e := f.take("ssl.truststore.certificates", "ssl.truststore.location", "ssl.ca.pem", "ssl.ca.location")
	if e.Value == "" || (e.Key == "ssl.ca.location" && e.Value == "probe") {
		return
	}
	var err error
	s.roots, err = f.openStore(e).readRoots(secret.Text(f.take("ssl.truststore.password").Value))
	f.refuseStore(e, err, "ssl.truststore.password")
}

func (f *clientFile) takeIdentity(s *tlsSettings) {
	key := f.take("ssl.keystore.key", "ssl.keystore.location", "ssl.key.pem", "ssl.key.location")
	chain := f.take("ssl.keystore.certificate.chain", "ssl.certificate.pem", "ssl.certificate.location")
	if key.Value == "" {
		if chain.Value != "" {
			f.refuse(chain, "needs its private key: set ssl.keystore.key or ssl.key.location")
		}
		return
	}

	keys := f.openStore(key)
	certs := f.openStore(chain)
	passwords := Passwords{Store: secret.Text(f.take("ssl.keystore.password").Value), Key: secret.Text(f.take("ssl.key.password").Value)}
	s.loadIdentity = func() (*tls.Certificate, error) { return loadIdentity(keys, certs, passwords) }
	_, err := s.loadIdentity()
	f.refuseStore(key, err, "ssl.keystore.password")
}

func (f *clientFile) refuseStore(e textfile.Property, err error, passwordKey string) {
	switch {
	case errors.Is(err, ErrStorePassword):
		f.refuse(e, err.Error()+": check "+passwordKey+explainSyntax(f.entries[passwordKey].Value))
	case errors.Is(err, ErrKeyPassword):
		f.refuse(e, err.Error()+": check ssl.key.password"+explainSyntax(f.entries["ssl.key.password"].Value))
	case err != nil:
		f.refuse(e, err.Error())
	}
}

// maxPath tells a path from key material in its place, which an error must not quote.
const maxPath = 255

func (f *clientFile) openStore(e textfile.Property) store {
	if e.Value == "" {
		return nil
	}

	path := f.findFile(e.Value)
	switch info, err := os.Stat(path); {
	case !strings.HasSuffix(e.Key, ".location"), err != nil && (len(e.Value) > maxPath || strings.Contains(e.Value, "-----")):
		return func() ([]byte, error) { return []byte(e.Value), nil }
	case e.Key == "ssl.ca.location" && err == nil && info.IsDir():
		return func() ([]byte, error) { return readHashedDirectory(path) }
	}

	return openStore(path)
}

// readHashedDirectory joins the certificates that OpenSSL would trust in a directory.
func readHashedDirectory(dir string) (bundle []byte, err error) {
	files, err := filepath.Glob(filepath.Join(dir, "????????.[0-9]"))
	for _, file := range files {
		data, _ := openStore(file)() // OpenSSL passes over a dangling link too
		bundle = append(bundle, data...)
	}
	return bundle, err
}

func (f *clientFile) takeVersions(s *tlsSettings) {
	versions := []uint16{tls.VersionTLS12, tls.VersionTLS13}
	keep := func(e textfile.Property, why string, allowed func(uint16) bool) {
		if left := slices.DeleteFunc(slices.Clone(versions), func(v uint16) bool { return e.Value != "" && !allowed(v) }); len(left) > 0 {
			versions = left
		} else {
			f.refuse(e, why)
		}
	}

	if strings.EqualFold(f.takeChoice("ssl.protocol", "TLS", "SSL", "TLSv1.2", "TLSv1.3").Value, "TLSv1.2") {
		versions = versions[:1]
	}

	enabled := f.take("ssl.enabled.protocols")
	keep(enabled, "must allow TLSv1.2 or TLSv1.3, up to ssl.protocol", func(v uint16) bool {
		return strings.Contains(enabled.Value, strings.Replace(tls.VersionName(v), " ", "v", 1))
	})
	suites := f.take("ssl.cipher.suites")
	var covered []uint16

	for _, suite := range tls.CipherSuites() {
		if slices.Contains(splitList(suites.Value), suite.Name) {
			s.cipherSuites = append(s.cipherSuites, suite.ID)
			covered = append(covered, suite.SupportedVersions...)
		}
	}

	keep(suites, "names no supported suite for the enabled protocols; use IANA names such as TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
		func(v uint16) bool { return slices.Contains(covered, v) })
	s.minVersion, s.maxVersion = slices.Min(versions), slices.Max(versions)
}

func splitList(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }
