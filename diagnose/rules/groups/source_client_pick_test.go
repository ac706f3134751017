package groups

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

func TestOnlyAProcessThatIsTiedToTheMemberIsPicked(t *testing.T) {
	const otherMembersHost = "/10.0.0.9"

	for name, c := range map[string]struct {
		clientID  string
		instances []string
		want      string
	}{
		"the one on its host":                 {"app", []string{"10.0.0.1:9404", "10.0.0.2:9404"}, "10.0.0.2:9404"},
		"a longer address is another host":    {"app", []string{"10.0.0.21:9404", "10.0.0.22:9404"}, ""},
		"the only one, behind NAT":            {"app", []string{"172.16.0.5:9404"}, "172.16.0.5:9404"},
		"the only one is another member":      {"app", []string{"10.0.0.9:9404"}, ""},
		"any application may have that id":    {"consumer-1", []string{"172.16.0.5:9404"}, ""},
		"no replica behind NAT shows trouble": {"consumer-orders-1", []string{"172.16.0.5:9404", "172.16.0.6:9404"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			evidence := &diagnose.Evidence{}
			for _, instance := range c.instances {
				evidence.Clients = append(evidence.Clients, diagnose.Client{ClientID: c.clientID, Instance: instance})
			}

			past := &groupHistory{
				facts:    &Membership{Facts: &facts.Facts{Evidence: evidence}},
				group:    &diagnose.Group{ID: "orders"},
				listings: []listing{{Members: []diagnose.RecordMember{{Host: otherMembersHost}}}},
			}
			lost := &loss{history: past, member: diagnose.RecordMember{ClientID: c.clientID, Host: "/10.0.0.2"}}

			picked := ""
			if client := lost.pickClient(); client != nil {
				picked = client.Instance
			}
			if picked != c.want {
				t.Errorf("picked %q, want %q", picked, c.want)
			}
		})
	}
}

// Java writes a member's IPv6 address in full, and Prometheus a target's address with "::".
func TestAProcessIsTiedToItsMemberByAnIPv6Address(t *testing.T) {
	evidence := &diagnose.Evidence{Clients: []diagnose.Client{
		{ClientID: "app", Instance: "[fd00::1]:9404"},
		{ClientID: "app", Instance: "[fd00::2]:9404"},
	}}
	past := &groupHistory{facts: &Membership{Facts: &facts.Facts{Evidence: evidence}}, group: &diagnose.Group{ID: "orders"}}
	lost := &loss{history: past, member: diagnose.RecordMember{ClientID: "app", Host: "/fd00:0:0:0:0:0:0:2"}}

	if picked := lost.pickClient(); picked != &evidence.Clients[1] {
		t.Errorf("picked %+v, want the process on fd00::2", picked)
	}
}
