package controllers

import (
	"context"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// installTimeout is how long after a new network the objects that it refers to may arrive, as from External Secrets.
const installTimeout = time.Minute

// diagnoseNextStart reports what would stop a pod at its next start. It runs after the steps, so it does not report
// the objects that they have restored.
func (r *Reconciler) diagnoseNextStart(ctx context.Context, o *observation, d *decision) (found problems, err error) {
	if o.set == nil {
		return nil, nil
	}
	if o.net.Spec.Paused {
		found, err = r.diagnoseSkippedSteps(ctx, o.net, d.genesis)
		if err != nil {
			return found, err
		}
	}

	findings, err := preflight.Check(preflightInput(o), func(ref preflight.Reference) (preflight.Object, error) {
		return r.readReference(ctx, o.net, ref)
	})
	installing := len(o.withGenesis()) == 0 && r.Now().Sub(o.net.CreationTimestamp.Time) < installTimeout
	for _, message := range findings {
		found = append(found, policy.Problem{Reason: v1alpha1.ReasonStartAtRisk, Message: message, Transient: installing})
	}
	return found, err
}

// diagnoseSkippedSteps checks the genesis and the ceremony secret during a pause, when their steps do not run.
func (r *Reconciler) diagnoseSkippedSteps(
	ctx context.Context, n *v1alpha1.PoSNetwork, genesis policy.GenesisDecision,
) (found problems, err error) {
	if genesis.Reason == v1alpha1.ReasonGenesisConflict {
		found.add(genesis.Reason, "%s", genesis.Message)
	}

	secret := &corev1.Secret{}
	exists, err := read(ctx, r.Reader, n, desired.CeremonyName(n.Name), secret)
	if _, valid := decodeCeremonySecret(secret); exists && !valid {
		found = append(found, invalidCeremonySecret(secret.Name))
	}
	return found, err
}

func preflightInput(o *observation) preflight.Input {
	in := preflight.Input{Network: o.net.Name, Template: &o.set.Spec.Template.Spec}
	for _, v := range o.pods {
		in.Pods = append(in.Pods, &v.pod.Spec)
	}

	for ordinal := range o.currentReplicas() {
		address, _ := o.addressOnVolume(ordinal)
		installed := preflight.Validator{Account: chain.PublicKey(address)}
		if _, answers := o.answeredAddress(ordinal); answers {
			node := o.pod(ordinal).node
			installed.Consensus, installed.VRF, installed.Peer = node.ConsensusKey, node.VrfKey, node.PeerKey
		}
		in.Validators = append(in.Validators, installed)
	}
	return in
}

// classVersions are the API versions of the classes to which a pod refers, by kind.
var classVersions = map[string]string{
	preflight.PriorityClass: "scheduling.k8s.io/v1",
	preflight.RuntimeClass:  "node.k8s.io/v1",
}

func (r *Reconciler) readReference(ctx context.Context, n *v1alpha1.PoSNetwork, ref preflight.Reference) (preflight.Object, error) {
	named := metav1.ObjectMeta{Name: ref.Name}
	switch ref.Kind {
	case preflight.Secret:
		secret := &corev1.Secret{}
		exists, err := read(ctx, r.Reader, n, ref.Name, secret)
		return preflight.Object{Exists: exists, Data: secret.Data, UID: string(secret.UID)}, err

	case preflight.ConfigMap:
		live, err := r.live(ctx, n, &corev1.ConfigMap{ObjectMeta: named})
		if live == nil {
			return preflight.Object{}, err
		}
		return preflight.Object{Exists: true, Data: filesOf(live.(*corev1.ConfigMap))}, nil

	case preflight.ServiceAccount:
		live, err := r.live(ctx, n, &corev1.ServiceAccount{ObjectMeta: named})
		return preflight.Object{Exists: live != nil}, err
	}

	class := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: classVersions[ref.Kind], Kind: ref.Kind}}
	err := r.Reader.Get(ctx, client.ObjectKey{Name: ref.Name}, class)
	if apierrors.IsForbidden(err) { // an operator that is limited to namespaces cannot check it
		return preflight.Object{Exists: true}, nil
	}
	return preflight.Object{Exists: err == nil}, client.IgnoreNotFound(err)
}

func filesOf(configMap *corev1.ConfigMap) map[string][]byte {
	files := map[string][]byte{}
	maps.Copy(files, configMap.BinaryData)
	for name, text := range configMap.Data {
		files[name] = []byte(text)
	}
	return files
}
