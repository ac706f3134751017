package bot_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// certificate writes a certificate for 127.0.0.1 and its key, and returns who trusts it.
func certificate(t *testing.T, dir string) *x509.CertPool {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	is := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	cert, err := x509.CreateCertificate(rand.Reader, is, is, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "tls.crt"), string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})))
	write(t, filepath.Join(dir, "tls.key"), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret})))
	trust := x509.NewCertPool()
	if !trust.AppendCertsFromPEM(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})) {
		t.Fatal("the certificate can't be read")
	}
	return trust
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// The web configuration file brings TLS and passwords, on every path.
func TestWebConfigFile(t *testing.T) {
	dir := t.TempDir()
	trust := certificate(t, dir)
	r := bottest.NewRig(t)
	r.Config.Listen, r.Config.WebConfigFile = "127.0.0.1:0", filepath.Join(dir, "web.yaml")
	// The password is "kafka".
	write(t, r.Config.WebConfigFile, "tls_server_config: {cert_file: tls.crt, key_file: tls.key}\n"+
		"basic_auth_users: {alertmanager: $2a$04$fLE9CI17rV4TNIEstLHXBOGn0nZA1NcjSK64TMKFFCrOTNH6ABqka}\n")
	r.Start()
	defer r.Stop()

	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: trust}}}
	defer client.CloseIdleConnections()
	for _, c := range []struct {
		name, scheme, password string
		want                   int
	}{
		{"with the password", "https", "kafka", http.StatusOK},
		{"with another one", "https", "rabbit", http.StatusUnauthorized},
		{"without TLS", "http", "kafka", http.StatusBadRequest},
	} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, c.scheme+"://"+r.Server.Addr().String()+"/webhook/alertmanager", strings.NewReader(bottest.Webhook(bottest.Burst("3"))))
		if err != nil {
			t.Fatal(err)
		}
		req.SetBasicAuth("alertmanager", c.password)
		resp, err := client.Do(req)
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		resp.Body.Close()
		if resp.StatusCode != c.want {
			t.Errorf("%s: %d, want %d", c.name, resp.StatusCode, c.want)
		}
	}
}
