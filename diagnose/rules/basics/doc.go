// Package basics judges what has to hold before anything else matters: Kafka answers,
// its brokers are there, partitions have leaders and all their replicas, disks have room,
// a controller leads, and somebody reads every group.
package basics
