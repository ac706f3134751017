package facts

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// FindPod returns the index of the pod that had a member's address when the member fell silent, or whose name the
// member carries. It is -1 if there is none, or more than one.
func FindPod(pods []diagnose.Pod, member diagnose.RecordMember, silentSince time.Time) (index int, byName bool) {
	address := diagnose.MemberAddress(member.Host)
	hasAddress := func(pod *diagnose.Pod) bool {
		return address != "" && pod.IP != "" && diagnose.MemberAddress(pod.IP) == address
	}

	if i, matches := findSinglePod(pods, silentSince, hasAddress); matches > 0 {
		return i, false
	}

	for _, name := range diagnose.PodNames(member.InstanceID, member.ClientID, member.Host) {
		hasName := func(pod *diagnose.Pod) bool { return pod.Name == name && isNamedAfterPod(member, pod) }
		if i, matches := findSinglePod(pods, silentSince, hasName); matches > 0 {
			return i, true
		}
	}

	return -1, false
}

// findSinglePod counts the matching pods that existed when the member fell silent. It returns the pod's index if
// there is exactly one, else -1.
func findSinglePod(pods []diagnose.Pod, silentSince time.Time, isMatch func(pod *diagnose.Pod) bool) (index, matches int) {
	for i := range pods {
		pod := &pods[i]
		cameLater := pod.FirstSeen.After(silentSince.Add(time.Minute))
		wentEarlier := pod.LastSeen.Before(silentSince.Add(-2 * time.Minute))
		if cameLater || wentEarlier || !isMatch(pod) {
			continue
		}

		index = i
		matches++
	}

	if matches != 1 {
		return -1, matches
	}

	return index, matches
}

// isNamedAfterPod reports whether the member's name is the pod's by design. "orders-0" may as well be a
// process's first consumer, so it counts only as a group.instance.id, or if the broker saw the pod's node.
func isNamedAfterPod(member diagnose.RecordMember, pod *diagnose.Pod) bool {
	hasGeneratedName := diagnose.PodHash.MatchString(pod.Name)
	isInstanceID := slices.Contains(diagnose.PodNames(member.InstanceID), pod.Name)
	isOnItsNode := pod.HostIP != "" && diagnose.MemberAddress(pod.HostIP) == diagnose.MemberAddress(member.Host)

	return hasGeneratedName || isInstanceID || isOnItsNode
}
