//go:build kubernetes

// Package chart tests the Helm chart on a real control plane: make chart-e2e.
package chart

import (
	"os/exec"
	"strings"
	"testing"
)

// previousRelease has chart 0.1.0.
const previousRelease = "8b889a59"

const (
	oldChart    = "helm upgrade --install kafka-oncall old/deploy/helm/kafka-oncall --set image.repository=bot,image.tag=old"
	newChart    = "helm upgrade --install kafka-oncall new/deploy/helm/kafka-oncall --set image.repository=bot,image.tag=new"
	oneReplica  = " --set-file config=config.yaml"
	twoReplicas = " --set-file config=two.yaml --set replicas=2"
	withAccount = " --set serviceAccount.annotations.role=reader"
	newImage    = " --set image.tag=new"
	rollback    = "helm rollback kafka-oncall "
)

func TestChart(t *testing.T) {
	dir := buildReleases(t)
	n := startNode(t, startCluster(t), map[string]string{"bot:old": dir + "/bot-old", "bot:new": dir + "/bot-new"})
	for name, play := range map[string]func(*site){
		"previous-release": playPreviousRelease,
		"previous-one":     playFromPreviousWithOneReplica,
		"previous-two":     playFromPreviousWithTwoReplicas,
		"replicas":         playReplicas,
		"from-two":         playFromTwoReplicas,
		"bad-upgrades":     playBadUpgrades,
		"restore":          playRestore,
		"without-helm":     playWithoutHelm,
		"reload":           playReload,
		"without-slack":    playWithoutSlack,
		"values":           playValues,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(newSite(t, n, dir))
		})
	}
}

// buildReleases returns a folder with the programs and the deploy folders of this tree and of the previous release.
// Linking statically, instead of without cgo, reuses what other tests have compiled.
func buildReleases(t *testing.T) string {
	dir := t.TempDir()
	cmd := exec.Command("bash", "-eo", "pipefail", "-c", `out=$1 cache=$PWD/.klab/release-$2
build() { go build -buildvcs=false -ldflags '-s -w -linkmode=external -extldflags=-static' -o "$1" ./cmd/kafka-oncall; }
mkdir -p "$out"/{old,new,source} .klab
git archive "$2" deploy | tar -x -C "$out/old"
cp -r deploy "$out/new"
if [ ! -x "$cache" ]; then
  git archive "$2" | tar -x -C "$out/source"
  (cd "$out/source" && build "$cache")
fi
cp "$cache" "$out/bot-old"
build "$out/bot-new"`, "build", dir, previousRelease)
	cmd.Dir = "../../.."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return dir
}

// The previous program has no backup command, and can't read the new schema.
func playPreviousRelease(s *site) {
	s.rollOut(1, oldChart+oneReplica)
	s.openIncident("payments")
	s.rollOut(1, newChart+" --reuse-values --set image.tag=old,watchConfig=false")
	s.rollOut(1, rollback+"1")
	s.rollOut(0, newChart+" --reuse-values --set restore=true --wait")
	s.run(s.readDocumented("exec kafka-oncall-restore"))
	s.rollOut(1, newChart+" --reuse-values --set restore=false")
	s.expectIncident("payments", true)
	s.openIncident("search")
	pods := s.rollOut(1, strings.TrimSpace(s.readDocumented("restore=true --wait"))+" 1")
	if image := pods[0].Spec.Containers[0].Image; image != "bot:old" {
		s.t.Fatalf("the rollback runs %s", image)
	}
	s.expectIncident("payments", true)
	s.expectIncident("search", false)
}

func playFromPreviousWithOneReplica(s *site) {
	s.writePostgresConfig()
	s.rollOut(1, oldChart+newImage+oneReplica+withAccount)
	s.openIncident("payments")
	s.rollOut(2, newChart+twoReplicas)
	s.rollOut(1, rollback+"1")
	s.expectIncident("payments", true)
}

func playFromPreviousWithTwoReplicas(s *site) {
	s.writePostgresConfig()
	s.rollOut(2, oldChart+newImage+twoReplicas)
	s.rollOut(1, newChart+oneReplica+withAccount)
	s.openIncident("payments")
	s.rollOut(1, newChart+oneReplica)
	s.rollOut(2, rollback+"1")
	s.rollOut(1, newChart+oneReplica)
	s.expectIncident("payments", true)
}

func playReplicas(s *site) {
	s.writePostgresConfig()
	s.rollOut(1, newChart+oneReplica+withAccount+" --wait")
	s.openIncident("payments")
	s.rollOut(2, newChart+twoReplicas+" --set podDisruptionBudget.enabled=true")
	s.openIncident("search")
	s.rollOut(1, newChart+oneReplica)
	s.expectIncident("payments", true)
	s.rollOut(2, rollback+"2")
	s.expectIncident("search", true)
	s.rollOut(1, rollback+"1")
	s.run("helm uninstall kafka-oncall")
	waitFor(s.t, "the pod to end", func() bool { return len(s.listPods()) == 0 })
	s.rollOut(1, newChart+oneReplica)
	s.expectIncident("payments", true)
}

// The first revision has no claim, so a rollback to it leaves the claim outside the release.
func playFromTwoReplicas(s *site) {
	s.writePostgresConfig()
	s.rollOut(2, newChart+twoReplicas)
	s.rollOut(1, newChart+oneReplica)
	s.openIncident("payments")
	s.rollOut(2, rollback+"1")
	s.rollOut(1, rollback+"2")
	s.expectIncident("payments", true)
}

func playBadUpgrades(s *site) {
	working := s.rollOut(1, newChart+oneReplica)[0]
	const readInstalled = "kubectl get configmap/kafka-oncall deployment/kafka-oncall -o jsonpath='{..data}{..generation}'"
	before := s.run(readInstalled)
	s.write("typo.yaml", s.config+"retenton: 1h")
	for _, c := range []struct{ flags, want string }{
		{" --set-file config=typo.yaml", "config.yaml:5:1"},
		{oneReplica + " --set secret=other", "webhook.bearer_token_files"},
		{oneReplica + " --set playbooks.mine=nonsense", "mine.yaml"},
		{oneReplica + " --set image.tag=missing --timeout=10s", "pre-upgrade hooks failed"},
		{"", "would delete the bot's configuration"},
		{oneReplica + " --set fullnameOverride=other", "set storage.existingClaim=kafka-oncall"},
	} {
		s.expectFailure(newChart+c.flags, c.want)
		s.expectSamePod(working)
	}
	if after := s.run(readInstalled); after != before {
		s.t.Fatalf("a refused upgrade changed\n%s\nto\n%s", before, after)
	}
	s.write("config.yaml", s.config+"retention: 1000h")
	if s.rollOut(1, newChart+oneReplica)[0].Metadata == working.Metadata {
		s.t.Fatal("a key that needs a restart didn't cause one")
	}
}

func playRestore(s *site) {
	working := s.rollOut(1, newChart+oneReplica)[0]
	s.openIncident("payments")
	s.run(s.readDocumented("exec deploy/kafka-oncall -- /kafka-oncall backup"))
	s.expectSamePod(working)
	s.openIncident("search")

	restore := s.readDocumented("restore=true --wait")
	untilAttached, _, _ := strings.Cut(restore, "<backup.db")
	if out := s.run(untilAttached + "< <(head -c 8192 backup.db)"); !strings.Contains(out, "nothing was changed") {
		s.t.Fatalf("half a backup: %s", out)
	}
	s.rollOut(1, rollback)
	s.expectIncident("search", true)

	s.run("helm uninstall kafka-oncall; kubectl delete pvc kafka-oncall")
	s.rollOut(1, newChart+oneReplica)
	s.expectIncident("payments", false)
	s.rollOut(1, restore)
	s.expectIncident("payments", true)
	s.expectIncident("search", false)
}

func playWithoutHelm(s *site) {
	s.rollOut(1, s.readDocumented("kubectl create configmap"))
	s.openIncident("payments")
	s.run(s.readDocumented("exec deploy/kafka-oncall -- /kafka-oncall backup"))
	s.openIncident("search")
	s.rollOut(1, s.readDocumented("restore/pod.yaml"))
	s.expectIncident("payments", true)
	s.expectIncident("search", false)
}

func playValues(s *site) {
	s.run(`kubectl create priorityclass on-call --value=1000
for name in prod staging; do kubectl create secret generic $name --from-literal=token=$name; done`)
	if notes := s.run(newChart + oneReplica + " --wait --set storage.className=fast,storage.size=8Gi --set 'extraSecrets={prod,staging}'"); !strings.Contains(notes, "token of the Secret staging hides that of prod") {
		s.t.Errorf("no warning of the hidden file:\n%s", notes)
	}
	s.openIncident("payments")
	s.write("config.yaml", strings.Replace(s.config, "[webhook-token]", "[token, staging/token]", 1))
	s.write("parent/Chart.yaml", "{apiVersion: v2, name: parent, version: 1.0.0, dependencies: [{name: kafka-oncall, version: '*', condition: kafka-oncall.enabled}]}")
	s.write("parent/values.yaml", `kafka-oncall:
  enabled: true
  image: {repository: bot, tag: new, pullPolicy: Never}
  fullnameOverride: pager
  storage: {existingClaim: kafka-oncall}
  extraSecrets: [prod, {name: staging, items: [{key: token, path: staging/token}]}]
  serviceAccount: {create: true}
  commonLabels: {team: platform}
  podLabels: {tier: tools}
  podAnnotations: {example.com/logs: json}
  nodeSelector: {pool: tools}
  tolerations: [{key: tools, operator: Exists}]
  priorityClassName: on-call
  podSecurityContext: {runAsUser: 1234}
  extraVolumes: [{name: scratch, emptyDir: {}}]
  extraVolumeMounts: [{name: scratch, mountPath: /scratch}]
`)
	p := s.rollOut(1, "cp -r new/deploy/helm parent/charts; helm upgrade kafka-oncall ./parent --set-file kafka-oncall.config=config.yaml")[0]
	if p.Spec.ServiceAccountName != "pager" || p.Spec.SecurityContext.RunAsUser != 1234 {
		s.t.Errorf("the values didn't reach the pod: %+v", p.Spec)
	}
	s.expectIncident("payments", true)
	s.run("kubectl exec deploy/pager -- /kafka-oncall backup /scratch/backup.db")
	for _, token := range []string{"prod", "staging"} {
		if status := s.postAlert("search", token); status != 200 {
			s.t.Errorf("the token of the Secret %s got %d", token, status)
		}
	}
}
