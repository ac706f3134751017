package probe

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestDisks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 3)
		f.Server.ControlKey(kmsg.DescribeLogDirs.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			if topics := r.(*kmsg.DescribeLogDirsRequest).Topics; topics == nil {
				t.Error("asked for every partition of the broker")
			}
			resp := r.ResponseKind().(*kmsg.DescribeLogDirsResponse)
			switch f.Server.CurrentNode() {
			case 0:
				good, bad := kmsg.NewDescribeLogDirsResponseDir(), kmsg.NewDescribeLogDirsResponseDir()
				good.Dir, good.TotalBytes, good.UsableBytes = "/a", 1000, 10
				bad.Dir, bad.ErrorCode = "/b", kerr.KafkaStorageError.Code
				resp.Dirs = append(resp.Dirs, good, bad)
			case 1:
				resp.ErrorCode = kerr.ClusterAuthorizationFailed.Code
			default:
				old := kmsg.NewDescribeLogDirsResponseDir() // before KIP-827
				old.Dir = "/a"
				resp.Dirs = append(resp.Dirs, old)
			}
			return resp, nil, true
		})
		got := f.prober.ReadDisks(f.Ctx(), []int32{0, 1, 2}, time.Now)
		if got.Reading.Status != diagnose.StatusPartial || !strings.Contains(got.Reading.Error, "broker 1") {
			t.Errorf("reading %+v", got.Reading)
		}
		by := map[string]diagnose.Disk{}
		for _, d := range got.List {
			by[fmt.Sprint(d.Broker, d.Dir)] = d
		}
		if d := by["0/a"]; len(by) != 3 || d.Total != 1000 || d.Usable != 10 || d.Failed {
			t.Errorf("disks %+v", by)
		}
		if d := by["0/b"]; !d.Failed || d.OK() {
			t.Errorf("failed disk %+v", d)
		}
		if d := by["2/a"]; d.Total != -1 || d.Usable != -1 {
			t.Errorf("disk of an old broker %+v", d)
		}
	})
}

func TestManyDisksDontHideTheWorst(t *testing.T) {
	disks := slices.Repeat([]diagnose.Disk{{Total: 100, Usable: 50}}, maxDirs)
	disks = append(disks, diagnose.Disk{Dir: "/full", Total: 9000, Usable: 90}, diagnose.Disk{Failed: true, Total: -1, Usable: -1})

	if kept := keepWorstDisks(disks); len(kept) != maxDirs || !kept[0].Failed || kept[1].Dir != "/full" {
		t.Errorf("kept %d, first %+v", len(kept), kept[:2])
	}
}
