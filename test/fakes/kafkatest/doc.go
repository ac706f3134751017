// Package kafkatest gives the tests of collect and its packages a fake Kafka cluster on a virtual network.
// Only tests import it.
package kafkatest
