package preflight

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestGrantsCloseNothing(t *testing.T) {
	type pattern = diagnose.ResourcePattern
	all, cluster := pattern{Resource: "group", Name: "*"}, pattern{Resource: "cluster"}
	group := func(name string) pattern { return pattern{Resource: "group", Name: name} }
	prefix := pattern{Resource: "group", Name: "pay-", Prefixed: true}
	long := strings.Repeat("x", 2*longest)
	const listed, forbidden = diagnose.StatusOK, diagnose.StatusForbidden
	for _, tc := range []struct {
		name       string
		refused    []pattern
		list       diagnose.Status
		acl        diagnose.ACL
		grant, fix string
	}{
		{name: "closed by default", refused: []pattern{all}, list: listed, grant: "--group '*'"},
		{name: "ACLs are hidden", refused: []pattern{all}, list: forbidden, fix: "Describe on the cluster first"},
		{name: "ACLs time out", refused: []pattern{all}, list: diagnose.StatusTimeout, fix: allowEveryone},
		{name: "cluster is closed", refused: []pattern{cluster}, list: forbidden, grant: "--cluster"},
		{name: "only the controller refuses", refused: []pattern{cluster}, list: listed, fix: allowEveryone},
		{name: "prefix covers a name", refused: []pattern{prefix, group("pay-in")}, list: listed, grant: "--group pay- --resource-pattern-type prefixed"},
		{name: "shell code", refused: []pattern{group("a  '$b"), group("-x")}, list: listed, grant: `--group 'a  '\''$b' --group='-x'`},
		{name: "long name", refused: []pattern{group(long)}, list: listed, grant: "--group " + long},
		{name: "name trims to the wildcard", refused: []pattern{group("* ")}, list: listed, fix: "Admin API"},
		{name: "newline", refused: []pattern{group("a\nb")}, list: listed, fix: "Admin API"},
		{
			name: "denied", refused: []pattern{prefix}, list: listed, fix: "Deny ACL",
			acl: diagnose.ACL{ResourcePattern: prefix, Principal: "User:*", Host: "*", Operation: "All", Deny: true},
		},
		{
			name: "granted already", refused: []pattern{all}, list: listed, fix: "another principal",
			acl: diagnose.ACL{ResourcePattern: all, Principal: "User:bot", Host: "*", Operation: "Describe"},
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			a := diagnose.Access{Principal: "User:bot", ACLs: []diagnose.ACL{tc.acl}, ACLReading: diagnose.Reading{Status: tc.list}}
			for _, p := range tc.refused {
				a.Rights = append(a.Rights, diagnose.Right{Operation: "Describe", Resource: p.Resource, Name: p.Name, Prefixed: p.Prefixed, Reading: diagnose.Reading{Status: forbidden}})
			}
			var f findings
			f.reportPermissions(Site{}, a)
			_, grant, _ := strings.Cut(strings.Join(f.all[0].Run, "\n"), "--add --allow-principal User:bot --operation Describe ")
			if grant != tc.grant || !strings.Contains(f.all[0].Fix, tc.fix) {
				t.Errorf("want grant %q and fix %q: %+v", tc.grant, tc.fix, f.all)
			}
			if warned := len(f.all) == 2 && strings.Contains(f.all[1].Fix, allowEveryone); warned == (tc.list == listed) {
				t.Errorf("want a warning exactly if the ACLs weren't listed: %+v", f.all)
			}
		})
	}
}

func TestIAMGetsActionsAndNoACLs(t *testing.T) {
	var f findings
	refused := diagnose.Right{Operation: "DescribeConfigs", Resource: "topic", Name: "*", Reading: diagnose.Reading{Status: diagnose.StatusForbidden}}
	f.reportPermissions(Site{}, diagnose.Access{IAM: true, Rights: []diagnose.Right{refused}})
	if len(f.all) != 1 || f.all[0].Fix != "Allow kafka-cluster:DescribeTopicDynamicConfiguration on all topics." || len(f.all[0].Run) > 0 {
		t.Errorf("%+v", f.all)
	}
}

func TestUnsupportedRequestIsNotWorthAnotherRun(t *testing.T) {
	var f findings
	missing := diagnose.Right{Operation: "Describe", Resource: "cluster", Reading: diagnose.Reading{Status: diagnose.StatusUnsupported}}
	f.reportPermissions(Site{}, diagnose.Access{IAM: true, Rights: []diagnose.Right{missing}})
	if len(f.all) != 1 || strings.Contains(f.all[0].Fix, "again") || !strings.Contains(f.all[0].Fix, "disks") {
		t.Errorf("%+v", f.all)
	}
}
