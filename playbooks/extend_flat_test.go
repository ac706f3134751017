package playbooks

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestANewStepStaysLastInAPlaybookThatHadNoBranches(t *testing.T) {
	t.Parallel()

	for _, class := range []diagnose.Class{diagnose.LagStableGroup, diagnose.EpochMismatch} {
		set := loadFolder(t, folderOf("extends: "+string(class)+"\nsteps: [{"+newStep+"}]"))
		tried := 0

		for name, diagnosis := range corpus(t) {
			if diagnosis.Primary().Class != class {
				continue
			}
			tried++

			if ids := collectIDs(set.Steps(diagnosis)); ids[len(ids)-1] != "ours" {
				t.Errorf("%s: the steps are %v", name, ids)
			}
		}

		if tried == 0 {
			t.Errorf("the corpus has no case of %s", class)
		}
	}
}
