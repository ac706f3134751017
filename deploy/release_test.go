package deploy

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

var repository = os.DirFS("..")

func readFile(t *testing.T, name string) []byte {
	t.Helper()

	text, err := fs.ReadFile(repository, name)
	if err != nil {
		t.Fatal(err)
	}

	return text
}

func glob(t *testing.T, pattern string) []string {
	t.Helper()

	names, err := fs.Glob(repository, pattern)
	if err != nil || len(names) == 0 {
		t.Fatalf("%s matches no file: %v", pattern, err)
	}

	return names
}

func TestReleaseArchiveHasEveryLinkedPageOfTheManual(t *testing.T) {
	var release struct{ Archives []struct{ Files []string } }
	if err := yaml.Unmarshal(readFile(t, ".goreleaser.yaml"), &release); err != nil {
		t.Fatal(err)
	}

	var archived []string
	for _, pattern := range release.Archives[0].Files {
		archived = append(archived, glob(t, pattern)...)
	}

	link := regexp.MustCompile(`\]\(([\w./-]+\.md)[#)]`)
	for _, page := range archived {
		if path.Ext(page) != ".md" {
			continue
		}

		for _, match := range link.FindAllSubmatch(readFile(t, page), -1) {
			target := path.Join(path.Dir(page), string(match[1]))
			if strings.HasPrefix(target, "docs/") && !slices.Contains(archived, target) {
				t.Errorf("%s links to %s, which the archive lacks", page, target)
			}
		}
	}
}

// Before v3, the action runs on Node 20, which GitHub retires.
func TestWorkflowsSetUpMicromambaOnACurrentNode(t *testing.T) {
	outdated := regexp.MustCompile(`setup-micromamba@v[12]\b`)

	for _, workflow := range glob(t, ".github/workflows/*.yaml") {
		if action := outdated.Find(readFile(t, workflow)); action != nil {
			t.Errorf("%s uses %s", workflow, action)
		}
	}
}
