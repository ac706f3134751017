package diagnose

// Listing says how much of the cluster a request wants listed in an [Overview].
type Listing string

// The listings. A diagnosis needs none.
const (
	// ListNames asks for all groups and topics.
	ListNames Listing = "names"
	// ListReplicas adds the replicas and the settings of the target's partitions.
	ListReplicas Listing = "replicas"
)

// Overview lists what a cluster holds, for a person who looks something up. No rule reads it.
type Overview struct {
	// Groups and Topics are those that the bot may describe, sorted by name. Of a group that is the target, there is no other.
	Groups []ListedGroup `json:"groups,omitempty"`
	Topics []ListedTopic `json:"topics,omitempty"`
	// Replicas are the partitions of the target: a group's, a topic's, those with a replica on a broker, or else all.
	Replicas []FaultyPartition `json:"replicas,omitempty"`
	// SettingsReading says how reading their topics' settings went. Settings are those of a topic that is the target.
	SettingsReading Reading            `json:"settings_reading,omitzero"`
	Settings        map[string]Setting `json:"settings,omitempty"`
}

// ListedGroup is a group in one line.
type ListedGroup struct {
	ID string `json:"id"`
	// Protocol and ProtocolType are as in [Group].
	Protocol     string     `json:"protocol,omitempty"`
	ProtocolType string     `json:"protocol_type,omitempty"`
	State        GroupState `json:"state,omitempty"`
	Coordinator  int32      `json:"coordinator"`
	// Members and Lag are -1 where they couldn't be read.
	Members int   `json:"members"`
	Lag     int64 `json:"lag"`
	// ClassicMembers counts the members of a KIP-848 group that still speak the classic protocol.
	ClassicMembers int      `json:"classic_members,omitempty"`
	Topics         []string `json:"topics,omitempty"`
}

// ListedTopic is a topic in one line. Replicas are those of its first partition.
type ListedTopic struct {
	Name       string `json:"name"`
	Partitions int    `json:"partitions"`
	Replicas   int    `json:"replicas"`
}
