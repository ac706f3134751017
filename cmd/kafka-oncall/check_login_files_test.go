package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckConfigReadsTheFilesOfALogin(t *testing.T) {
	t.Parallel()

	for key, sasl := range map[string]string{
		"password_file":      "mechanism: scram-sha-512, username: bot, password_file: secret",
		"token_file":         "mechanism: OAUTHBEARER, oauth: {token_file: secret}",
		"client_secret_file": "mechanism: OAUTHBEARER, oauth: {token_url: 'https://localhost/t', client_id: bot, client_secret_file: secret}",
	} {
		dir := t.TempDir()
		write := func(name, content string) { noError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600)) }
		expect := func(code int, words string) {
			got := cli(t, nil, referenceEnv, "check", "config", filepath.Join(dir, "config.yaml"))
			if got.code != code || !strings.Contains(got.stdout, words) {
				t.Errorf("want exit code %d and %q: %+v", code, words, got)
			}
		}

		write("config.yaml", "channel: C0123ABCD\nclusters:\n- name: prod\n  kafka: {bootstrap_servers: ['localhost:9092'], sasl: {"+sasl+"}}\n")
		expect(exitUsage, key+": cannot be read")

		write("secret", "\n")
		expect(exitUsage, key+": is empty")

		write("secret", "made-up\n")
		expect(0, "fine")
	}
}
