package probe

import (
	"context"
	"errors"
	"net"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// ConfirmSilence tries a new connection where a request got no answer. On the old one, three
// things look alike: an address that takes no connection, a broker that takes one and doesn't
// answer, and a single connection that is held up or broken.
func (pr *Prober) ConfirmSilence(ctx context.Context, b cluster.Broker, r diagnose.Reading) diagnose.Reading {
	if !readkafka.IsSilence(r) {
		return r
	}

	address := net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
	if pr.client.Dial(ctx, address) != nil {
		if r.Status == diagnose.StatusTimeout && ctx.Err() == nil {
			r.Status = diagnose.StatusUnreachable
			r.Error = "the connection times out"
		}
		return r
	}

	switch err := pr.client.AskAnew(ctx, b.ID, address); {
	case err == nil:
		r.Status = diagnose.StatusOK
		r.Error = ""
		r.Hint = ""
	case errors.Is(err, readkafka.ErrTimeout):
		f := readkafka.NewFailure(err, "")
		r.Status = f.Status
		r.Error = f.Text
		r.Hint = f.Hint
	}

	return r
}
