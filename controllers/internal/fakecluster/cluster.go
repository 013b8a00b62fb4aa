package fakecluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// Cluster is a cluster in memory: the API server, the StatefulSet controller and the kubelet as far as they matter here, and
// nodes with disks. Everything happens when the test triggers it.
type Cluster struct {
	T     *testing.T
	API   client.WithWatch
	Clock time.Time
	// Tell before and after every call of an operator to the API; what they return is the call's error.
	Before, After func(call string) error
	Writes        int
	Evicted       []string // pods, in order

	mu sync.Mutex
	// live are the pods as of the last change of them: asking a node is the most frequent thing here, and the API in
	// memory is slow at lists.
	live  []corev1.Pod
	Stale bool

	Disks map[string]*Disk // by volume claim
	Down  map[string]bool  // nodes that do not answer, by host
	Next  int              // for addresses and UIDs
	// What keeps pods from running: images that no registry has, the memory that a validator needs by ordinal, a quota of pods,
	// ordinals that no machine takes, and full disks.
	NoImage     map[string]bool
	Refused     string // the image of pods that the API server refuses
	TooOldImage string // the image of nodes that send no X-Losses
	Release10   string // the image of release 0.10.0, whose nodes do not report what they can prune
	Knows3      string // the image of release 0.11.0, whose nodes know the protocol up to version 3
	Needs       map[int32]string
	Quota       int32
	Unplaced    map[int32]bool
	Full        map[string]bool // by volume claim
	Room        map[int32]chainclient.Disk
	Joins       map[int32]string // why a node cannot continue by itself, in its word
	Says        map[int32]string // the messages of nodes
	Forked      map[int32]bool
	Released    map[int32]bool    // images of the first release, which know version 1 of the protocol
	First       uint64            // height of the oldest block that nodes have
	Crowd       bool              // thousands of others have registered
	Stuck       bool              // no block becomes final although one is due
	Busy        bool              // transfers never end, and no certificate holds a signature given since the last start
	Lagging     bool              // nodes still hear of validators that are gone
	Ledger      *Ledger           // of the chain; nil before the first request
	Known       []chain.Address   // of all nodes that there were
	Others      []*OtherNode      // of other owners
	specs       map[string]string // what the spec of the StatefulSet was, for its generation

	Orphanings int // how often the StatefulSet was deleted without its pods

	Objects        *store    // behind api
	Entropy        io.Reader // for the keys of nodes; nil: they are random
	BlocksPerRound int       // that each call of kubernetes forges

	// History, for properties that hold over all time.
	StoredGeneses map[string]bool // hashes of all geneses that were ever in the ConfigMap
	recorded      string          // the last of them, as it was there
	Adopted       map[string]bool // hashes of all geneses that any node ever started from
	Accounts      map[string]bool // addresses of all keys ever stored as treasury

	AdmitPod func(pod *corev1.Pod, dryRun bool) (refusal string) // nil admits every pod
	// Admit may change or refuse each write of an operator, by the resource that RBAC names; nil admits all as they are.
	Admit func(resource string, o client.Object) error

	missesTurns bool           // the ledger counts the turns of validators that are offline, towards absentLimit
	Unready     map[int32]bool // pods that fail their readiness probe although their nodes answer

	Trailing []chain.Address // members that the nodes hear, and report as too far behind to vote

	PaidAt  uint64         // the height of the last block with a transaction
	Brought map[int32]Disk // the keys in spec.validators.keysSecretRef, by ordinal

	Survey  *corev1.ContainerState // of the pod that lists the backup's location; nil: it finds no chain
	Records *corev1.ContainerState // of the pod that restores the records of a desk; nil: it succeeds
}

// Disk is what survives of a node on its volume.
type Disk struct {
	AccountKey, Consensus, Vrf, Peer keys.PrivateKey
	StartedFrom                      *chain.Genesis
	Hash                             chain.Hash // of the genesis
}

const (
	Namespace = "default"
	Name      = "demo"
)

func init() {
	ctrllog.SetLogger(logr.Discard())
	debug.SetGCPercent(400) // the heap is small, and nearly all of it is garbage
}

// testScheme knows only what is used: the API in memory goes through all of it again and again.
var testScheme = func() *runtime.Scheme {
	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		corev1.AddToScheme, appsv1.AddToScheme, policyv1.AddToScheme, networkingv1.AddToScheme,
		rbacv1.AddToScheme, autoscalingv1.AddToScheme,
		batchv1.AddToScheme, v1alpha1.AddToScheme,
	} {
		if err := add(s); err != nil {
			panic(err)
		}
	}
	return s
}()

// New has one network, declared as a user writes it.
func New(t *testing.T, spec string) *Cluster {
	t.Helper()
	skipIfSequential(t)
	w := &Cluster{
		T: t, Clock: time.Unix(1_700_000_000, 0), Disks: map[string]*Disk{}, Down: map[string]bool{},
		NoImage: map[string]bool{}, Needs: map[int32]string{}, Unplaced: map[int32]bool{},
		Full: map[string]bool{}, specs: map[string]string{},
		Room: map[int32]chainclient.Disk{}, Joins: map[int32]string{}, Says: map[int32]string{},
		Forked: map[int32]bool{}, Released: map[int32]bool{},
		StoredGeneses: map[string]bool{}, Adopted: map[string]bool{}, Accounts: map[string]bool{},
	}
	objects := newStore(testScheme)
	w.Objects = objects
	w.BlocksPerRound = 10 // more than the default set delay
	changed := func(o client.Object) {
		if _, ok := o.(*corev1.Pod); ok {
			w.mu.Lock()
			w.Stale = true
			w.mu.Unlock()
		}
	}
	w.API = fake.NewClientBuilder().WithInterceptorFuncs(objects.withDirectWrites(interceptor.Funcs{
		Get: func(_ context.Context, _ client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			return objects.read(key, o)
		},
		List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
			if _, ok := l.(*corev1.EventList); ok { // which are found by a field
				return c.List(ctx, l, opts...)
			}
			return objects.readList(l, opts...)
		},
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			defer changed(o)
			if claim, ok := o.(*corev1.PersistentVolumeClaim); ok && claim.UID == "" {
				claim.UID, claim.CreationTimestamp = w.UID(), metav1.NewTime(w.Clock)
			}
			return c.Create(ctx, o, opts...)
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
			defer changed(o)
			w.beginOrphaning(o, opts)
			return c.Delete(ctx, o, opts...)
		},
	})).WithScheme(testScheme).WithObjectTracker(objects).
		WithStatusSubresource(&v1alpha1.PoSNetwork{}, &appsv1.StatefulSet{}, &corev1.Pod{}, &corev1.PersistentVolumeClaim{}).
		WithIndex(&corev1.Event{}, "involvedObject.uid", func(o client.Object) []string {
			return []string{string(o.(*corev1.Event).InvolvedObject.UID)}
		}).Build()
	n := &v1alpha1.PoSNetwork{
		Name: Name, Namespace: Namespace, UID: w.UID(), Generation: 1, CreationTimestamp: metav1.NewTime(w.Clock),
	}
	if err := yaml.UnmarshalStrict([]byte(spec), &n.Spec); err != nil {
		t.Fatalf("read the spec of the test: %v", err)
	}
	if !strings.Contains(spec, "private:") && n.Spec.Join == nil && n.Spec.Restore == nil {
		n.Spec.Private = new(false) // a test of the default says "private: null"
	}
	w.Must(w.API.Create(t.Context(), n))
	if ref := n.Spec.Validators.KeysSecretRef; ref != nil {
		w.bringKeys(ref.Name, desired.Replicas(n))
	}
	return w
}

func (w *Cluster) UID() types.UID {
	w.Next++
	return types.UID(fmt.Sprintf("00000000-0000-0000-0000-%012d", w.Next))
}

func (w *Cluster) Must(err error) {
	w.T.Helper()
	if err != nil {
		w.T.Fatal(err)
	}
}

// Operator is a new process without memory.
func (w *Cluster) Operator() *controllers.Reconciler {
	c := interceptor.NewClient(interceptor.NewClient(w.API, w.admission()), w.Hooks())
	return &controllers.Reconciler{
		Client: c, Reader: c, Nodes: w, Events: events.NewFakeRecorder(1000), Log: slog.New(slog.DiscardHandler),
		Config: controllers.Config{
			Image: "posnet:v1", ClusterDomain: "cluster.local", PollInterval: 15 * time.Second, CanaryPeriod: 30 * time.Second,
		},
		Now: func() time.Time { return w.Clock },
	}
}

// Hooks count writes and let tests fail any call, before its effect or after it.
func (w *Cluster) Hooks() interceptor.Funcs {
	call := func(name string, write bool, do func() error) error {
		if w.Before != nil {
			if err := w.Before(name); err != nil {
				return err
			}
		}
		if write {
			w.Writes++
		}
		err := do()
		if write && (name == "apply" || strings.Contains(name, "StatefulSet")) {
			w.CountGeneration()
		}
		if err == nil && w.After != nil {
			err = w.After(name)
		}
		return err
	}
	return interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
			return call(fmt.Sprintf("get %T %s", o, key.Name), false, func() error { return c.Get(ctx, key, o, opts...) })
		},
		List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
			return call(fmt.Sprintf("list %T", l), false, func() error { return c.List(ctx, l, opts...) })
		},
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			if pod, isPod := o.(*corev1.Pod); isPod && len(new(client.CreateOptions).ApplyOptions(opts).DryRun) > 0 {
				return call("dry run", false, func() error { return w.dryRunPod(pod) })
			}
			if _, isSet := o.(*appsv1.StatefulSet); isSet && len(new(client.CreateOptions).ApplyOptions(opts).DryRun) > 0 {
				exists := apierrors.NewAlreadyExists(appsv1.Resource("statefulsets"), o.GetName())
				return call("dry run", false, func() error { return cmp.Or(w.admitted(o), error(exists)) })
			}
			return call(fmt.Sprintf("create %T %s", o, o.GetName()), true, func() error { return c.Create(ctx, o, opts...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			if len(new(client.PatchOptions).ApplyOptions(opts).DryRun) > 0 {
				return call("dry run", false, func() error { return w.admitted(o) })
			}
			err := call(fmt.Sprintf("patch %T %s", o, o.GetName()), true, func() error { return c.Patch(ctx, o, p, opts...) })
			if _, isSet := o.(*appsv1.StatefulSet); isSet && err == nil {
				w.Get(o.GetName(), o) // the API server counts the generation in the same write
			}
			return err
		},
		Apply: func(ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			err := call("apply", true, func() error { return c.Apply(ctx, o, opts...) })
			if err == nil && w.Admit != nil { // without admission, the answer has the values of the request
				w.answer(o.(runtime.Unstructured))
			}
			return err
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
			return call("delete "+o.GetName(), true, func() error { return c.Delete(ctx, o, opts...) })
		},
		SubResourceCreate: func(
			ctx context.Context, c client.Client, sub string, o, body client.Object, opts ...client.SubResourceCreateOption,
		) error {
			return call("create "+sub+" "+o.GetName(), true, func() error {
				if w.Admit != nil {
					if err := w.Admit("pods/"+sub, body); err != nil {
						return err
					}
				}
				if sub == "eviction" && !w.MayEvict(o.GetName()) {
					return apierrors.NewTooManyRequests("Cannot evict pod as it would violate the pod's disruption budget.", 10)
				}
				options := &client.DeleteOptions{Preconditions: body.(*policyv1.Eviction).DeleteOptions.Preconditions}
				if err := w.API.Delete(ctx, o, options); err != nil {
					return err
				}
				w.Evicted = append(w.Evicted, o.GetName())
				return nil
			})
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
			return call("patch "+sub, true, func() error { return c.SubResource(sub).Patch(ctx, o, p, opts...) })
		},
	}
}

var Request = reconcile.Request{Namespace: Namespace, Name: Name}

// Reconcile runs one reconcile; its error is returned, for tests that cause one.
func (w *Cluster) Reconcile(r *controllers.Reconciler) error {
	_, err := r.Reconcile(w.T.Context(), Request)
	w.record()
	return err
}

// UntilReady passes and lets Kubernetes act until the network is Ready and as declared.
func (w *Cluster) UntilReady(r *controllers.Reconciler) {
	w.T.Helper()
	for range 40 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
		if w.Condition(v1alpha1.ConditionReady).Status == metav1.ConditionTrue && w.Condition(v1alpha1.ConditionReconciling).Status == metav1.ConditionFalse {
			return
		}
	}
	w.T.Fatalf("the network does not become Ready: %+v", w.Network().Status.Conditions)
}

func (w *Cluster) Network() *v1alpha1.PoSNetwork {
	w.T.Helper()
	n := &v1alpha1.PoSNetwork{}
	w.Must(w.API.Get(w.T.Context(), Request.NamespacedName, n))
	return n
}

func (w *Cluster) Condition(kind string) metav1.Condition {
	w.T.Helper()
	if c := apimeta.FindStatusCondition(w.Network().Status.Conditions, kind); c != nil {
		return *c
	}
	return metav1.Condition{}
}

func (w *Cluster) Edit(change func(*v1alpha1.PoSNetwork)) {
	w.T.Helper()
	n := w.Network()
	change(n)
	n.Generation++
	w.Must(w.API.Update(w.T.Context(), n))
}

// Get reads an object of the network; false if there is none.
func (w *Cluster) Get(name string, o client.Object) bool {
	w.T.Helper()
	err := w.API.Get(w.T.Context(), client.ObjectKey{Namespace: Namespace, Name: name}, o)
	if apierrors.IsNotFound(err) {
		return false
	}
	w.Must(err)
	return true
}

func (w *Cluster) Set() *appsv1.StatefulSet {
	w.T.Helper()
	s := &appsv1.StatefulSet{}
	if !w.Get(Name, s) {
		w.T.Fatal("there is no StatefulSet")
	}
	return s
}

// CountGeneration does what the API server does when the spec of the StatefulSet changes.
func (w *Cluster) CountGeneration() {
	w.T.Helper()
	s := &appsv1.StatefulSet{}
	if !w.Get(Name, s) {
		return
	}
	if isRecreated := w.Orphanings > 0 && s.UID == "" && s.DeletionTimestamp.IsZero(); isRecreated {
		s.UID, s.Generation = w.UID(), 1
		w.Must(w.API.Update(w.T.Context(), s))
	}
	spec, err := json.Marshal(s.Spec)
	w.Must(err)
	if before, ok := w.specs[string(s.UID)]; before != string(spec) {
		w.specs[string(s.UID)] = string(spec)
		if ok {
			s.Generation++
			w.Must(w.API.Update(w.T.Context(), s))
		}
	}
}

// Adopt lets a node that waits start from the genesis that is there. It keeps its own copy and takes no other ever after.
func (w *Cluster) Adopt(claim string) {
	stored := &corev1.ConfigMap{}
	d := w.Disks[claim]
	if d.StartedFrom != nil || !w.Get(desired.GenesisName(Name), stored) {
		return
	}
	g, err := chain.ParseGenesis([]byte(stored.Data[desired.GenesisFile]))
	if err != nil {
		return
	}
	d.StartedFrom, d.Hash = g, g.Hash()
	w.Adopted[d.Hash.String()] = true
}

// record notes what must never be more than one.
func (w *Cluster) record() {
	w.T.Helper()
	stored := &corev1.ConfigMap{}
	if w.Get(desired.GenesisName(Name), stored) && stored.Data[desired.GenesisFile] != w.recorded {
		w.recorded = stored.Data[desired.GenesisFile]
		if g, err := chain.ParseGenesis([]byte(w.recorded)); err == nil {
			w.StoredGeneses[g.Hash().String()] = true
		}
	}
	s := &corev1.Secret{}
	if w.Get(desired.TreasuryName(Name), s) {
		w.Accounts[string(s.Data[desired.AddressKey])] = true
	}
}

func (w *Cluster) NewDisk() *Disk {
	d := &Disk{}
	for _, k := range []*keys.PrivateKey{&d.AccountKey, &d.Consensus, &d.Vrf, &d.Peer} {
		key, err := keys.Generate(w.Entropy)
		w.Must(err)
		*k = key
	}
	w.Known = append(w.Known, d.AccountKey.Public())
	return d
}

func (d *Disk) Keys() chain.ValidatorKeys {
	return chain.ValidatorKeys{Consensus: d.Consensus.Public(), VRF: d.Vrf.Public(), Peer: d.Peer.Public()}
}

func (d *Disk) Identity(uid string, ordinal int32) chain.Identity {
	id := chain.Identity{NetworkUID: uid, Ordinal: uint64(ordinal), Address: d.AccountKey.Public(), Keys: d.Keys()}
	m := chain.IdentityMessage(&id)
	id.AccountProof, id.ConsensusProof, id.VRFProof, id.PeerProof = d.AccountKey.Sign(m), d.Consensus.Sign(m), d.Vrf.Sign(m), d.Peer.Sign(m)
	return id
}

var ErrDown = errors.New("connection refused")
