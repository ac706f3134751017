package matrix

import _ "embed"

// Library is what a group's consumers are written with.
type Library string

// The libraries.
const (
	Franz       Library = "franz-go"
	Java        Library = "java"
	Spring      Library = "spring"
	Streams     Library = "streams"
	Connect     Library = "connect"
	Librdkafka  Library = "librdkafka"
	KafkaJS     Library = "kafkajs"
	Sarama      Library = "sarama"
	KafkaGo     Library = "kafka-go"
	KafkaPython Library = "kafka-python"
	Aiokafka    Library = "aiokafka"
)

// RunsOnJVM reports whether a consumer needs a JVM.
func (l Library) RunsOnJVM() bool { return l == Java || l == Spring || l == Streams || l == Connect }

// ConnectPrefix is what Connect puts before a sink's name to name its group.
const ConnectPrefix = "connect-"

var (
	// FrameworksPom pins Spring, Streams and Connect.
	//go:embed libraries/pom.xml
	FrameworksPom []byte
	// PlainPom pins Java's plain client.
	//go:embed libraries/plain.pom.xml
	PlainPom []byte
	// NodeManifest pins kafkajs.
	//go:embed libraries/package.json
	NodeManifest []byte
	// PureRequirements pins kafka-python and aiokafka.
	//go:embed libraries/requirements.txt
	PureRequirements []byte
)
