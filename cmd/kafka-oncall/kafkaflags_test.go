package main

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/awstest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

const clientProperties = `security.protocol=SASL_PLAINTEXT
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="bot" password="b";
ssl.truststore.password=unused
`

func TestKafkaFlags(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.kafka = acls("")
	address, file := w.startKafka(), w.write("client.properties", clientProperties)
	recording := filepath.Join(w.dir, "evidence.json")
	fill := strings.NewReplacer("FLAGS", "--bootstrap-server PLAINTEXT://"+address+" --command-config "+file,
		"ALONE", w.write("alone", clientProperties+"bootstrap.servers="+address), "KERBEROS", w.write("kerberos", "security.protocol=SASL_SSL"),
		"ONE", w.write("one.yaml", "clusters: [{name: a}]"), "TWO", w.write("two.yaml", "clusters: [{name: a}, {name: b}]"), "BROKEN", w.serve(page(http.StatusInternalServerError, "")))
	for _, tc := range []struct {
		line, want string
		code       int
	}{
		{"diagnose FLAGS", "fetch sessions and request errors weren't checked", exitQuiet},
		{"diagnose FLAGS --prometheus BROKEN", "can't read broker metrics", exitUndecided},
		{"diagnose FLAGS --record " + recording, "No problem found", exitQuiet},
		{"diagnose --command-config ALONE", "alone:4: ssl.truststore.password: has no effect", exitQuiet},
		{"diagnose FLAGS --config ONE", "No problem found", exitQuiet},
		{"check FLAGS", "Nothing to fix, 2 warnings", exitQuiet},
		{"mcp --command-config KERBEROS", "Kerberos", exitUsage},
		{"serve --config ONE --command-config KERBEROS", "Kerberos", exitUsage},
		{"serve --config TWO FLAGS", "are for one cluster", exitUsage},
	} {
		var out, errs bytes.Buffer
		code := run(t.Context(), strings.Fields(fill.Replace(tc.line)), strings.NewReader(""), &out, &errs, nil)
		if said := strings.Join(strings.Fields(errs.String()+out.String()), " "); code != tc.code || !strings.Contains(said, tc.want) {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s", tc.line, code, tc.code, tc.want, said)
		}
	}
	data, err := os.ReadFile(recording)
	if err != nil {
		t.Fatal(err)
	}
	if e, err := diagnose.Decode(data); err != nil || e.Cluster.Connection().CommandConfig != file {
		t.Errorf("commands would not name the file: %+v, %v", e.Cluster.Connection(), err)
	}
}

func TestCheckOfManagedServices(t *testing.T) {
	awstest.Isolate(t)
	for _, tc := range sample.Every(4, []struct {
		name string
		seed func(*world)
		want string
		code int
	}{
		{"Kafka alone", func(w *world) { w.edit("    prometheus:", "#") }, "No Prometheus is set", exitQuiet},
		{"exporter alone", func(w *world) { w.drop = "kafka_(server|network)" }, "no broker metrics", exitQuiet},
		{"wrong selector", func(w *world) { w.edit(`cluster="prod"`, `cluster="prd"`) }, "other brokers'", exitFailed},
		{"client properties", func(w *world) {
			w.kafka = acls("")
			w.write("client.properties", clientProperties)
			w.edit(`["KAFKA"]`, `["KAFKA"], command_config: client.properties`)
		}, "ssl.truststore.password: has no effect", exitQuiet},
		{"signed requests", func(w *world) {
			w.prometheus = awstest.RequireSignature("aps", awstest.UserKey, w.monitoring())
			w.edit("selector:", "sigv4: {region: "+awstest.Region+"}, selector:")
		}, "Everything is fine", exitQuiet},
		{"misplaced key", func(w *world) { w.edit("selector:", "http_client: {sigv4: {}}, selector:") }, "prometheus.sigv4", exitUsage},
	}) {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()

			w := newWorld(t)
			tc.seed(w)

			out, code := w.check()
			if code != tc.code || !strings.Contains(strings.Join(strings.Fields(out), " "), tc.want) {
				t.Errorf("exit code %d, want %d and %q:\n%s", code, tc.code, tc.want, out)
			}
		})
	}
}
