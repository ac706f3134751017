package preflight

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// checkKafka proves that all brokers can be reached and read.
func (s Setup) checkKafka(ctx context.Context, site Site) []Result {
	f := &findings{about: "Brokers of " + site.Name}
	a := site.Access(ctx)
	if !f.bootstrap(site, a.Bootstrap) || !f.brokers(a.Brokers) {
		return f.all
	}

	f.reportPermissions(site, a)
	f.clock("the brokers", a.Ahead)
	if a.CheckpointTopic != "" {
		f.add(Warning, "MirrorMaker keeps checkpoints in "+a.CheckpointTopic+", so a group that looks like a job may be a standby",
			"If mirrored topics keep their names, as under IdentityReplicationPolicy, give the synced groups kind: mirror. Otherwise they can mention on-call.")
	}

	return f.all
}

// bootstrap reports the configured servers, and whether any of them is Kafka.
func (f *findings) bootstrap(site Site, all []diagnose.Address) bool {
	up := slices.ContainsFunc(all, func(a diagnose.Address) bool { return a.Said == "" })
	state := Fault
	what := "Kafka can't be reached at %s: %s"

	if up {
		state = Warning
		what = "One of the bootstrap servers doesn't answer, %s: %s"
	}

	for _, a := range all {
		if a.Said == "" {
			continue
		}

		fix := "Check " + site.nameSetting("kafka.bootstrap_servers", "--bootstrap-server") + "."
		if a.Hint != "" {
			fix = say.Upper(a.Hint) + " (" + site.nameSetting("kafka", "--bootstrap-server, --command-config") + ")."
		}

		f.add(state, fmt.Sprintf(what, a.Address, a.Said), fix)
	}

	return up
}

// brokers reports the addresses that brokers advertise, and whether any can be reached.
func (f *findings) brokers(all []diagnose.BrokerAddress) bool {
	if len(all) == 0 {
		f.add(Fault, "Kafka answers, but I got no list of its brokers", "Check that the brokers have joined the cluster, and run this again.")
	}

	answer := 0
	for _, b := range all {
		if b.Said == "" {
			answer++
			continue
		}

		f.add(Fault, fmt.Sprintf("Broker %d can't be reached at its advertised address, %s: %s", b.ID, b.Address.Address, b.Said),
			fmt.Sprintf("If it runs, set advertised.listeners on broker %d to an address that this machine can reach, or let this machine resolve the name.", b.ID))
	}

	if answer > 0 {
		f.fine(say.Plural(answer, "broker answers", "brokers answer"))
	}

	return answer > 0
}
