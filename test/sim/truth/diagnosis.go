package truth

import (
	"fmt"
	"time"
)

// Diagnosis is what the bot's rules found at a moment, before an incident or a command made anything of it.
type Diagnosis struct {
	At     time.Duration
	Target Subject
	// Urgency is that of the leading finding.
	Urgency Urgency
	// Troubles has no entry for what the diagnosis didn't look at.
	Troubles map[Trouble]Presence
	// Evicted is when the target group last lost a member to a timeout or a crash, and zero without such a finding.
	Evicted time.Duration
	// IsOnlyBehind says that the target group still commits.
	IsOnlyBehind bool
}

// Subject is a group or a broker. The zero value is the cluster.
type Subject struct {
	Group  string
	Broker int32
}

func (s Subject) String() string {
	switch {
	case s.Group != "":
		return "group " + s.Group
	case s.Broker != 0:
		return fmt.Sprint("broker ", s.Broker)
	}

	return "the cluster"
}

// Trouble is one thing that can be wrong with a subject, whatever its cause.
type Trouble struct {
	Subject
	Kind TroubleKind
}

func (t Trouble) String() string { return fmt.Sprintf("%s of %s", t.Kind, t.Subject) }

// TroubleKind tells apart the troubles of one subject.
type TroubleKind string

// The kinds. The first two are a group's, and the cluster is absent while no broker answers.
const (
	Progress TroubleKind = "progress"
	Members  TroubleKind = "members"
	Absence  TroubleKind = "absence"
	Replicas TroubleKind = "replicas"
	Disk     TroubleKind = "disk"
	Sessions TroubleKind = "cache"
)

// BrokerKinds has the kind of each class that is a trouble of brokers.
var BrokerKinds = map[string]TroubleKind{
	"kafka-unreachable":   Absence,
	"broker-down":         Absence,
	"broker-unresponsive": Absence,
	"advertised-address":  Absence,
	"under-replicated":    Replicas,
	"disk-full":           Disk,
	"cache-thrash":        Sessions,
	"cache-saturated":     Sessions,
	"follower-churn":      Sessions,
	"leaking-client":      Sessions,
}

// Presence is what a diagnosis says of a trouble.
type Presence int

// The presences. A trouble is unseen if its evidence is missing, or it is too early to tell.
const (
	Unseen Presence = iota
	Absent
	Present
)

// Urgency rises with what a finding asks of a person.
type Urgency int

// The urgencies.
const (
	NothingToDo Urgency = iota
	UnknownUrgency
	CanWait
	Today
	ActNow
)
