package charts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/hack/testing/require"
)

// notes renders NOTES.txt into a ConfigMap, because helm template omits it. The namespace "missing" does not exist.
func notes(t *testing.T, args ...string) string {
	t.Helper()
	chart := t.TempDir()
	require.NoError(t, os.CopyFS(chart, os.DirFS("posnet")))
	const template = `{{ define "posnet.presentNamespaces" }}{{ without .Values.watchNamespaces "missing" | toJson }}{{ end }}
apiVersion: v1
kind: ConfigMap
data:
  notes: {{ include "posnet/templates/NOTES.txt" . | toJson }}`
	// Of two definitions, Helm uses that of the file whose name sorts first.
	require.NoError(t, os.WriteFile(filepath.Join(chart, "templates/0.yaml"), []byte(template), 0o600))
	return convert[corev1.ConfigMap](t, renderChart(t, chart, args...)["ConfigMap "]).Data["notes"]
}

var commandBlock = regexp.MustCompile(`^\s*(kubectl|make|kind) `)

// paste gives each block of commands to a shell. It returns the calls, and the network that was applied.
func paste(t *testing.T, notes string) (calls string, applied v1alpha1.PoSNetwork) {
	t.Helper()
	const stubs = `kubectl() { echo "kubectl $* "; if [[ "$*" = *"-f -" ]]; then cat >applied; fi; }
make() { echo "make $*"; }
kind() { echo "kind $*"; }
base64() { cat; }
`
	script := []string{stubs}
	for block := range strings.SplitSeq(notes, "\n\n") {
		if commandBlock.MatchString(block) {
			script = append(script, block)
		}
	}
	shell := exec.CommandContext(t.Context(), "bash", "-euc", strings.Join(script, "\n"))
	shell.Dir = t.TempDir()
	out, err := shell.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "port-forward") || strings.Contains(notes, " #") {
		t.Fatalf("the notes cannot be pasted: %v\n%s\n%s", err, out, notes)
	}

	manifest, err := os.ReadFile(filepath.Join(shell.Dir, "applied"))
	require.NoError(t, err)
	require.NoError(t, yaml.UnmarshalStrict(manifest, &applied))
	return string(out), applied
}

func TestTheNotesRunAsPrintedInAWatchedNamespace(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ args, namespace, says string }{
		{"", "team-a", "make image VERSION=v"},
		{"--set image.tag=sha256:" + strings.Repeat("ab", 32), "team-a", "not published"},
		{"--set watchNamespaces={team-b,team-a}", "team-a", "watches team-b, team-a"},
		{"--set watchNamespaces={missing,team-b}", "team-b", "kubectl create namespace missing"},
		{"--set watchNamespaces={missing}", "missing", "kubectl create namespace missing"},
		{"--is-upgrade", "team-a", "stay on their current image"},
		{"--is-upgrade", "team-a", "kubectl create --save-config"},
		{"--is-upgrade", "team-a", "kubectl rollout status deployment/"},
		{"--is-upgrade --set watchNamespaces={team-b}", "team-b", "team-b -o wide"},
		{"--values posnet/ci/nothing.yaml --set replicas=2", "team-a", "leaderElection=true"},
		{"--set serviceAccount.create=false", "team-a", "serviceAccount.name"},
		{"--set monitoring.podMonitor.enabled=true -a security.openshift.io/v1", "team-a", "monitoring.namespaces"},
	} {
		text := notes(t, strings.Fields(c.args)...)
		if !strings.Contains(text, c.says) {
			t.Errorf("%s: the notes lack %q:\n%s", c.args, c.says, text)
		}

		right := regexp.MustCompile(`^make image VERSION=[\w.]+\n|^kind |^kubectl (explain|create namespace) |` +
			`^kubectl (rollout status|get events) .*--namespace team-a |--all-namespaces|--namespace ` + c.namespace + " ")
		calls, _ := paste(t, text)
		for call := range strings.Lines(calls) {
			if !right.MatchString(call) {
				t.Errorf("%s: %q does not work in %s", c.args, call, c.namespace)
			}
		}
	}
}

func TestTheNetworkOfTheNotesHasTheLabelsAndPullSecretsOfTheRelease(t *testing.T) {
	t.Parallel()
	_, n := paste(t, notes(t, "--values", "posnet/ci/everything.yaml"))
	if n.Labels["cost-center"] != "42" || n.Spec.Metadata.Labels["cost-center"] != "42" || len(n.Spec.Image.PullSecrets) != 1 {
		t.Errorf("the network is %+v", n)
	}
}
