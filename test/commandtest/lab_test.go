//go:build lab

package commandtest

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

func TestCommandsOnARealBroker(t *testing.T) {
	for _, version := range []string{"4.4.0", "3.9.2"} {
		t.Run(version, func(t *testing.T) {
			c := startCluster(t, version)
			for _, p := range proofs {
				t.Run(p.name, func(t *testing.T) {
					f := newFixture(t, c, p)
					if f.command != "" {
						p.prove(f)
					} else if _, err := f.try(newFixture(t, &cluster{}, p).command); err == nil {
						t.Error("the command is withheld for this version, but works")
					}
				})
			}
		})
	}
}

// TestCommandsOnAStreamsGroup repeats the proofs about one group with the tool that a streams group is given instead.
func TestCommandsOnAStreamsGroup(t *testing.T) {
	c, tool := startCluster(t, "4.4.0"), strings.NewReplacer(groups, streams, " --topic ", " --input-topic ")
	for _, p := range proofs {
		if !strings.HasPrefix(p.command, groups) || !strings.Contains(p.command, "{group}") {
			continue
		}
		t.Run(p.name, func(t *testing.T) {
			p.command, p.plainGroup = tool.Replace(p.command), true
			switch p.name {
			case "lag": // this tool lists only the partitions that a member holds
				p.prove = func(f fixture) {
					f.fillTopic()
					f.holdStreamsTasks()
					f.expectOutput(f.topic + ` +1 +6\b`)
				}
			case "delete-offsets": // its own proof has a consumer join
				p.prove = func(f fixture) {
					f.fillTopic()
					f.run()
					f.expectOffsets(-1, -1)
				}
			}
			f := newFixture(t, c, p)
			f.ofStreams = true
			p.prove(f)
		})
	}
}

const loginModule = "org.apache.kafka.common.security.plain.PlainLoginModule required "

func startCluster(t *testing.T, version string) *cluster {
	t.Helper()
	o := lab.Options{Version: version, Name: "commands", Dir: t.ArtifactDir(), Cache: cmp.Or(os.Getenv("KAFKA_LAB_CACHE"), "../../.klab"), Set: []lab.Setting{
		{Key: "authorizer.class.name", Value: "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
		{Key: "super.users", Value: "User:ANONYMOUS;User:admin"},
		{Key: "listener.security.protocol.map", Value: "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT"},
		{Key: "sasl.enabled.mechanisms", Value: "PLAIN"},
		{Key: "listener.name.sasl.plain.sasl.jaas.config", Value: loginModule + `user_admin="admin" user_app="app";`},
		{Key: "transaction.partition.verification.enable", Value: "false"}, // lets a transaction hang
		{Key: "transaction.state.log.num.partitions", Value: "1"},
	}}
	defer func() {
		if t.Failed() { // the folder is removed with the test
			log, _ := os.ReadFile(filepath.Join(o.Dir, "run", o.Name, "broker-1", "out.log"))
			t.Logf("the broker's errors:\n%s", regexp.MustCompile(`.*(ERROR|FATAL|Caused by).*\n.*\n`).FindAll(log, 20))
		}
	}()
	running, err := lab.Up(t.Context(), o)
	check(t, err)
	t.Cleanup(func() { check(t, running.Down(context.WithoutCancel(t.Context()))) })

	// The lab chooses its ports, so a listener can only be added once it is up.
	spare := listen(t)
	c := &cluster{version: version, plaintext: running.Info().Bootstrap, sasl: spare.Addr().String(), bootstrap: spare.Addr().String()}
	c.brokerLog = filepath.Join(running.Info().Dir, "broker-1", "out.log")
	file := filepath.Join(running.Info().Dir, "broker-1", "server.properties")
	properties, err := os.ReadFile(file)
	check(t, err)
	properties = regexp.MustCompile(`(?m)^(advertised\.)?listeners=.*`).ReplaceAll(properties, []byte("$0,SASL://"+c.sasl))
	check(t, os.WriteFile(file, properties, 0o600))
	check(t, running.StopBroker(t.Context(), 1, syscall.SIGTERM))
	check(t, spare.Close())
	check(t, running.StartBroker(t.Context(), 1))

	c.tools, err = lab.InstallTools(t.Context(), o)
	check(t, err)
	login := fmt.Appendf(nil, "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=%susername=\"admin\" password=\"admin\";\n", loginModule)
	check(t, os.WriteFile(filepath.Join(c.tools.Dir, "admin.properties"), login, 0o600))

	f := fixture{T: t, cluster: c}
	c.client = f.connect()
	c.admin = kadm.NewClient(c.client)
	f.loseBroker(string(regexp.MustCompile(`CONTROLLER://([\d.:]+)`).FindSubmatch(properties)[1]))
	return c
}

// listen takes a port above the lab's and below the ephemeral range, where an outgoing
// connection could take it while the broker starts.
func listen(t *testing.T) net.Listener {
	t.Helper()
	for port := 32000; port < 32768; port++ {
		if l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", fmt.Sprint("127.0.0.1:", port)); err == nil {
			return l
		}
	}
	t.Fatal("no free loopback port between 32000 and 32767")
	return nil
}

// loseBroker registers a broker 2, gives it replicas of two topics, and has it fenced.
// That leaves an under-replicated and an offline partition, without a second JVM.
func (f fixture) loseBroker(controllerAddress string) {
	ctx := f.Context()
	cl, err := kgo.NewClient(kgo.SeedBrokers(controllerAddress))
	check(f.T, err)
	defer cl.Close()
	controller := cl.SeedBrokers()[0]
	metadata, err := f.admin.BrokerMetadata(ctx)
	check(f.T, err)
	ask := kmsg.NewPtrApiVersionsRequest()
	ask.ClientSoftwareName, ask.ClientSoftwareVersion = "test", "1"
	versions, err := ask.RequestWith(ctx, controller)
	check(f.T, err)
	check(f.T, kerr.ErrorForCode(versions.ErrorCode))
	port := listen(f.T)
	f.Cleanup(func() { _ = port.Close() })
	registration := kmsg.BrokerRegistrationRequest{
		BrokerID: 2, ClusterID: metadata.Cluster, IncarnationID: [16]byte{2}, LogDirs: [][16]byte{{2}}, PreviousBrokerEpoch: -1,
		Listeners: []kmsg.BrokerRegistrationRequestListener{{Name: "PLAINTEXT", Host: "127.0.0.1", Port: port.Addr().(*net.TCPAddr).AddrPort().Port()}},
	}
	for _, x := range versions.SupportedFeatures {
		registration.Features = append(registration.Features, kmsg.BrokerRegistrationRequestFeature{Name: x.Name, MinSupportedVersion: x.MinVersion, MaxSupportedVersion: x.MaxVersion})
	}
	registered, err := registration.RequestWith(ctx, controller)
	check(f.T, err)
	check(f.T, kerr.ErrorForCode(registered.ErrorCode))
	setFenced := func(fenced bool) {
		resp, err := (&kmsg.BrokerHeartbeatRequest{BrokerID: 2, BrokerEpoch: registered.BrokerEpoch, CurrentMetadataOffset: math.MaxInt32, WantFence: fenced}).RequestWith(ctx, controller)
		check(f.T, err)
		check(f.T, kerr.ErrorForCode(resp.ErrorCode))
	}
	setFenced(false)
	created, err := (&kmsg.CreateTopicsRequest{TimeoutMillis: 30000, Topics: []kmsg.CreateTopicsRequestTopic{{
		Topic: "degraded", NumPartitions: -1, ReplicationFactor: -1,
		ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{1, 2}}},
	}, {
		Topic: "offline", NumPartitions: -1, ReplicationFactor: -1,
		ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{2}}},
	}}}).RequestWith(ctx, controller)
	check(f.T, err)
	for _, topic := range created.Topics {
		check(f.T, kerr.ErrorForCode(topic.ErrorCode))
	}
	setFenced(true)
	f.await("an offline partition", func() bool {
		resp, err := (&kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: new("offline")}}}).RequestWith(ctx, f.client.SeedBrokers()[0])
		return err == nil && len(resp.Brokers) == 1 && len(resp.Topics[0].Partitions) == 1
	})
}
