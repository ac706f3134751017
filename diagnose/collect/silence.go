package collect

import (
	"context"
	"errors"
	"net"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
)

// confirmSilence tries a new connection where a request got no answer. On the old one, three
// things look alike: an address that takes no connection, a broker that takes one and doesn't
// answer, and a single connection that is held up or broken.
func (pr *prober) confirmSilence(ctx context.Context, b BrokerInfo, r diagnose.Reading) diagnose.Reading {
	if !isSilence(r) {
		return r
	}
	address := net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
	if pr.client.Dial(ctx, address) != nil {
		if r.Status == diagnose.StatusTimeout && ctx.Err() == nil {
			r.Status, r.Error = diagnose.StatusUnreachable, "the connection times out"
		}
		return r
	}
	switch err := pr.client.AskAnew(ctx, b.ID, address); {
	case err == nil:
		r.Status, r.Error, r.Hint = diagnose.StatusOK, "", ""
	case errors.Is(err, readkafka.ErrTimeout):
		f := kafkaFailure(err, "")
		r.Status, r.Error, r.Hint = f.status, f.text, f.hint
	}
	return r
}

func isSilence(r diagnose.Reading) bool {
	return r.Status == diagnose.StatusTimeout || r.Status == diagnose.StatusUnreachable
}
