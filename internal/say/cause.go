package say

import "strings"

// Cause words the code of a class as cards and postmortems name it. Typed after "playbook", the words find its runbook.
func Cause[Code ~string](code Code) string {
	if code == "lag-stable-group" {
		return "slow consumers"
	}
	return strings.ReplaceAll(string(code), "-", " ")
}
