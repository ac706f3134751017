package probe

import (
	"context"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/base64"
	"encoding/json"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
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
		f := outcome.KafkaFailure(err, "")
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

// explainDoors finds out what is behind an address that doesn't let the bot in.
func (pr *Prober) explainDoors(ctx context.Context, all []diagnose.Address) {
	var wg source.Group
	for i := range all {
		if said := all[i].Said; said != "" && !strings.HasPrefix(said, outcome.NoCredentials) {
			wg.Go(func() {
				pr.explainDoor(ctx, &all[i])
				all[i].Hint = outcome.FitHint(pr.client.Config, all[i].Hint)
			})
		}
	}

	wg.Wait()
}

func (pr *Prober) explainDoor(ctx context.Context, a *diagnose.Address) {
	offered, err := pr.client.Hello(ctx, a.Address, false)
	if err != nil {
		_, err = pr.client.Hello(ctx, a.Address, true)
		switch {
		case err == nil && pr.client.Config.TLS.Enabled:
			a.Said = "it doesn't speak TLS"
			a.Hint = outcome.HintTLSOff
		case err == nil, !pr.client.Config.TLS.Enabled && strings.Contains(err.Error(), "remote error: tls: "): // it wants a certificate
			a.Said = "it wants TLS"
			a.Hint = outcome.HintTLSOn
		case webServer(ctx, a.Address):
			a.Said = "a web server answers there, not Kafka"
			a.Hint = "check the port"
		}

		return
	}

	ours := strings.ToUpper(strings.TrimSpace(pr.client.Config.SASL.Mechanism))
	switch {
	case len(offered) == 0 && ours != "":
		a.Said = "it takes no login"
		a.Hint = outcome.HintSASLOff
	case len(offered) == 0:
	case ours == "":
		a.Said = "it wants a login by SASL"
		a.Hint = outcome.HintSASLOn + strings.Join(offered, " or ")
	case slices.Contains(offered, ours) && ours == readkafka.MechanismIAM:
		a.Said = "it refuses the IAM login"
		a.Hint = "allow kafka-cluster:Connect on the cluster in the IAM policy"
	case slices.Contains(offered, ours):
		a.Said = "it refuses the login of " + principal(pr.client.Config)
		a.Hint = outcome.HintLogin
	default:
		a.Said = "it doesn't take " + ours
		a.Hint = "set sasl.mechanism to " + strings.Join(offered, " or ")
	}
}

// webServer says whether something at an address speaks HTTP: the ports of Prometheus and of
// exporters are mistaken for Kafka's.
func webServer(ctx context.Context, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/", nil)
	if err != nil {
		return false
	}

	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		return false
	}

	_ = resp.Body.Close()
	return true
}

// brokerAddresses asks each broker something small, where it says it is.
func (pr *Prober) brokerAddresses(ctx context.Context, topo *cluster.Topology, now func() time.Time) []diagnose.BrokerAddress {
	out := make([]diagnose.BrokerAddress, len(topo.Brokers))
	var wg source.Group
	for i, b := range topo.Brokers {
		out[i] = diagnose.BrokerAddress{ID: b.ID, Address: diagnose.Address{Address: net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))}}
		wg.Go(func() {
			if _, err := pr.client.MaxVersions(ctx, b.ID, now()); err != nil {
				f := outcome.KafkaFailure(err, "")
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
	token, err := os.ReadFile(file)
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
