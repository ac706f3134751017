package probe

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// maxAddresses bounds the bootstrap servers that an answer names.
const maxAddresses = 5

// explainWithin bounds what a diagnosis spends on a port that takes connections. One that hangs takes all of it.
const explainWithin = 1500 * time.Millisecond

// ExplainBootstrap says how each bootstrap server answered, nil when one of them did as
// Kafka does.
func (pr *Prober) ExplainBootstrap(ctx context.Context) []diagnose.Address {
	all := pr.probeBootstrap(ctx)
	if slices.ContainsFunc(all, func(a diagnose.Address) bool { return a.Said == "" }) {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, explainWithin)
	defer cancel()

	all = all[:min(maxAddresses, len(all))]
	pr.explainDoors(ctx, all)

	return all
}

// probeBootstrap says how each bootstrap server answered, with nothing said where it did as
// Kafka does.
func (pr *Prober) probeBootstrap(ctx context.Context) []diagnose.Address {
	var out []diagnose.Address
	start := time.Now()
	for i, err := range pr.client.Bootstrap(ctx) {
		if err == nil {
			out = append(out, diagnose.Address{Address: pr.seeds[i]})
			continue
		}

		f := readkafka.NewFailure(err, "")
		var op *net.OpError
		open := f.Status != diagnose.StatusTimeout && !(errors.As(err, &op) && op.Op == "dial")
		var fault diagnose.ConnectionFault

		if errors.Is(err, syscall.ECONNREFUSED) {
			fault = diagnose.ConnectionRefused
		}
		if readkafka.FindLoginGap(err) == diagnose.GapLogin {
			fault = diagnose.ConnectionLoginRefused
		}

		if f.Status == diagnose.StatusTimeout {
			f.Text = fmt.Sprintf("no answer in %d s", int(time.Since(start).Round(time.Second).Seconds()))
			f.Hint = "a firewall may drop the connection, or the broker hangs"
			if i == 0 { // the answer is about the first, and each try may take a second
				fault = pr.findTimeoutFault(ctx, pr.seeds[i])
			}
		}

		out = append(out, diagnose.Address{Address: pr.seeds[i], Said: f.Text, Hint: readkafka.FitHint(pr.client.Config, f.Hint), Open: open, Fault: fault})
	}

	return out
}

// findTimeoutFault tells a process that hangs, whose kernel still accepts a connection, from a host that is out of reach.
func (pr *Prober) findTimeoutFault(ctx context.Context, address string) diagnose.ConnectionFault {
	switch err := pr.client.Dial(ctx, address); {
	case err == nil:
		return diagnose.ConnectionHung
	case ctx.Err() == nil && readkafka.NewFailure(err, "").Status == diagnose.StatusTimeout:
		return diagnose.ConnectionDropped
	}
	return ""
}
