package offsetstopic

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

// transactions are the loose ends of a piece of the offsets topic, by producer id. The topic is
// read uncommitted, or one hanging transaction would hide every later record of every group.
type transactions map[int64]*producerEnds

type producerEnds struct {
	// first is the producer's first marker in the piece. It ends what an earlier piece left open.
	first marker
	// open are the ranges of offsets after its last marker.
	open [][2]int64
}

// marker ends a transaction; the zero value is none.
type marker struct {
	at     time.Time
	aborts bool
}

func (ts transactions) add(d *offsets.Decoder, r *readkafka.Record) {
	p := ts[r.Producer]
	if p == nil {
		p = &producerEnds{}
		ts[r.Producer] = p
	}

	switch n := len(p.open); {
	case r.Control:
		p.end(d, marker{r.At, r.Aborts()})
	case n > 0 && p.open[n-1][1] == r.Offset-1:
		p.open[n-1][1] = r.Offset
	default:
		p.open = append(p.open, [2]int64{r.Offset, r.Offset})
	}
}

func (p *producerEnds) end(d *offsets.Decoder, m marker) {
	if m.aborts {
		for _, o := range p.open {
			d.Abort(o[0], o[1], m.at)
		}
	}

	if p.open = p.open[:0]; p.first.at.IsZero() {
		p.first = m
	}
}

// joinTransactions returns the loose ends of two adjacent pieces taken together.
func joinTransactions(d *offsets.Decoder, earlier, later transactions) transactions {
	if len(earlier) == 0 {
		return later
	}

	for id, next := range later {
		p := earlier[id]
		if p == nil {
			earlier[id] = next
			continue
		}

		if !next.first.at.IsZero() {
			p.end(d, next.first)
		}

		p.open = append(p.open, next.open...)
	}

	return earlier
}
