package offsetstopic

import (
	"testing"
	"time"
)

func TestWhoWasLastInAGroup(t *testing.T) {
	when := func(s int) time.Time { return time.Unix(int64(s), 0).UTC() }
	in := func(at int, ids ...string) presence {
		p := presence{at: when(at)}
		for _, id := range ids {
			p.members = append(p.members, person{id: id, client: "client-" + id})
		}
		return p
	}
	begin := func(p presence) presence {
		p.first = true
		return p
	}
	for _, tc := range []struct {
		name         string
		ps           []presence
		client       string
		joined, left int // 0 for unknown
	}{
		{"nothing known", nil, "", 0, 0},
		{"still there", []presence{begin(in(1, "a"))}, "", 0, 0},
		{"came and went", []presence{begin(in(1, "a")), in(5)}, "client-a", 1, 5},
		{"was there before the memory", []presence{in(1, "a"), in(5)}, "client-a", 0, 5},
		{"left one after the other", []presence{in(1), in(2, "a"), in(3, "a", "b"), in(6, "b"), in(8)}, "client-b", 2, 8},
		{"came back", []presence{in(1, "a"), in(2), in(3, "a"), in(4)}, "client-a", 3, 4},
		{"empty since the memory begins", []presence{in(1), in(3)}, "", 0, 0},
	} {
		s := lastStayOf(tc.ps)
		known := func(n int) time.Time {
			if n == 0 {
				return time.Time{}
			}
			return when(n)
		}
		if s.Client != tc.client || !s.Joined.Equal(known(tc.joined)) || !s.Left.Equal(known(tc.left)) {
			t.Errorf("%s: %+v", tc.name, s)
		}
	}
}
