package incident

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// ListKeys returns a key for each subject of a finding. There is at least one.
func ListKeys(cluster string, finding diagnose.Finding) (keys []Key) {
	for _, subject := range listSubjects(finding) {
		keys = append(keys, Key{Cluster: cluster, Subject: subject, Fault: faultOf(finding)})
	}
	return keys
}
