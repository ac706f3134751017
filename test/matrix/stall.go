package matrix

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"strings"
)

// stalls finds the longest time for which no new record of some partition was processed. Each gets one every 2 s.
type stalls struct {
	highest map[int32]int64
	movedAt map[int32]Seconds
	longest Seconds
}

func newStalls() *stalls {
	return &stalls{highest: map[int32]int64{}, movedAt: map[int32]Seconds{}}
}

func (s *stalls) observe(reports string, now Seconds) {
	for _, at := range s.movedAt {
		s.longest = max(s.longest, now-at)
	}

	for line := range strings.Lines(reports) {
		var partition int32
		var offset int64
		_, err := fmt.Sscanf(line, "record %d %d", &partition, &offset)

		if err == nil && offset > s.highest[partition] {
			s.highest[partition] = offset
			s.movedAt[partition] = now
		}
	}
}

// measureStall returns the longest one while play runs.
func (g *pairGroup) measureStall(play func()) Seconds {
	playing, stop := context.WithCancel(g.ctx)
	longest := make(chan Seconds)

	go func() {
		seen := newStalls()
		for Sleep(playing, ProduceEvery) {
			seen.observe(g.readAllReports(), g.play.Now())
		}
		longest <- seen.longest
	}()

	play()
	stop()
	return <-longest
}

// readAllReports goes by the files, because members are added for a rebalance meanwhile.
func (g *pairGroup) readAllReports() string {
	dir := os.DirFS(g.play.Cluster.Info().Dir)
	files, _ := fs.Glob(dir, g.Group+"-*"+reportsSuffix) // the pattern is valid

	var reports strings.Builder
	for _, file := range files {
		text, _ := fs.ReadFile(dir, file) // its records then count as not processed
		reports.Write(text)
	}
	return reports.String()
}
