package test

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/kafka-oncall/kafka-oncall/"

// patterns name packages as the go command does: "a/..." is a and all below it.
type patterns []string

// layers has every package, lowest first. A package imports only from earlier lines, and from its own pattern.
// So the patterns of one line don't know each other. Tests may import anything.
var layers = []patterns{
	{"internal/...", "diagnose/alertrule", "diagnose/alertexpr", "deploy"},

	// The evidence, and what follows from it.
	{"diagnose"},
	{"diagnose/clients", "diagnose/kafkaconfig", "diagnose/ledger"},
	{"diagnose/logs", "diagnose/timeline", "diagnose/eviction"},
	{"diagnose/facts", "diagnose/offsets", "diagnose/changelog", "diagnose/topicwatch", "diagnose/evidencefile"},
	{"diagnose/health"},

	// The collectors.
	{"diagnose/collect/source", "diagnose/collect/readkafka"},
	{"diagnose/collect/prom", "diagnose/collect/loki", "diagnose/collect/connect"},
	{"diagnose/collect/cluster"},
	{"diagnose/collect/sweep"},
	{"diagnose/collect/offsetstopic"},
	{"diagnose/collect/probe"},
	{"diagnose/collect/watch"},
	{"diagnose/collect"},

	// The rules.
	{"diagnose/rules/text"},
	{"diagnose/rules/lost"},
	{"diagnose/rules/basics", "diagnose/rules/sessions", "diagnose/rules/progress", "diagnose/rules/groups"},
	{"diagnose/rules"},
	{"diagnose/score"},

	// The words.
	{"playbooks/question", "playbooks/richtext"},
	{"playbooks/wording"},
	{"playbooks", "playbooks/lookup"},

	// The bot.
	{"bot/incident", "bot/intent", "bot/slack"},
	{"bot/store/legacy"},
	{"bot/store"},
	{"bot/alertmanager", "bot/history"},
	{"bot/routing"},
	{"bot/card", "bot/env"},
	{"bot/outbox", "bot/memory", "bot/postmortem"},
	{"bot/paging"},
	{"bot/check"},
	{"bot/watcher"},
	{"bot/worker"},
	{"bot/chat"},
	{"bot/httpapi"},
	{"bot"},
	{"bot/preflight", "bot/slackdouble/..."},

	{"cmd/kafka-oncall/..."},

	// What kafka-oncall never links.
	{"test/..."},
	{"cmd/kafka-lab", "tools/..."},
}

var (
	cores           = patterns{"diagnose", "diagnose/facts", "diagnose/health", "diagnose/rules/...", "diagnose/timeline", "bot/incident"}
	lintAndScores   = patterns{"cmd/kafka-oncall/lint", "diagnose/kafkaconfig", "diagnose/score", "test/corpus/cachemodel"}
	inputAndOutput  = patterns{"net", "net/http/...", "os/...", "log/...", "database/...", "github.com/prometheus/..."}
	kafkaReaders    = patterns{"diagnose/collect/...", "github.com/twmb/franz-go/pkg/kadm", "github.com/twmb/franz-go/pkg/kgo"}
	everyOwnPackage = slices.Concat(layers...)
)

// bans has what an order of layers can't say.
var bans = []struct {
	reason              string
	in, except, imports patterns
}{
	{
		reason:  "it is pure",
		in:      slices.Concat(cores, lintAndScores),
		imports: slices.Concat(inputAndOutput, kafkaReaders),
	},
	{
		reason:  "the cores are deterministic",
		in:      cores,
		imports: patterns{"math/rand/..."},
	},
	{
		reason:  "it is given all that it needs",
		in:      patterns{"playbooks/...", "bot/card"},
		imports: patterns{"net/http", "bot/store"},
	},
	{
		reason:  "it is given all that it needs",
		in:      patterns{"bot/routing"},
		imports: patterns{"bot/store"},
	},
	{
		reason:  "only cmd knows the collectors and the corpus",
		in:      patterns{"bot/...", "playbooks/..."},
		imports: slices.Concat(kafkaReaders, patterns{"diagnose/score"}),
	},
	{
		reason:  "only the rules about lost members weigh what text has read",
		in:      patterns{"diagnose/rules/basics", "diagnose/rules/sessions", "diagnose/rules/progress"},
		imports: patterns{"diagnose/rules/text"},
	},
	{
		reason:  "group state comes as a sweep.Group",
		in:      patterns{"diagnose/collect", "diagnose/collect/offsetstopic"},
		imports: patterns{"github.com/twmb/franz-go/pkg/kadm", "github.com/twmb/franz-go/pkg/kmsg"},
	},
	{
		reason:  "slack-go stays inside bot/slack",
		in:      everyOwnPackage,
		except:  patterns{"bot/slack", "bot/slackdouble/...", "test/testkit/bottest"},
		imports: patterns{"github.com/slack-go/..."},
	},
	{
		reason:  "only tests import test helpers",
		in:      everyOwnPackage,
		except:  patterns{"test/testkit/...", "test/fakes/...", "test/cardtest", "test/e2e"},
		imports: patterns{"test/testkit/..."},
	},
}

func TestImportsFollowTheLayers(t *testing.T) {
	imports := readImports(t)

	for importer, imported := range imports {
		ownLayer, ownPattern := findLayer(importer)
		if ownLayer < 0 {
			t.Errorf("%s is in no layer; add it after all that it imports", importer)
			continue
		}

		for _, name := range imported {
			layer, pattern := findLayer(name)
			if layer >= ownLayer && pattern != ownPattern {
				t.Errorf("%s imports %s, which is not in an earlier layer", importer, name)
			}
		}
	}
}

func TestNoImportIsBanned(t *testing.T) {
	for importer, imported := range readImports(t) {
		for _, ban := range bans {
			applies := ban.in.match(importer) && !ban.except.match(importer)

			if i := slices.IndexFunc(imported, ban.imports.match); applies && i >= 0 {
				t.Errorf("%s must not import %s: %s", importer, imported[i], ban.reason)
			}
		}
	}
}

// A pattern that a move has left behind would guard nothing.
func TestEveryPatternNamesAPackage(t *testing.T) {
	unused := slices.Clone(everyOwnPackage)
	for _, ban := range bans {
		unused = slices.Concat(unused, ban.in, ban.except)
	}

	for name := range readImports(t) {
		unused = slices.DeleteFunc(unused, func(pattern string) bool { return matches(pattern, name) })
	}

	if len(unused) > 0 {
		t.Errorf("no package matches %v", unused)
	}
}

func matches(pattern, name string) bool {
	folder, isTree := strings.CutSuffix(pattern, "/...")
	return name == folder || (isTree && strings.HasPrefix(name, folder+"/"))
}

func (p patterns) match(name string) bool {
	return slices.ContainsFunc(p, func(pattern string) bool { return matches(pattern, name) })
}

// findLayer returns -1 for a package in no layer, such as one of another module.
func findLayer(name string) (layer int, pattern string) {
	for layer, line := range layers {
		for _, pattern := range line {
			if matches(pattern, name) {
				return layer, pattern
			}
		}
	}
	return -1, ""
}

// readImports returns what each package imports outside its tests, under any build tag. Our own packages go by their
// folders.
func readImports(t *testing.T) map[string][]string {
	t.Helper()
	imports := map[string][]string{}

	err := fs.WalkDir(os.DirFS(".."), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil, name == ".":
			return err
		case entry.IsDir() && holdsNoPackage(name):
			return fs.SkipDir
		case path.Ext(name) != ".go", strings.HasSuffix(name, "_test.go"):
			return nil
		}

		file, err := parser.ParseFile(token.NewFileSet(), "../"+name, nil, parser.ImportsOnly)
		if err != nil {
			return err
		}

		imported := imports[path.Dir(name)]
		for _, spec := range file.Imports {
			imported = append(imported, strings.TrimPrefix(strings.Trim(spec.Path.Value, `"`), module))
		}
		slices.Sort(imported)
		imports[path.Dir(name)] = slices.Compact(imported)

		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	return imports
}

func holdsNoPackage(folder string) bool {
	name := path.Base(folder)
	isHidden := strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_")

	_, err := os.Stat(path.Join("..", folder, "go.mod"))
	isOtherModule := err == nil

	return isHidden || isOtherModule || slices.Contains([]string{"testdata", "vendor", "node_modules"}, name)
}
