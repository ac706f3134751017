package probe

import (
	"context"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/base64"
	"encoding/json"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// CheckAccess tries the bootstrap servers, then each broker, then each permission. It ends at the first step that
// no server passes.
func (pr *Prober) CheckAccess(ctx context.Context, now func() time.Time) diagnose.Access {
	cfg := pr.client.Config
	out := diagnose.Access{
		Principal: principal(cfg),
		IAM:       strings.EqualFold(cfg.SASL.Mechanism, readkafka.MechanismIAM),
		Bootstrap: pr.probeBootstrap(ctx),
	}

	pr.explainDoors(ctx, out.Bootstrap)
	if !slices.ContainsFunc(out.Bootstrap, func(a diagnose.Address) bool { return a.Said == "" }) {
		return out
	}

	topo, err := pr.client.ReadTopology(ctx, now())
	if err != nil {
		f := readkafka.NewFailure(err, "")
		out.Bootstrap[0].Said = f.Text
		out.Bootstrap[0].Hint = f.Hint
		return out
	}

	out.Brokers = pr.brokerAddresses(ctx, topo, now)
	i := slices.IndexFunc(out.Brokers, func(b diagnose.BrokerAddress) bool { return b.Said == "" })
	if i < 0 {
		return out
	}

	out.ACLs, out.ACLReading = pr.ReadACLs(ctx, now())
	out.Rights = rightsProbe{pr.client, out.Brokers[i].ID, now()}.probeAll(ctx, topo, out.ACLs)
	out.Ahead = pr.measureClock(ctx, topo, now)
	out.CheckpointTopic = topo.FindCheckpointTopic()

	return out
}

// brokerAddresses asks each broker something small, where it says it is.
func (pr *Prober) brokerAddresses(ctx context.Context, topo *cluster.Topology, now func() time.Time) []diagnose.BrokerAddress {
	out := make([]diagnose.BrokerAddress, len(topo.Brokers))
	var wg source.Group
	for i, b := range topo.Brokers {
		out[i] = diagnose.BrokerAddress{ID: b.ID, Address: diagnose.Address{Address: net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))}}
		wg.Go(func() {
			if _, err := pr.client.MaxVersions(ctx, b.ID, now()); err != nil {
				f := readkafka.NewFailure(err, "")
				out[i].Said, out[i].Hint = f.Text, f.Hint
			}
		})
	}

	wg.Wait()
	return out
}

// principal is who the brokers take a client for, unless they map names of their own.
func principal(c readkafka.Config) string {
	switch {
	case strings.EqualFold(c.SASL.Mechanism, "OAUTHBEARER"):
		if sub := readTokenSubject(c.SASL.OAuth.TokenFile); sub != "" {
			return "User:" + sub
		}
		return "User:" + c.SASL.OAuth.ClientID
	case c.SASL.Mechanism != "":
		return "User:" + c.SASL.Username
	}

	if cert := readkafka.LoadClientCertificate(c.TLS); cert != nil {
		var name pkix.RDNSequence // keeps the order in which Java writes the subject
		if _, err := asn1.Unmarshal(cert.RawSubject, &name); err == nil {
			return "User:" + name.String()
		}
	}

	return "User:ANONYMOUS"
}

// readTokenSubject is the name in a token, "" where it is no JWT.
func readTokenSubject(file string) string {
	token, err := textfile.Read(file, textfile.MaxSecret)
	if err != nil {
		return ""
	}

	parts := strings.Split(string(token), ".")
	if len(parts) != 3 {
		return ""
	}

	body, err := base64.RawURLEncoding.DecodeString(parts[1])
	var claims struct {
		Sub string `json:"sub"`
	}
	if err != nil || json.Unmarshal(body, &claims) != nil {
		return ""
	}

	return claims.Sub
}
