package charts_test

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/hack/testing/require"
)

// render is what Helm makes of the chart, by kind and namespace. Without Helm the test is skipped; with a cluster it is run in any case.
func render(t *testing.T, args ...string) map[string]*unstructured.Unstructured {
	t.Helper()
	return renderChart(t, "posnet", args...)
}

// helmTemplate returns the manifests of the release "ours" in the namespace team-a.
func helmTemplate(t *testing.T, chart string, args ...string) []byte {
	t.Helper()
	helm := os.Getenv("POSNET_E2E_HELM")
	if helm == "" {
		var err error
		if helm, err = exec.LookPath("helm"); err != nil {
			require.Unavailable(t, "needs helm on PATH, or in POSNET_E2E_HELM")
		}
	}
	command := exec.CommandContext(t.Context(), helm, append([]string{"template", "ours", chart, "--namespace", "team-a"}, args...)...)
	var complaint bytes.Buffer
	command.Stderr = &complaint
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, complaint.String())
	}
	return out
}

func renderChart(t *testing.T, chart string, args ...string) map[string]*unstructured.Unstructured {
	t.Helper()
	objects := map[string]*unstructured.Unstructured{}
	for _, o := range documents[map[string]any](t, helmTemplate(t, chart, args...)) {
		u := &unstructured.Unstructured{Object: o}
		objects[u.GetKind()+" "+u.GetNamespace()] = u
	}
	return objects
}

func documents[T any](t *testing.T, text []byte) (all []T) {
	t.Helper()
	for document := range strings.SplitSeq("\n"+string(text), "\n---\n") {
		var one T
		if err := yaml.Unmarshal([]byte(document), &one); err != nil {
			t.Fatal(err)
		}
		all = append(all, one)
	}
	return all
}

func TestRightsEndAtTheWatchedNamespaces(t *testing.T) {
	t.Parallel()
	objects := render(t, "--set", "watchNamespaces={team-b}", "--set", "crds.install=false", "--set", "rbac.aggregate=false")
	for at, o := range objects {
		if o.GetKind() != "" && o.GetNamespace() == "" {
			t.Errorf("%s %s is for the whole cluster", at, o.GetName())
		}
	}
	for _, at := range []string{"Role team-a", "RoleBinding team-a", "Role team-b", "RoleBinding team-b"} {
		if objects[at] == nil {
			t.Errorf("there is no %s", at)
		}
	}
	if rules, _ := yaml.Marshal(objects["Role team-b"]); bytes.Contains(rules, []byte("- nodes")) {
		t.Error("the Role names nodes, so the administrator of a namespace may not create it")
	}
}

func TestTheRightToChangeVolumesCanBeWithheld(t *testing.T) {
	t.Parallel()
	for value, want := range map[string][]string{"null": {"get", "list", "patch"}, "false": {"get", "list"}} {
		objects := render(t, "--set", "rbac.aggregate=false,rbac.patchVolumes="+value)
		rules := convert[rbacv1.ClusterRole](t, objects["ClusterRole "]).Rules
		i := slices.IndexFunc(rules, func(r rbacv1.PolicyRule) bool { return slices.Contains(r.Resources, "persistentvolumes") })
		if !slices.Equal(rules[i].Verbs, want) {
			t.Errorf("with %s the operator may %q, want %q", value, rules[i].Verbs, want)
		}
	}
}

func TestAnEmptyValueLeavesAProtectionOn(t *testing.T) {
	t.Parallel()
	for value, protected := range map[string]bool{"null": true, "false": false} {
		objects := render(t, "--set", fmt.Sprintf("crds.keep=%[1]s,leaderElection=%[1]s,serviceAccount.create=%[1]s", value))
		for protection, on := range map[string]bool{
			"crds.keep":             objects["CustomResourceDefinition "].GetAnnotations()["helm.sh/resource-policy"] == "keep",
			"leaderElection":        strings.Contains(fmt.Sprint(objects["Deployment team-a"]), "--leader-elect"),
			"serviceAccount.create": objects["ServiceAccount team-a"] != nil,
		} {
			if on != protected {
				t.Errorf("with %s=%s the protection is on: %t", protection, value, on)
			}
		}
	}
}

// Kubernetes lets users grant only rights that they have. Its role admin has those of the group events.k8s.io from version 1.35 on.
func TestWhoAdministersANamespaceHasTheRightsOfTheOperator(t *testing.T) {
	t.Parallel()
	var has []rbacv1.PolicyRule
	for _, role := range roles(t, "user_roles.yaml") {
		has = append(has, role.Rules...)
	}
	for _, role := range roles(t, "role.yaml") {
		for _, rule := range role.Rules {
			if group := rule.APIGroups[0]; group != "posnet.dev" && group != "events.k8s.io" {
				continue // which admin has
			}
			for _, verb := range rule.Verbs {
				if !slices.ContainsFunc(has, func(one rbacv1.PolicyRule) bool {
					return one.APIGroups[0] == rule.APIGroups[0] && slices.Contains(one.Resources, rule.Resources[0]) && slices.Contains(one.Verbs, verb)
				}) {
					t.Errorf("config/crd/user_roles.yaml lacks the right to %s %s", verb, rule.Resources[0])
				}
			}
		}
	}
}

func roles(t *testing.T, file string) []rbacv1.ClusterRole {
	t.Helper()
	text, err := os.ReadFile("posnet/files/" + file)
	if err != nil {
		t.Fatal(err)
	}
	return documents[rbacv1.ClusterRole](t, text)
}

func TestTheRoleOfConfigNamespacedLetsOperatorsElectALeader(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../config/namespaced/kustomization.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, role := range roles(t, "role.yaml") {
		for _, rule := range role.Rules {
			want := fmt.Sprintf("{apiGroups: [%s], resources: [%s], verbs: [%s]}", cmp.Or(rule.APIGroups[0], `""`), rule.Resources[0], strings.Join(rule.Verbs, ", "))
			if role.Kind == "Role" && !strings.Contains(string(text), want) {
				t.Errorf("config/namespaced does not add %s", want)
			}
		}
	}
}

func TestABudgetAndAPolicyComeOnRequest(t *testing.T) {
	t.Parallel()
	budget, policy := "PodDisruptionBudget team-a", "NetworkPolicy team-a"
	if objects := render(t); objects[budget] != nil || objects[policy] != nil {
		t.Error("they are there by default")
	}
	objects := render(t, "--set", "podDisruptionBudget.enabled=true", "--set", "networkPolicy.enabled=true")
	if objects[budget] == nil || objects[policy] == nil {
		t.Fatalf("they are not there: %v", objects)
	}
	deployment, _, _ := unstructured.NestedStringMap(objects["Deployment team-a"].Object, "spec", "template", "metadata", "labels")
	for at, path := range map[string]string{budget: "selector", policy: "podSelector"} {
		selector, _, _ := unstructured.NestedStringMap(objects[at].Object, "spec", path, "matchLabels")
		for key, value := range selector {
			if deployment[key] != value {
				t.Errorf("%s selects %s=%s, and the operator has %q", at, key, value, deployment[key])
			}
		}
		if len(selector) == 0 {
			t.Errorf("%s selects every pod", at)
		}
	}
	egress, _, _ := unstructured.NestedSlice(objects[policy].Object, "spec", "egress")
	if len(egress) != 1 || len(egress[0].(map[string]any)) != 0 {
		t.Errorf("the operator reaches only %v, and the API server may be anywhere", egress)
	}
}

// The Prometheus of OpenShift for user workloads reads only the namespace that a monitor or a rule is in.
func TestMonitorsAndRulesAreInTheNamespacesOfTheNetworksOnOpenShift(t *testing.T) {
	t.Parallel()
	on := []string{"--set", "monitoring.podMonitor.enabled=true", "--set", "monitoring.rules.enabled=true"}
	for name, x := range map[string]struct {
		args  []string
		apart bool
	}{
		"elsewhere":                {[]string{"--set", "watchNamespaces={team-b}"}, false},
		"on OpenShift":             {[]string{"--set", "watchNamespaces={team-b}", "--api-versions", "security.openshift.io/v1"}, true},
		"where namespaces are set": {[]string{"--set", "monitoring.namespaces={team-b}"}, true},
	} {
		objects := render(t, append(x.args, on...)...)
		if (objects["PodMonitor team-b"] != nil) != x.apart || (objects["PodMonitor team-a"] != nil) == x.apart || (objects["PrometheusRule team-b"] != nil) != x.apart {
			t.Errorf("%s: a monitor and rules in the namespace of the networks: want %t", name, x.apart)
		}
		if objects["PrometheusRule team-a"] == nil {
			t.Errorf("%s: no rule reads the metrics of the operator", name)
		}
	}
}
