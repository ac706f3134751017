package playbooks

import (
	"strconv"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

func extendWithCommand(t *testing.T, command string) *Set {
	t.Helper()

	return loadFolder(t, folderOf("extends: poll-interval\nsteps: [{"+newStep+", command: "+strconv.Quote(command)+"}]"))
}

func TestOtherBracesThanAFactsAreText(t *testing.T) {
	for command, want := range map[string]string{
		`kubectl -n ${NAMESPACE} logs deployment/{group}`:     `kubectl -n ${NAMESPACE} logs deployment/orders`,
		`shopctl ps {group} | awk '{print $1}'`:               `shopctl ps orders | awk '{print $1}'`,
		`kubectl get pod {group} -o jsonpath='{.status}'`:     `kubectl get pod orders -o jsonpath='{.status}'`,
		`curl -d '{"pause": {"all": true}}' shop/{group}`:     `curl -d '{"pause": {"all": true}}' shop/orders`,
		`logcli query '{app="shop"}' | grep {group}`:          `logcli query '{app="shop"}' | grep orders`,
		`docker inspect -f '{{{{.Name}}' ${{name} -- {group}`: `docker inspect -f '{{.Name}}' ${name} -- orders`,
	} {
		set := extendWithCommand(t, command)

		if problems := Lint(set, rules.Rules()); len(problems) > 0 {
			t.Errorf("%s: %v", command, problems)
		}
		if got := set.Steps(pollBreach())[0].View.Command; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestADiffKeepsTheBracesOfItsCode(t *testing.T) {
	parsed, err := parseDiff("+ if (late) { pause({group}); }")
	if err != nil {
		t.Fatal(err)
	}

	if got, _ := parsed.fill(values{"group": literal("orders")}); got != "+ if (late) { pause(orders); }" {
		t.Errorf("got %s", got)
	}
}

func TestAFactInDoubleBracesGetsAWarning(t *testing.T) {
	const advice = "write {group} for its value"

	for _, command := range []string{"shopctl status {{group}}", "shopctl status {{ group }}"} {
		problems, warnings := Review(extendWithCommand(t, command), rules.Rules())
		if len(problems) > 0 || len(warnings) != 1 || !strings.Contains(warnings[0].Message, advice) {
			t.Errorf("%s in a step gets %v and %v", command, problems, warnings)
		}

		if warning, err := ReviewCommand("restart-consumer", command); err != nil || !strings.Contains(warning, advice) {
			t.Errorf("%s as a configured command gets %q and %v", command, warning, err)
		}
	}
}
