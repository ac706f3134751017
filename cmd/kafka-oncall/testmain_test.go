package main

import (
	"flag"
	"net"
	"os"
	"runtime"
	"strconv"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/nosync"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/testgc"
)

// TestMain lets the test's own binary be the program.
func TestMain(m *testing.M) {
	if os.Getenv("AS_PROGRAM") != "" {
		main()
	}
	testgc.Relax()
	nosync.Install()
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: dialEmptyDNS}
	allowMoreParallelTests()
	os.Exit(m.Run())
}

// allowMoreParallelTests lifts the default of one test for each core: the tests of check mostly wait.
// The race detector, which runs with -short, has no CPU to spare.
func allowMoreParallelTests() {
	const waitingTests = 6

	flag.Parse()
	isSet := false
	flag.Visit(func(f *flag.Flag) { isSet = isSet || f.Name == "test.parallel" })

	if !isSet && !testing.Short() {
		_ = flag.Set("test.parallel", strconv.Itoa(max(waitingTests, runtime.GOMAXPROCS(0)))) // the flag takes any number
	}
}
