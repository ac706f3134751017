package logs

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A line's origin is the pod, host or file that it came from. Only forms that can mean nothing else count: a request id
// that was taken for an origin would turn one client with many errors into many clients with one.

const (
	// quotes are those of JSON, also inside a string or a cell of CSV.
	quotes = `["\\]+`
	// jsonValue follows a key.
	jsonValue = quotes + `: ?\[?` + quotes + `([\w./-]+)` + quotes
	// deploymentPod ends in two hashes, for which Kubernetes uses no vowels.
	deploymentPod = `[a-z][a-z0-9-]*-[b-df-hj-np-tv-xz0-9]{8,10}-[b-df-hj-np-tv-xz0-9]{5}`
)

var (
	// podForms name a Kubernetes pod.
	podForms = forms(
		"[pod/", `\[pod/([\w.-]+)/`, // kubectl --prefix
		"pod", `["._]pod(?:[._]?[nN]ame)?`+jsonValue,
		"pod", `"pod`+quotes+`: ?\{[^{}]*"name`+jsonValue,
		"pod", `\bpod(?:_name)?="?([\w.-]+)`,
		"-", `^(?:[a-z0-9-]+ )?([a-z][a-z0-9-]*-(?:[a-z0-9]{5}|\d+)) [a-z][a-z0-9-]* +[^a-z ]`, // stern
		"] ", `^\[([a-z][a-z0-9-]*-(?:[a-z0-9]{5}|\d+)) [a-z][a-z0-9-]*\] `, // kubetail
		"]: ", `^[a-z0-9-]+/([a-z0-9-]+)\[[a-z0-9-]+\]: `, // kail
		"-", `(?:^["\[]?|[,;]"?|\| )(`+deploymentPod+`)(?:["\],; ]|$)`, // a column without a header
	)

	// widerForms count after podForms. They are ordered from the narrowest origin to the widest: several containers can
	// share a host.
	widerForms = forms(
		"| ", `^([a-z][\w.@-]*\d[\w.@-]*) +\| `, // Compose
		"container", `"container[._]?[iI]d`+jsonValue,
		"logStream", `"@?logStream(?:Name)?`+jsonValue,
		"+00:00 ", `^\S+\+00:00 ([\w./-]+/[0-9a-f]{32}) `, // aws logs tail, for ECS
		" app[", `^\S+ app\[(\w+\.\d+)\]: `, // Heroku
		" [APP/", ` \[(APP/PROC/\w+/\d+)\] `, // Cloud Foundry
		" {", `^\S+ \{[^{}]*\b(?:instance|host|hostname)="([\w.:-]+)"`, // logcli
		"ostname", `["._][hH]ostname`+jsonValue,
		"HOSTNAME", `"_?HOSTNAME`+jsonValue,
		"host", `"host(?:\.name)?`+jsonValue+`(?:\]|\}|, ?`+quotes+`(?:[^p"\\]|p[^o]))`, // with a port it is a broker
		"host", `"host`+quotes+`: ?\{[^{}]*"name`+jsonValue,
		": ", `^[A-Z][a-z]{2} +\d+ \d\d:\d\d:\d\d\S* ([a-z][\w.-]*) [\w./-]+(?:\[\d+\])?: `, // syslog
		"]: ", `^\d{4}-\d\d-\d\dT\S+ ([a-z][\w.-]*) [\w./-]+\[\d+\]: `, // journalctl -o short-iso
	)

	// grepPrefix is the file's name that grep puts before a line.
	grepPrefix = regexp.MustCompile(`^([\w./-]+\.(?:log|out|txt)[\w.-]*):`)

	// fileHeading is what tail and head write above the lines of each of several files.
	fileHeading = regexp.MustCompile(`^==> (.+) <==\s*$`)

	// rotationDate and rotationNumber are what loggers and logrotate add to the name of a full file.
	rotationDate   = regexp.MustCompile(`[._-]?20\d\d-?[01]\d-?[0-3]\d(?:[-_T.]\d+)*`)
	rotationNumber = regexp.MustCompile(`([A-Za-z])\.\d{1,3}(\.log)?$`)
)

// maxInputNames bounds the names of files and pods that are told apart. Further ones give no origin.
const maxInputNames = 10_000

// origins finds the origin of lines.
type origins struct {
	// input is the origin of the present input, row that of the present row of a table or export.
	input, row string
	// trustsInput says that an input's name counts before what its lines say, such as a container's id.
	trustsInput bool
	// byPath holds the origin of each file, and taken counts the files of each base name.
	byPath map[string]string
	taken  map[string]int
	// files counts the inputs of each name.
	files map[string]int
	// isPod holds the origins that a line has called a pod.
	isPod map[string]bool
}

func (o *origins) find(line string) string {
	if o.trustsInput && o.input != "" {
		return o.input
	}
	if o.row != "" {
		return o.row
	}
	return cmp.Or(o.findInLine(line), o.input)
}

func (o *origins) findInLine(line string) string {
	if origin := o.findNamed(line); origin != "" {
		return origin
	}
	return o.nameInput(findGrepFile(line))
}

// findNamed returns the pod, container or host that a text names.
func (o *origins) findNamed(text string) string {
	pod := first(podForms, text)
	if pod == "" {
		return first(widerForms, text)
	}

	if len(o.isPod) < maxInputNames {
		o.isPod[pod] = true
	}

	return pod
}

func findGrepFile(line string) string {
	if match := grepPrefix.FindStringSubmatch(line[:min(len(line), maxHead)]); match != nil {
		return match[1]
	}
	return ""
}

// areOfDifferentOrigins reports whether two lines name different pods, or have different files' names from grep.
func areOfDifferentOrigins(a, b string) bool {
	name := func(line string) string { return cmp.Or(first(podForms, line), findGrepFile(line)) }

	return areDifferentNames(name(a), name(b))
}

func areDifferentNames(a, b string) bool { return a != "" && b != "" && a != b }

func (o *origins) markPods(findings []diagnose.LogFinding) {
	for i := range findings {
		findings[i].OriginIsPod = o.isPod[findings[i].Origin]
	}
}

// noteHeading begins a new input at a heading of tail.
func (o *origins) noteHeading(line []byte) {
	if !bytes.HasPrefix(line, []byte("==> ")) {
		return
	}
	if match := fileHeading.FindSubmatch(line[:min(len(line), maxWrapped)]); match != nil {
		o.input = o.nameInput(string(match[1]))
	}
}

// nameInput returns the origin of a file. It holds no folder, so files of one name in several folders get a number.
func (o *origins) nameInput(name string) string {
	if name == "" {
		return ""
	}

	folder, base := path.Split(filepath.ToSlash(name))
	base = rotationDate.ReplaceAllString(strings.TrimSuffix(base, ".gz"), "")
	base = rotationNumber.ReplaceAllString(base, "$1$2")

	if origin, known := o.byPath[folder+base]; known || len(o.byPath) >= maxInputNames {
		return origin
	}

	if o.byPath == nil {
		o.byPath = map[string]string{}
		o.taken = map[string]int{}
	}

	origin := bounded(cleaned([]byte(base)))
	o.taken[origin]++
	if n := o.taken[origin]; n > 1 {
		origin = fmt.Sprintf("%s (%d)", origin, n)
	}

	o.byPath[folder+base] = origin
	return origin
}

// nameFile returns the name by which a person finds an input again. Unlike an origin, it tells rotated files apart.
func (o *origins) nameFile(name string) string {
	if name == "" {
		return ""
	}

	base := CleanLine(path.Base(filepath.ToSlash(name)), maxName)
	o.files[base]++

	if n := o.files[base]; n > 1 {
		return fmt.Sprintf("%s (%d)", base, n)
	}

	return base
}

// findStreamOrigin reads the labels that Loki's export has before the lines of a stream.
func (o *origins) findStreamOrigin(before []byte) string {
	const maxLabels = 4 << 10

	before = before[max(0, len(before)-maxLabels):]
	i := bytes.LastIndex(before, []byte(`"stream":`))
	if i < 0 {
		return ""
	}

	return o.findNamed(string(before[i:]))
}
