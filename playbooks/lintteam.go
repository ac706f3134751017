package playbooks

import "reflect"

// A team's playbook is a whole copy of the common one, with a few changes. What it has kept needs no second check,
// unless one of those changes gives a name another meaning.

// keepsNamesOfCommon reports whether each fact, answer and condition of the common playbook means the same in the
// team's, and the team has added only names that were free.
func (l *linter) keepsNamesOfCommon() bool {
	if l.common == nil || l.playbook.omitsIf != l.common.playbook.omitsIf {
		return false
	}

	for name, fact := range l.common.facts {
		if l.facts[name] != fact {
			return false
		}
	}

	for name := range l.common.playbook.Conditions {
		if _, isKept := l.playbook.Conditions[name]; !isKept {
			return false
		}
	}

	for _, name := range l.playbook.listAnswerNames() {
		if _, wasFact := l.common.facts[name]; !wasFact && l.common.knowsName(name) {
			return false
		}
	}

	for name := range l.playbook.Conditions {
		if _, wasCondition := l.common.playbook.Conditions[name]; !wasCondition && l.common.knowsName(name) {
			return false
		}
	}

	return true
}

func (l *linter) knowsName(name string) bool {
	_, isFact := l.facts[name]
	return isFact || l.playbook.definesName(name)
}

// isConditionOfCommon reports whether a condition has been checked with the common playbook.
func (l *linter) isConditionOfCommon(name string) bool {
	return l.common != nil && l.common.playbook.Conditions[name] == l.playbook.Conditions[name]
}

// isStepOfCommon reports whether a step has been checked with the common playbook.
func (l *linter) isStepOfCommon(st step) bool {
	if l.common == nil {
		return false
	}

	checked, exists := l.common.playbook.findStep(st.def.ID)
	if !exists || checked.hasOwnCommand != st.hasOwnCommand || checked.outlivesCommand != st.outlivesCommand {
		return false
	}

	def := *st.def
	def.place = checked.def.place // an added step moves those after it

	return reflect.DeepEqual(def, *checked.def)
}
