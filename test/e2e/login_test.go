//go:build e2e && lab

package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// TestLogin gives the same files to kafka-topics.sh and to the bot, on a broker with a
// SASL_SSL and a mutual TLS listener. The bot gets no Prometheus.
func TestLogin(t *testing.T) {
	files, err := filepath.Abs("../../diagnose/collect/readkafka/testdata/login")
	must(t, err)
	c := startSecuredCluster(t, lab.Versions[len(lab.Versions)-1])
	address := map[string]string{}
	for _, listener := range []string{"sasl", "mtls"} {
		address[listener] = strings.Replace(freeAddr(t), "127.0.0.1", "localhost", 1)
	}
	c.editProperties(t, func(text string) string {
		return strings.NewReplacer("listeners=", "listeners=SASL://"+address["sasl"]+",MTLS://"+address["mtls"]+",", "protocol.map=", "protocol.map=SASL:SASL_SSL,MTLS:SSL,").Replace(text) + `
ssl.keystore.type=PEM
ssl.keystore.location=` + files + `/broker.pem
ssl.truststore.location=` + files + `/trust.jks
listener.name.mtls.ssl.client.auth=required
listener.name.sasl.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512
listener.name.sasl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
listener.name.sasl.plain.sasl.jaas.config=` + loginModule + ` user_bot='s3cret "a\\\\b;';`
	})
	run := func(line, want string, code int) {
		t.Helper()
		cmd := c.tools.Command(t.Context(), line, "BOT_PASSWORD=scram-s3cret", "AWS_EC2_METADATA_DISABLED=true")
		cmd.Dir = files
		out, _ := cmd.CombinedOutput()
		t.Logf("%s\n%s", line, out)
		if said := strings.Join(strings.Fields(string(out)), " "); cmd.ProcessState.ExitCode() != code || !strings.Contains(said, want) || strings.Contains(said, "s3cret") {
			t.Errorf("%s, want %d with %q and no secret", cmd.ProcessState, code, want)
		}
	}
	run("kafka-configs.sh --bootstrap-server "+c.Info().Bootstrap+" --alter --user bot --add-config 'SCRAM-SHA-512=[password=scram-s3cret]'", "Completed", 0)
	c.restart(t, true)
	entries, err := os.ReadDir(files)
	must(t, err)
	for _, file := range entries {
		listener, _, _ := strings.Cut(file.Name(), "-")
		if address[listener] == "" {
			continue
		}
		flags := " --bootstrap-server " + address[listener] + " --command-config " + file.Name()
		if filepath.Ext(file.Name()) == ".properties" {
			run("kafka-topics.sh --list"+flags, "orders", 0)
		}
		run(c.bot.binary+" diagnose"+flags, "No problem found", 0)
		run(c.bot.binary+" check"+flags, "1 broker answers", 0)
	}
	config, err := os.ReadFile(c.bot.config)
	must(t, err)
	server, _, _ := strings.Cut(string(config), "clusters:")
	write(t, c.bot.config, server+`api: {bearer_token_files: [password]}
clusters: [{name: prod, kafka: {bootstrap_servers: ["SSL://`+address["mtls"]+`"], command_config: "`+files+`/mtls-jks.properties"}}]`)
	c.bot.start(t.Context())
	run(`curl -sS -H "Authorization: Bearer pw" -d {} http://`+c.bot.addr+"/api/v1/diagnose", "No problem found", 0)
	for _, command := range []string{" diagnose", " check"} {
		command = c.bot.binary + command + " --bootstrap-server "
		run(command+address["sasl"], "it wants TLS", 1)
		run(command+address["sasl"]+" --command-config <(sed s/bot/other/ sasl-plain.properties)", "sasl.jaas.config", 1)
		run(command+address["sasl"]+" --command-config mtls-pem.properties", "security.protocol", 1)
		run(command+address["mtls"]+" --command-config <(grep -v ssl.key mtls-pem.properties)", "client certificate", 1)
		run(command+address["mtls"]+" --command-config <(grep -v ssl.trust mtls-pem.properties)", "ssl.truststore.location", 1)
	}
}
