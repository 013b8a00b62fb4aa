package preflight

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

const secret = "CONFIDENTIAL0123456789"

// cluster has the data of objects, by their names.
type cluster map[string]map[string][]byte

// healthyNetwork returns pods with every kind of reference, and all that they need.
func healthyNetwork(t *testing.T) (Input, cluster) {
	t.Helper()
	n := &v1alpha1.PoSNetwork{}
	n.Name = "web"
	n.Spec.API.TokenSecret = "tokens"
	n.Spec.Validators.KeysSecretRef = &v1alpha1.SecretRef{Name: "keys"}
	n.Spec.Image.PullSecrets = []string{"registry"}
	n.Spec.Scheduling = v1alpha1.SchedulingSpec{PriorityClassName: "high", RuntimeClassName: "sandbox"}
	set, err := desired.StatefulSet(desired.Input{Network: n})
	if err != nil {
		t.Fatal(err)
	}
	config := desired.Objects(desired.Input{Network: n})[1].(*corev1.ConfigMap)
	pod := &set.Spec.Template.Spec
	pod.Containers[0].Env = append(pod.Containers[0].Env, corev1.EnvVar{ValueFrom: &corev1.EnvVarSource{
		SecretKeyRef: &corev1.SecretKeySelector{Name: "env", Key: "proxy"},
	}})

	key := keys.FromSeed(chain.Hash{1})
	pem := keys.MarshalPrivatePEM(key)
	in := Input{Network: n.Name, Template: pod, Pods: []*corev1.PodSpec{pod}, Validators: []Validator{{VRF: key.Public()}}}
	return in, cluster{
		"web": {}, "web-ceremony": {}, "high": {}, "sandbox": {},
		config.Name: {"node.yaml": []byte(config.Data["node.yaml"])},
		"env":       {"proxy": nil},
		"tokens":    {"token": []byte(secret)},
		"registry":  {corev1.DockerConfigJsonKey: []byte("{}")},
		"keys":      {"0.account.pem": pem, "0.consensus.pem": pem, "0.vrf.pem": pem, "0.node.pem": pem},
	}
}

func (c cluster) wantOneFinding(t *testing.T, in Input, says string) {
	t.Helper()
	findings, err := Check(in, func(ref Reference) (Object, error) {
		data, exists := c[ref.Name]
		return Object{Exists: exists, Data: data}, nil
	})
	if err != nil || len(findings) != 1 || !strings.Contains(findings[0].Message, says) || strings.Contains(findings[0].Message, secret) {
		t.Errorf("got %+v (%v), want one finding with %q and without the secret", findings, err, says)
	}
}

func TestEachMissingObjectAndKeyIsFoundOnce(t *testing.T) {
	t.Parallel()
	_, all := healthyNetwork(t)
	for name, data := range all {
		in, c := healthyNetwork(t)
		delete(c, name)
		c.wantOneFinding(t, in, name+" does not exist")

		for key := range data {
			in, c = healthyNetwork(t)
			delete(c[name], key)
			c.wantOneFinding(t, in, name)
		}
	}
}

func TestInvalidContentIsFoundAndNotQuoted(t *testing.T) {
	t.Parallel()
	for _, x := range []struct{ name, key, content, says string }{
		{"tokens", "token", "# " + secret, "no valid token"},
		{"tokens", "token", secret + " a b", "no valid token"},
		{"tokens", "token", secret + "\n\n" + secret + " reports readonly", "line 3"},
		{"tokens", "token", secret + "\n" + strings.Repeat("#", tokenfile.MaxBytes), "at most"},
		{"registry", corev1.DockerConfigJsonKey, secret, "no credentials"},
		{"keys", "0.node.pem", "-----BEGIN " + secret + "-----\n-----END " + secret + "-----\n", "no Ed25519 private key"},
		{"keys", "0.vrf.pem", string(keys.MarshalPrivatePEM(keys.FromSeed(chain.Hash{2}))), "another key in 0.vrf.pem"},
	} {
		in, c := healthyNetwork(t)
		c[x.name][x.key] = []byte(x.content)
		c.wantOneFinding(t, in, x.says)
	}
}
