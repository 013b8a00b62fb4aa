package backup

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/hack/testing/golden"
)

// printer is a cluster that prints what is applied. It has only the nodes' token.
type printer struct{ bytes.Buffer }

func (p *printer) Apply(_ context.Context, o desired.Object) error {
	if secret, ok := o.(*corev1.Secret); ok {
		secret.Data = nil
	}
	manifest, err := desired.Manifest(o)
	if err != nil {
		return err
	}
	text, err := yaml.Marshal(manifest)
	p.WriteString("---\n" + string(text))
	return err
}

func (*printer) Remove(context.Context, client.Object) error                      { return nil }
func (*printer) Delete(context.Context, client.Object) error                      { return nil }
func (*printer) Patch(context.Context, client.Object, client.Object) error        { return nil }
func (*printer) Get(context.Context, string, client.Object) (bool, error)         { return false, nil }
func (*printer) List(context.Context, map[string]string, client.ObjectList) error { return nil }

func (*printer) Resolve(context.Context, preflight.Reference) (preflight.Object, error) {
	return preflight.Object{Exists: true, Data: map[string][]byte{desired.TokenKey: []byte("token-0123456789")}}, nil
}

func TestTheWriterAndTheVerificationAreTheGoldenOnes(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		spec, recovery string
		openShift      bool
	}{
		"claim": {openShift: true, spec: `
backup: {claimName: store, url: web, verify: {}}
networkPolicy: {enabled: false}
telemetry: {datadog: {enabled: false}}`},
		"resources": {spec: `
backup: {claimName: store, verify: {storage: {storageClassName: scratch}}, podTemplate: {resources: {requests: {memory: 1Gi}}}}
storage: {size: 30Gi}
networkPolicy: {enabled: false}
telemetry: {datadog: {enabled: false}}`},
		"bucket": {recovery: `{"records":[]}`, spec: `
private: true
backup:
  {url: s3://books/web, endpoint: "https://s3.example", credentialsSecret: bucket, caConfigMap: ca, serviceAccountName: writer,
   recipients: [age1lrhhg2hunrhm39qwvhn2lwwh9c7tv3395cumunjrlk0zf8kkdfzser6y8n,
     age188q8uenqlqqux98tuk8t2n42mzekvjz0j7ckrrhk4f9wrgkz9stq8meknl],
   verify: {schedule: "@daily", identitySecret: key, since: latest}}
image: {pullSecrets: [registry]}
resources: {limits: {cpu: "2", memory: 2Gi}}
scheduling: {nodeSelector: {disk: ssd}, tolerations: [{key: dedicated}], topologySpread: [{topologyKey: rack}]}
networkPolicy: {apiFrom: [], egress: {}, metricsFrom: {matchLabels: {team: observability}}}
metadata: {labels: {team: chain}}
podTemplate: {labels: {only: nodes}}`},
	} {
		n := &v1alpha1.PoSNetwork{Name: "web", Namespace: "shop", UID: "1"}
		if err := yaml.UnmarshalStrict([]byte(x.spec), &n.Spec); err != nil {
			t.Fatal(err)
		}
		nodes := desired.Input{
			Network: n, Image: "posnet:v1", ClusterDomain: "cluster.local", OperatorNamespace: "posnet-system",
			ClusterAssignsUID: x.openShift, Private: n.Spec.Private != nil,
		}
		in := &Input{
			Network: n, Genesis: "GENESIS", Recovery: x.recovery,
			Archived: desired.Archived{Value: "7:HASH"},
		}

		got := &printer{}
		runner := &companion.Runner{Cluster: got, Nodes: nodes, Pods: 2, TokenSecret: desired.DeclaredTokenSecret(nodes)}
		runner.Endpoint = new(desired.PlainEndpoint(n))
		runner.Run(t.Context(), writer(in))
		runner.Run(t.Context(), verifier(in))

		golden.Check(t, "testdata/"+name+".yaml", got.Bytes())
	}
}

func TestTheLongestNameOfANetworkFitsACronJob(t *testing.T) {
	t.Parallel()
	n := &v1alpha1.PoSNetwork{Name: strings.Repeat("n", 40)}
	n.Spec.Backup = &v1alpha1.BackupSpec{Verify: &v1alpha1.VerifySpec{}}
	if name := companion.ObjectName(n.Name, verifier(&Input{Network: n}).Name); len(name) > companion.MaxScheduledName {
		t.Errorf("%s has %d characters", name, len(name))
	}
}

func TestAnOpenChainGetsTheFlagThatEndsItsEncryption(t *testing.T) {
	t.Parallel()
	n := &v1alpha1.PoSNetwork{Spec: v1alpha1.PoSNetworkSpec{Backup: &v1alpha1.BackupSpec{Unencrypted: true}}}
	if args := writer(&Input{Network: n, Genesis: "GENESIS"}).Args; !slices.Contains(args, "--unencrypted") {
		t.Errorf("the writer has the arguments %q", args)
	}
}
