package intent

import (
	"reflect"
	"testing"
	"time"
)

func TestReadMaintenance(t *testing.T) {
	for text, want := range map[string]Announcement{
		"maintenance":                                         {},
		"Maintenance on broker 3":                             {Covers: "broker 3"},
		"maintenance orders and billing-* for 2h":             {Covers: "orders and billing-*", For: 2 * time.Hour},
		"maintenance for orders 30m in staging":               {Covers: "orders", For: 30 * time.Minute, Cluster: "staging"},
		"maintenance cluster for the next 90 minutes":         {Covers: "cluster", For: 90 * time.Minute},
		"maintenance orders for 10 min, moving it in a hurry": {Covers: "orders", For: 10 * time.Minute, Words: "moving it in a hurry"},
		"maintenance orders tomorrow 2am for 2h":              {Covers: "orders", UnreadTime: "tomorrow 2am for 2h"},
		"maintenance orders at 11:30":                         {Covers: "orders", UnreadTime: "at 11:30"},
		"maintenance orders until Monday":                     {Covers: "orders", UnreadTime: "until Monday"},
	} {
		if got, ok := ReadMaintenance(text); !ok || got != want {
			t.Errorf("%q: %+v, want %+v", text, got, want)
		}
	}
	for _, text := range []string{"maintenance-service", "why is maintenance lagging?", "group maintenance"} {
		if _, ok := ReadMaintenance(text); ok {
			t.Errorf("%q plans work", text)
		}
	}
}

func TestReadNames(t *testing.T) {
	for text, want := range map[string]MaintenanceNames{
		"orders, billing-* and topic clicks": {Bare: []string{"orders", "billing-*"}, Topics: []string{"clicks"}},
		"brokers 1, 2 and orders":            {Bare: []string{"orders"}, Brokers: []int32{1, 2}},
		"broker 1 and 2":                     {Brokers: []int32{1, 2}},
		"groups a, b topic c":                {Groups: []string{"a", "b"}, Topics: []string{"c"}},
		"the whole cluster":                  {Whole: true},
	} {
		if got, unread := ReadMaintenanceNames(text); unread != "" || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v and %q unread, want %+v", text, got, unread, want)
		}
	}
	for text, want := range map[string]string{"broker x": "x", "orders and topic": "topic"} {
		if _, unread := ReadMaintenanceNames(text); unread != want {
			t.Errorf("%q: %q is unread, want %q", text, unread, want)
		}
	}
	for _, name := range []string{"orders", "cluster", "my group", "a,b", "and"} {
		if got, _ := ReadMaintenanceNames("group " + QuoteName(name)); !reflect.DeepEqual(got, MaintenanceNames{Groups: []string{name}}) {
			t.Errorf("%q comes back as %+v", name, got)
		}
	}
}
