package probe

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// explainDoors finds out what is behind each address that takes a connection, and doesn't let the bot in.
func (pr *Prober) explainDoors(ctx context.Context, all []diagnose.Address) {
	var wg source.Group
	for i := range all {
		address := &all[i]
		isShut := address.Fault == diagnose.ConnectionRefused || address.Fault == diagnose.ConnectionDropped
		if address.Said == "" || isShut || strings.HasPrefix(address.Said, readkafka.NoCredentials) {
			continue
		}

		wg.Go(func() {
			said, hint := pr.explainDoor(ctx, *address)
			if said == "" {
				return
			}

			address.Said, address.Hint, address.Open = said, readkafka.FitHint(pr.client.Config, hint), true
			if address.Fault == diagnose.ConnectionHung { // it has answered after all
				address.Fault = ""
			}
		})
	}

	wg.Wait()
}

// explainDoor says what answers at an address, and what to change. Both are empty where it finds out nothing.
func (pr *Prober) explainDoor(ctx context.Context, address diagnose.Address) (said, hint string) {
	const webServer, checkPort = "a web server answers there, not Kafka", "check the port"

	// A web server waits for the end of a line, so it would let each of the other tries run out.
	isSilent := address.Fault == diagnose.ConnectionHung
	if isSilent && pr.isWebServer(ctx, address.Address) {
		return webServer, checkPort
	}

	offered, err := pr.client.Hello(ctx, address.Address, false)
	if err == nil {
		return pr.explainLogin(offered)
	}

	usesTLS := pr.client.Config.TLS.Enabled
	_, err = pr.client.Hello(ctx, address.Address, true)

	switch {
	case err == nil && usesTLS:
		return "it doesn't speak TLS", readkafka.HintTLSOff
	case err == nil, !usesTLS && strings.Contains(err.Error(), "remote error: tls: "): // it wants a certificate
		return "it wants TLS", readkafka.HintTLSOn
	case !isSilent && pr.isWebServer(ctx, address.Address):
		return webServer, checkPort
	}

	return "", ""
}

// explainLogin compares the bot's SASL mechanism with those that a listener offers.
func (pr *Prober) explainLogin(offered []string) (said, hint string) {
	ours := strings.ToUpper(strings.TrimSpace(pr.client.Config.SASL.Mechanism))

	switch {
	case len(offered) == 0 && ours != "":
		return "it takes no login", readkafka.HintSASLOff
	case len(offered) == 0:
		return "", ""
	case ours == "":
		return "it wants a login by SASL", readkafka.HintSASLOn + strings.Join(offered, " or ")
	case slices.Contains(offered, ours) && ours == readkafka.MechanismIAM:
		return "it refuses the IAM login", "allow kafka-cluster:Connect on the cluster in the IAM policy"
	case slices.Contains(offered, ours):
		return "it refuses the login of " + principal(pr.client.Config), readkafka.HintLogin
	}

	return "it doesn't take " + ours, "set sasl.mechanism to " + strings.Join(offered, " or ")
}

// isWebServer reports whether something at an address speaks HTTP: the ports of Prometheus and of exporters are
// mistaken for Kafka's.
func (pr *Prober) isWebServer(ctx context.Context, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/", nil)
	if err != nil {
		return false
	}

	resp, err := (&http.Transport{DisableKeepAlives: true, DialContext: pr.client.DialPlain}).RoundTrip(req)
	if err != nil {
		return false
	}

	_ = resp.Body.Close()
	return true
}
