package main

import (
	"flag"
	"log"
	"net"
	"os"
	"runtime"
	"runtime/metrics"
	"strconv"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/nosync"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/testgc"
)

// noGCTuning is the environment for a serve in the tests' own process. Without GOGC,
// serve would leave all other tests collecting garbage all the time.
var noGCTuning = []string{"GOGC=100"}

// TestMain lets the test's own binary be the program.
func TestMain(m *testing.M) {
	if os.Getenv("AS_PROGRAM") != "" {
		main()
	}
	testgc.Relax()
	nosync.Install()
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: dialEmptyDNS}
	allowMoreParallelTests()

	gcPercent := readGCPercent()
	m.Run()

	if readGCPercent() != gcPercent {
		log.Fatal("a test has tuned the garbage collector: run serve with noGCTuning")
	}
}

func readGCPercent() uint64 {
	samples := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(samples)

	return samples[0].Value.Uint64()
}

// allowMoreParallelTests lifts the default of one test for each core: the tests of check mostly wait.
// The race detector, which runs with -short, has no CPU to spare.
func allowMoreParallelTests() {
	const waitingTests = 12

	flag.Parse()
	isSet := false
	flag.Visit(func(f *flag.Flag) { isSet = isSet || f.Name == "test.parallel" })

	if !isSet && !testing.Short() {
		_ = flag.Set("test.parallel", strconv.Itoa(max(waitingTests, runtime.GOMAXPROCS(0)))) // the flag takes any number
	}
}
