package fakecluster

import (
	"bytes"
	"os"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// RetainedVolumes returns the names of the PersistentVolumes of release 0.11.0.
func (w *StoredCluster) RetainedVolumes() (names []string) {
	w.T.Helper()
	for _, o := range w.Loaded {
		if _, isVolume := o.(*corev1.PersistentVolume); isVolume {
			names = append(names, o.GetName())
		}
	}
	if len(names) != 6 {
		w.T.Fatalf("got the volumes %q, want those of four validators, a desk and a webhook", names)
	}
	return names
}

// StoredCluster runs a network that another operator has made.
type StoredCluster struct {
	*BooksCluster
	Loaded []client.Object
}

// LoadCluster has not reconciled yet.
func LoadCluster(t *testing.T, file string) *StoredCluster {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	_, nodes := New(t, `{}`).PrivateOperator()
	w := &StoredCluster{BooksCluster: &BooksCluster{BackedUpCluster: &BackedUpCluster{PrivateNodes: nodes, Stored: 5}}}
	w.RestartOperator()
	w.Must(w.API.Delete(t.Context(), w.Network()))
	w.Clock, w.Next = w.Clock.Add(5*time.Minute), 1000 // later than every stored time, UID and address

	// Revisions get their names from Kubernetes, and each fake of it has its own way.
	for _, o := range DecodeLines(t, text) {
		if set, isSet := o.(*appsv1.StatefulSet); isSet {
			text = bytes.ReplaceAll(text, []byte(set.Status.UpdateRevision), []byte(w.revision(set)))
		}
	}
	for _, o := range DecodeLines(t, text) {
		w.store(o)
	}

	w.loadDisks()
	w.CountGeneration()
	w.Deploy()
	w.RunPod(ExportName)
	w.RunPod(WebhookName)
	return w
}

// DecodeLines refuses a stored field that today's types lack.
func DecodeLines(t *testing.T, text []byte) (objects []client.Object) {
	t.Helper()
	decoder := serializer.NewCodecFactory(testScheme, serializer.EnableStrict).UniversalDeserializer()
	for line := range bytes.Lines(text) {
		decoded, _, err := decoder.Decode(line, nil, nil)
		require.NoError(t, err)
		objects = append(objects, decoded.(client.Object))
	}
	return objects
}

// store creates an object, with what its file omits.
func (w *StoredCluster) store(o client.Object) {
	w.T.Helper()
	switch typed := o.(type) {
	case *corev1.Secret:
		if address, isAccount := typed.Data[desired.AddressKey]; isAccount {
			public, err := chain.ParseAddress(string(address))
			w.Must(err)
			typed.Data[desired.AccountKey] = keys.MarshalPrivatePEM(w.keyOf(public))
		}
	case *corev1.Pod:
		typed.Spec = w.Set().Spec.Template.Spec
		typed.Spec.NodeName = "machine-of-" + typed.Name
	case *appsv1.StatefulSet, *appsv1.Deployment: // so that a field which today's operator omits is removed
		manifest, err := desired.Manifest(o)
		w.Must(err)
		w.Objects.applied.Store(o.GetObjectKind().GroupVersionKind().Kind+"/"+o.GetName(), manifest)
	}
	w.Must(w.API.Create(w.T.Context(), o))
	w.Loaded = append(w.Loaded, o)
}

// loadDisks gives each pod the keys of its validator, and the genesis.
func (w *StoredCluster) loadDisks() {
	w.T.Helper()
	stored := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(Name), stored)
	genesis, err := chain.ParseGenesis([]byte(stored.Data[desired.GenesisFile]))
	w.Must(err)

	for _, pod := range w.Network().Status.Validators {
		i := slices.IndexFunc(genesis.Validators, func(v chain.GenesisValidator) bool { return v.Address.String() == pod.Address })
		v, claim := genesis.Validators[i], desired.ClaimName(Name, pod.Ordinal)
		w.Disks[claim] = &Disk{
			AccountKey: w.keyOf(v.Address), Consensus: w.keyOf(v.Keys.Consensus), Vrf: w.keyOf(v.Keys.VRF), Peer: w.keyOf(v.Keys.Peer),
		}
		w.Adopt(claim)
	}
}

func (w *StoredCluster) keyOf(public [keys.PublicSize]byte) keys.PrivateKey {
	w.T.Helper()
	for b := range byte(255) {
		if key := keys.FromSeed([keys.SeedSize]byte(bytes.Repeat([]byte{b}, keys.SeedSize))); key.Public() == public {
			return key
		}
	}
	w.T.Fatalf("no seed gives the key %x", public)
	return keys.PrivateKey{}
}

// Round lets the operator and Kubernetes act once.
func (w *StoredCluster) Round() {
	w.T.Helper()
	w.Wait(20 * time.Second)
	w.Kubernetes()
}

// TakeOver runs today's operator for longer than it waits before it acts.
func (w *StoredCluster) TakeOver() {
	w.T.Helper()
	for range 4 {
		w.Round()
	}
}
