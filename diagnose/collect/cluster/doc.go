// Package cluster knows the layout of a Kafka cluster: its brokers, topics and leaders, and which partition of the
// offsets topic holds a group. Its [Client] reads that layout, and asks the leaders for offsets.
package cluster
