package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// writeLargeFile returns the name of a sparse file that is one byte beyond a limit.
func writeLargeFile(t *testing.T, limit int64) string {
	t.Helper()

	name := filepath.Join(t.TempDir(), "large")
	if err := os.WriteFile(name, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(name, limit+1); err != nil {
		t.Fatal(err)
	}

	return name
}

func wantRefusal(t *testing.T, config, file, limit string) {
	t.Helper()

	_, got := loadWithTeams(t, strings.ReplaceAll(config, "FILE", "'"+file+"'")+"\n", "teams: []")
	if want := "large: the file is larger than the limit of " + limit; !strings.Contains(got, want) {
		t.Errorf("%s:\ngot %q\nwant %q", config, got, want)
	}
}

func TestEveryFileOfAnHTTPClientHasALimit(t *testing.T) {
	const oauth = "oauth2: {client_id: a, token_url: 'http://localhost:1', "

	secret := writeLargeFile(t, textfile.MaxSecret)
	certificate := writeLargeFile(t, textfile.MaxCertificates)

	for _, source := range []string{
		"alertmanager: {url: 'http://localhost:9093', http_client: {KEYS}}",
		"    prometheus: {url: 'http://localhost:9090', http_client: {KEYS}}",
		"    connect: {url: 'http://localhost:8083', http_client: {KEYS}}",
		`    loki: {url: 'http://localhost:3100', queries: ['{app="kafka"}'], http_client: {KEYS}}`,
	} {
		for _, keys := range []string{
			"bearer_token_file: FILE",
			"authorization: {credentials_file: FILE}",
			"basic_auth: {username_file: FILE}",
			"basic_auth: {username: a, password_file: FILE}",
			"http_headers: {X-Key: {files: [FILE]}}",
			oauth + "client_secret_file: FILE}",
		} {
			wantRefusal(t, strings.Replace(source, "KEYS", keys, 1), secret, "64 kB")
		}

		for _, keys := range []string{
			"tls_config: {ca_file: FILE}",
			"tls_config: {cert_file: FILE, key: a}",
			"tls_config: {cert: a, key_file: FILE}",
			oauth + "tls_config: {ca_file: FILE}}",
			oauth + "tls_config: {cert_file: FILE, key: a}}",
			oauth + "tls_config: {cert: a, key_file: FILE}}",
			oauth + "grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', client_certificate_key_file: FILE}",
		} {
			wantRefusal(t, strings.Replace(source, "KEYS", keys, 1), certificate, "8 MB")
		}
	}
}

func TestTheFilesOfTheWebConfigHaveALimit(t *testing.T) {
	folder := filepath.Dir(writeLargeFile(t, textfile.MaxCertificates))
	webConfig := filepath.Join(folder, "web.yaml")

	for _, key := range []string{"cert_file", "key_file", "client_ca_file"} {
		if err := os.WriteFile(webConfig, []byte("tls_server_config: {"+key+": large}"), 0o600); err != nil {
			t.Fatal(err)
		}

		wantRefusal(t, "web_config_file: FILE", webConfig, "8 MB")
	}
}

func TestTheFilesOfAPostgresAddressHaveALimit(t *testing.T) {
	const address = "postgres://bot@localhost/bot"

	large := writeLargeFile(t, textfile.MaxCertificates)
	for _, parameter := range []string{"sslrootcert", "sslcert", "sslkey", "passfile", "servicefile"} {
		wantRefusal(t, "store: FILE", address+"?"+parameter+"="+large, "8 MB")
	}

	t.Setenv("PGSSLROOTCERT", large)
	wantRefusal(t, "store: FILE", address, "8 MB")
}
