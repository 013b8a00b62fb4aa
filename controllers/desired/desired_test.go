package desired_test

import (
	"bytes"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/hack/testing/golden"
)

// network reads a spec written as a user writes it.
func network(t *testing.T, name, spec string) *v1alpha1.PoSNetwork {
	t.Helper()
	n := &v1alpha1.PoSNetwork{
		Name: name, Namespace: "default", UID: types.UID("11111111-2222-3333-4444-555555555555"),
		CreationTimestamp: metav1.Unix(1_700_000_000, 0),
	}
	if err := yaml.UnmarshalStrict([]byte(spec), &n.Spec); err != nil {
		t.Fatalf("read the spec of the test: %v", err)
	}
	return n
}

func input(n *v1alpha1.PoSNetwork) desired.Input {
	replicas := desired.Replicas(n)
	return desired.Input{
		Network: n, Image: "registry.example/posnet:v1.2.3", Replicas: replicas, MaxUnavailable: 1,
		ClusterDomain: "cluster.local",
	}
}

// allObjects are all that the operator applies for the nodes.
func allObjects(in desired.Input) ([]desired.Object, error) {
	set, err := desired.StatefulSet(in)
	return append(desired.Objects(in), desired.DisruptionBudget(in), set), err
}

var scenarios = map[string]string{
	"defaults": `{}`,
	"everything": `
chainID: mainnet
image: {pullPolicy: Always, pullSecrets: [registry]}
validators: {replicas: 7, stake: "2500.5", overrides: [{ordinal: 1, stake: "0"}]}
storage: {size: 50Gi, storageClassName: fast, accessMode: ReadWriteOnce, retention: Delete}
resources: {requests: {cpu: "1", memory: 1Gi}, limits: {memory: 2Gi}}
scheduling:
  nodeSelector: {disk: ssd}
  tolerations: [{key: dedicated, operator: Equal, value: chain, effect: NoSchedule}]
  affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: arch, operator: In, values: [amd64]}]}]}}}
  topologySpread: [{topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule}]
  priorityClassName: important
service: {type: LoadBalancer, annotations: {external-dns.alpha.kubernetes.io/hostname: api.example.org}}
api:
  corsOrigins: [https://shop.example, https://wallet.example]
  trustedProxies: [10.0.0.0/8]
  requestsPerSecond: 100
  streams: 1000
  tokenSecret: api-tokens
  ingress: {host: api.example.org, className: nginx, tlsSecretName: api-tls, annotations: {cert-manager.io/cluster-issuer: main}}
networkPolicy: {metricsFrom: {matchLabels: {team: observability}}}
telemetry: {datadog: {env: prod, service: ledger, version: "7"}}
logLevel: debug
podTemplate: {labels: {team: chain, app.kubernetes.io/name: stolen}, annotations: {note: hello}}
`,
	"brought-keys":           `{validators: {replicas: 1, keysSecretRef: {name: my-keys}}}`,
	"no-policy-no-datadog":   `{networkPolicy: {enabled: false}, telemetry: {datadog: {enabled: false}}}`,
	"without-a-memory-limit": `{resources: {requests: {cpu: 250m}, limits: {memory: "0"}}}`,
}

func TestObjectsAreTheGoldenOnes(t *testing.T) {
	t.Parallel()
	for name, spec := range scenarios {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			objects, err := allObjects(input(network(t, "demo", spec)))
			if err != nil {
				t.Fatal(err)
			}
			var got bytes.Buffer
			for _, o := range objects {
				manifest, err := desired.Manifest(o)
				if err != nil {
					t.Fatal(err)
				}
				text, err := yaml.Marshal(manifest)
				if err != nil {
					t.Fatal(err)
				}
				got.WriteString("---\n")
				got.Write(text)
			}
			golden.Check(t, "testdata/"+name+".yaml", got.Bytes())
		})
	}
}

func TestObjectsAreTheSameEveryTime(t *testing.T) {
	t.Parallel()
	render := func() string {
		objects, err := allObjects(input(network(t, "demo", scenarios["everything"])))
		if err != nil {
			t.Fatal(err)
		}
		text, err := yaml.Marshal(objects)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	first := render()
	for range 20 {
		if render() != first {
			t.Fatal("two renderings of one spec differ")
		}
	}
}

func TestAPodNeverMountsTheKeysOfOthers(t *testing.T) {
	t.Parallel()
	set, err := desired.StatefulSet(input(network(t, "demo", scenarios["brought-keys"])))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range set.Spec.Template.Spec.Containers {
		for _, m := range c.VolumeMounts {
			if m.Name == "brought-keys" || m.Name == "picked-keys" {
				t.Errorf("container %s mounts %s", c.Name, m.Name)
			}
		}
	}
	if got := len(set.Spec.Template.Spec.InitContainers); got != 2 {
		t.Errorf("%d init containers, want the one that picks and the one that installs", got)
	}
}

func TestRequestsAloneKeepTheMemoryLimit(t *testing.T) {
	t.Parallel()
	for spec, want := range map[string][2]string{ // request and limit
		`{}`:                                     {"128Mi", "512Mi"},
		`{resources: {requests: {cpu: 50m}}}`:    {"128Mi", "512Mi"},
		`{resources: {requests: {memory: 2Gi}}}`: {"2Gi", "2Gi"},
		`{resources: {limits: {cpu: "2"}}}`:      {"128Mi", "512Mi"},
		`{resources: {limits: {memory: "0"}}}`:   {"0", "0"}, // none, as asked for
		`{resources: {requests: {memory: 1Gi}, limits: {memory: 3Gi}}}`: {"1Gi", "3Gi"},
	} {
		set, err := desired.StatefulSet(input(network(t, "demo", spec)))
		if err != nil {
			t.Fatal(err)
		}
		r := set.Spec.Template.Spec.Containers[0].Resources
		if got := [2]string{r.Requests.Memory().String(), r.Limits.Memory().String()}; got != want {
			t.Errorf("%s asks for and is limited to %v, want %v", spec, got, want)
		}
	}
}

// A drain refuses pods with an emptyDir, and OpenShift pods with fixed users.
func TestPodsGoWhereTheyMust(t *testing.T) {
	t.Parallel()
	for name, spec := range scenarios {
		in := input(network(t, "demo", spec))
		in.ClusterAssignsUID = true
		set, err := desired.StatefulSet(in)
		if err != nil {
			t.Fatal(err)
		}
		pod := set.Spec.Template.Spec
		for _, v := range pod.Volumes {
			if v.EmptyDir != nil {
				t.Errorf("%s: the pod has the emptyDir %s", name, v.Name)
			}
		}
		if s := pod.SecurityContext; s.RunAsUser != nil || s.RunAsGroup != nil || s.FSGroup != nil || !*s.RunAsNonRoot {
			t.Errorf("%s: the pod has fixed users: %+v", name, s)
		}
	}
}

func TestEveryContainerIsRestricted(t *testing.T) {
	t.Parallel()
	for name, spec := range scenarios {
		set, err := desired.StatefulSet(input(network(t, "demo", spec)))
		if err != nil {
			t.Fatal(err)
		}
		pod := set.Spec.Template.Spec
		if p := pod.SecurityContext; p == nil || !*p.RunAsNonRoot || p.SeccompProfile.Type != corev1.SeccompProfileTypeRuntimeDefault {
			t.Errorf("%s: the pod is not restricted: %+v", name, p)
		}
		if *pod.AutomountServiceAccountToken {
			t.Errorf("%s: the pod gets a token", name)
		}
		for _, c := range append(pod.InitContainers, pod.Containers...) {
			s := c.SecurityContext
			if s == nil || *s.AllowPrivilegeEscalation || !*s.ReadOnlyRootFilesystem ||
				len(s.Capabilities.Drop) != 1 || s.Capabilities.Drop[0] != "ALL" || len(s.Capabilities.Add) != 0 {
				t.Errorf("%s: container %s is not restricted: %+v", name, c.Name, s)
			}
		}
	}
}

func TestRetentionDecidesWhoOwnsTheDurableObjects(t *testing.T) {
	t.Parallel()
	for spec, want := range map[string]int{`{}`: 0, `{storage: {retention: Retain}}`: 0, `{storage: {retention: Delete}}`: 1} {
		n := network(t, "demo", spec)
		for _, o := range []desired.Object{
			desired.GenesisConfigMap(n, []byte("{}"), "00"),
			desired.AccountSecret(n, desired.TreasuryName(n.Name), []byte("pem"), "pos1"),
		} {
			if got := len(o.GetOwnerReferences()); got != want {
				t.Errorf("%s with spec %s has %d owners, want %d", o.GetName(), spec, got, want)
			}
		}
	}
}

func TestOrdinalReadsOnlyPodsOfTheNetwork(t *testing.T) {
	t.Parallel()
	for pod, want := range map[string]int32{
		"demo-0": 0, "demo-17": 17, "demo-": -1, "demo": -1, "demo-01": -1, "demo--1": -1, "demo-1-0": -1, "other-0": -1,
		"demo-99999999999": -1, "demo-+1": -1,
	} {
		got, ok := desired.Ordinal("demo", pod)
		if !ok {
			got = -1
		}
		if got != want {
			t.Errorf("ordinal of %q is %d, want %d (-1: none)", pod, got, want)
		}
	}
}

func TestVersionLabelIsAValidLabel(t *testing.T) {
	t.Parallel()
	for image, want := range map[string]string{
		"posnet": "latest", "posnet:dev": "dev", "host:5000/posnet": "latest", "host:5000/posnet:v1": "v1",
		"posnet@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef": "0123456789ab",
		"posnet:" + strings.Repeat("a", 62) + "-b":                                       strings.Repeat("a", 62),
	} {
		in := input(network(t, "demo", `{}`))
		in.Image = image
		set, err := desired.StatefulSet(in)
		if err != nil {
			t.Fatal(err)
		}
		if got := set.Spec.Template.Labels["tags.datadoghq.com/version"]; got != want {
			t.Errorf("image %s gives version %q, want %q", image, got, want)
		}
	}
}
