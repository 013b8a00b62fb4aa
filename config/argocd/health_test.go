// Package argocd_test runs the health check that config/argocd gives to Argo CD, in the interpreter and with the libraries
// that Argo CD runs it with.
package argocd_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	lua "github.com/yuin/gopher-lua"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/hack/testing/declared"
)

// health is what the script says of a network, in Argo CD's words.
func health(t *testing.T, n *v1alpha1.PoSNetwork) (status, message string) {
	t.Helper()
	object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(n)
	if err != nil {
		t.Fatal(err)
	}
	return run(t, object)
}

func run(t *testing.T, object map[string]any) (status, message string) {
	t.Helper()
	l := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer l.Close()
	for name, open := range map[string]lua.LGFunction{lua.BaseLibName: lua.OpenBase, lua.TabLibName: lua.OpenTable} {
		l.Push(l.NewFunction(open))
		l.Push(lua.LString(name))
		l.Call(1, 0)
	}
	l.SetGlobal("obj", value(l, object))
	if err := l.DoFile("health.lua"); err != nil {
		t.Fatal(err)
	}
	said, ok := l.Get(-1).(*lua.LTable)
	if !ok {
		t.Fatalf("the script returned %v, want a table", l.Get(-1))
	}
	return lua.LVAsString(said.RawGetString("status")), lua.LVAsString(said.RawGetString("message"))
}

// value is a part of a Kubernetes object as Lua has it.
func value(l *lua.LState, v any) lua.LValue {
	switch v := v.(type) {
	case map[string]any:
		table := l.NewTable()
		for key, item := range v {
			table.RawSetString(key, value(l, item))
		}
		return table
	case []any:
		table := l.NewTable()
		for _, item := range v {
			table.Append(value(l, item))
		}
		return table
	case string:
		return lua.LString(v)
	case bool:
		return lua.LBool(v)
	case int64:
		return lua.LNumber(v)
	case float64:
		return lua.LNumber(v)
	case nil:
		return lua.LNil
	default:
		panic(fmt.Sprintf("a Kubernetes object holds no %T", v))
	}
}

// said are conditions written as "Type=Status/Reason".
func said(conditions ...string) (list []metav1.Condition) {
	for _, c := range conditions {
		kind, rest, _ := strings.Cut(c, "=")
		status, reason, _ := strings.Cut(rest, "/")
		list = append(list, metav1.Condition{Type: kind, Status: metav1.ConditionStatus(status), Reason: reason, Message: "in words"})
	}
	return list
}

func TestHealthFollowsTheConditions(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name       string
		behind     int64
		conditions []metav1.Condition
		want       string
		message    string
	}{
		{"all is well", 0, said("Ready=True/Ready", "Reconciling=False/Stable", "Stalled=False/AsExpected"), "Healthy", "in words"},
		{"a new spec nobody has looked at", 1, said("Ready=True/Ready"), "Progressing", "has not looked"},
		{"a person must act", 0, said("Ready=True/Ready", "Reconciling=True/RestartingPods", "Stalled=True/RolloutBlocked"),
			"Degraded", "RolloutBlocked: in words"},
		{"a change is carried out", 0, said("Ready=True/Ready", "Reconciling=True/RestartingPods", "Stalled=False/AsExpected"),
			"Progressing", "RestartingPods: in words"},
		{"the chain has not begun", 0, said("Ready=False/NotAvailable", "Available=False/WaitingForGenesis"), "Progressing", "WaitingForGenesis"},
		{"no node has answered yet", 0, said("Ready=Unknown/NotYetKnown", "Available=Unknown/NotYetKnown"), "Progressing", "NotYetKnown"},
		{"a third of the stake is away", 0, said("Ready=False/NotAvailable", "Available=False/NoQuorum"), "Degraded", "NotAvailable: in words"},
		{"no pod serves the API", 0, said("Ready=False/NoAPI", "Available=True/QuorumOnline"), "Degraded", "NoAPI: in words"},
		{"no conditions", 0, nil, "Progressing", "no reason given"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			n := &v1alpha1.PoSNetwork{}
			n.Generation = 3
			n.Status.ObservedGeneration = n.Generation - test.behind
			n.Status.Conditions = test.conditions
			status, message := health(t, n)
			if status != test.want || !strings.Contains(message, test.message) {
				t.Errorf("health is %s (%s), want %s (%s)", status, message, test.want, test.message)
			}
		})
	}
}

func TestEveryDeclaredConditionThatFailsIsDegraded(t *testing.T) {
	t.Parallel()
	for _, kind := range declared.Conditions(t, "../..") {
		if kind == v1alpha1.ConditionStakeSynced { // a change of stake is Reconciling, and one that is stuck is Stalled
			continue
		}
		n := &v1alpha1.PoSNetwork{}
		n.Status.ObservedGeneration = 1
		n.Status.Conditions = said("Ready=True/Ready", kind+"=False/Failing")
		if status, message := health(t, n); status != "Degraded" || message != kind+" is False, Failing: in words" {
			t.Errorf("while %s fails, health is %s (%s): add it to health.lua", kind, status, message)
		}
	}
}

func TestHealthOfWhatIsDeclaredBesideTheChain(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ conditions, warning, want, message string }{
		{"BackedUp=True/BackedUp DesksReady=True/Ready ClientsReady=True/TokensNotRequired", "", "Healthy", "in words"},
		{"BackedUp=False/NotConfigured FaultTolerant=False/SharedMachine SpareStake=False/SpareMissing", "", "Healthy", "in words"},
		{"BackedUp=False/Rehearsal BooksCurrent=False/Rehearsal StakeSynced=Unknown/NotYetKnown", "", "Healthy", "in words"},
		{"StorageSynced=False/StorageDiffers", "StorageDiffers", "Healthy", "(warning: StorageDiffers)"},
		{"StakeSynced=False/StakeDiffers", "StakeDiffers", "Healthy", "(warning: StakeDiffers)"},
		{"BackedUp=True/BackedUp", "OtherChain", "Healthy", "(warning: OtherChain)"},
		{"DesksReady=Unknown/NotYetKnown", "", "Progressing", "DesksReady is Unknown"},
		{"ClientsReady=Unknown/Held", "", "Progressing", "Held"},
		{"ClientsReady=False/UpdatingTokens", "", "Progressing", "UpdatingTokens"},
		{"BackedUp=False/VerificationFailed DesksReady=False/Failing", "", "Degraded", "VerificationFailed: in words; DesksReady"},
		{"CertificatesReady=False/CertificateExpiring", "", "Degraded", "CertificateExpiring"},
		{"Reconciling=True/RestartingPods BooksCurrent=False/Behind", "ExportBehind", "Degraded", "ExportBehind"},
		{"Stalled=True/DiskFull BackedUp=False/Gap", "", "Degraded", "DiskFull: in words; BackedUp is False, Gap"},
	} {
		n := &v1alpha1.PoSNetwork{}
		n.Status.ObservedGeneration, n.Status.Warning = 1, test.warning
		n.Status.Conditions = said(strings.Fields("Ready=True/Ready " + test.conditions)...)
		if status, message := health(t, n); status != test.want || !strings.Contains(message, test.message) {
			t.Errorf("with %s, health is %s (%s), want %s (%s)", test.conditions, status, message, test.want, test.message)
		}
	}
}

func TestHealthOfWhatTheOperatorHasNotSeen(t *testing.T) {
	t.Parallel()
	metadata := map[string]any{"generation": int64(1)}
	for name, object := range map[string]map[string]any{
		"no status":         {"metadata": metadata},
		"the empty status":  {"metadata": metadata, "status": map[string]any{}},
		"the default of it": {"metadata": metadata, "status": map[string]any{"observedGeneration": int64(-1)}},
	} {
		if status, _ := run(t, object); status != "Progressing" {
			t.Errorf("%s: health is %s, want Progressing", name, status)
		}
	}
}

func TestHealthOfAPausedNetwork(t *testing.T) {
	t.Parallel()
	network := func(stalled string) map[string]any {
		return map[string]any{
			"metadata": map[string]any{"generation": int64(2)},
			"spec":     map[string]any{"paused": true},
			"status": map[string]any{"observedGeneration": int64(2), "conditions": []any{
				map[string]any{"type": "Ready", "status": "True", "reason": "Ready"},
				map[string]any{"type": "Stalled", "status": stalled, "reason": "NodeStopped"},
			}},
		}
	}
	if status, _ := run(t, network("False")); status != "Suspended" {
		t.Errorf("health is %s, want Suspended", status)
	}
	if status, _ := run(t, network("True")); status != "Degraded" {
		t.Errorf("health is %s where a person must act, want Degraded", status)
	}
}

func TestHealthOfAStoppedNetwork(t *testing.T) {
	t.Parallel()
	status, message := run(t, map[string]any{
		"metadata": map[string]any{"generation": int64(2)},
		"spec":     map[string]any{"stopped": true},
		"status": map[string]any{"observedGeneration": int64(2), "conditions": []any{
			map[string]any{"type": "Ready", "status": "False", "reason": "Stopped"},
			map[string]any{"type": "BackedUp", "status": "Unknown", "reason": "Stopped"},
		}},
	})
	if status != "Suspended" || !strings.Contains(message, "spec.stopped") {
		t.Errorf("health is %s (%s), want Suspended", status, message)
	}
}

// Argo CD finds the script by the name of its key: group, underscore, kind.
func TestTheKeyNamesTheKind(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("kustomization.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var k struct {
		ConfigMapGenerator []struct {
			Name  string   `json:"name"`
			Files []string `json:"files"`
		} `json:"configMapGenerator"`
	}
	if err := yaml.Unmarshal(text, &k); err != nil {
		t.Fatal(err)
	}
	want := "resource.customizations.health." + v1alpha1.Group + "_" + v1alpha1.Kind + "=health.lua"
	if len(k.ConfigMapGenerator) != 1 || k.ConfigMapGenerator[0].Name != "argocd-cm" || !slices.Equal(k.ConfigMapGenerator[0].Files, []string{want}) {
		t.Errorf("the generator is %+v, want argocd-cm with %s", k.ConfigMapGenerator, want)
	}
}
