package controllers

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
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// fakeCluster is a cluster in memory: the API server, the StatefulSet controller and the kubelet as far as they matter here, and
// nodes with disks. Everything happens when the test triggers it.
type fakeCluster struct {
	t     *testing.T
	api   client.WithWatch
	clock time.Time
	// Tell before and after every call of an operator to the API; what they return is the call's error.
	before, after func(call string) error
	writes        int
	evicted       []string // pods, in order

	mu sync.Mutex
	// live are the pods as of the last change of them: asking a node is the most frequent thing here, and the API in
	// memory is slow at lists.
	live  []corev1.Pod
	stale bool

	disks map[string]*disk // by volume claim
	down  map[string]bool  // nodes that do not answer, by host
	next  int              // for addresses and UIDs
	// What keeps pods from running: images that no registry has, the memory that a validator needs by ordinal, a quota of pods,
	// ordinals that no machine takes, and full disks.
	noImage   map[string]bool
	refused   string // the image of pods that the API server refuses
	tooOld    string // the image of nodes that send no X-Losses
	release10 string // the image of release 0.10.0, whose nodes do not report what they can prune
	knows3    string // the image of release 0.11.0, whose nodes know the protocol up to version 3
	needs     map[int32]string
	quota     int32
	unplaced  map[int32]bool
	full      map[string]bool // by volume claim
	room      map[int32]chainclient.Disk
	joins     map[int32]string // why a node cannot continue by itself, in its word
	says      map[int32]string // the messages of nodes
	forked    map[int32]bool
	released  map[int32]bool    // images of the first release, which know version 1 of the protocol
	first     uint64            // height of the oldest block that nodes have
	crowd     bool              // thousands of others have registered
	stuck     bool              // no block becomes final although one is due
	busy      bool              // transfers never end, and no certificate holds a signature given since the last start
	lagging   bool              // nodes still hear of validators that are gone
	ledger    *fakeLedger       // of the chain; nil before the first request
	known     []chain.Address   // of all nodes that there were
	others    []*otherNode      // of other owners
	specs     map[string]string // what the spec of the StatefulSet was, for its generation

	orphanings int // how often the StatefulSet was deleted without its pods

	objects        *store    // behind api
	entropy        io.Reader // for the keys of nodes; nil: they are random
	blocksPerRound int       // that each call of kubernetes forges

	// History, for properties that hold over all time.
	stored   map[string]bool // hashes of all geneses that were ever in the ConfigMap
	recorded string          // the last of them, as it was there
	adopted  map[string]bool // hashes of all geneses that any node ever started from
	accounts map[string]bool // addresses of all keys ever stored as treasury

	admitPod func(pod *corev1.Pod, dryRun bool) (refusal string) // nil admits every pod
	// admit may change or refuse each write of an operator, by the resource that RBAC names; nil admits all as they are.
	admit func(resource string, o client.Object) error

	missesTurns bool           // the ledger counts the turns of validators that are offline, towards absentLimit
	unready     map[int32]bool // pods that fail their readiness probe although their nodes answer

	trailing []chain.Address // members that the nodes hear, and report as too far behind to vote

	paidAt  uint64         // the height of the last block with a transaction
	brought map[int32]disk // the keys in spec.validators.keysSecretRef, by ordinal

	survey  *corev1.ContainerState // of the pod that lists the backup's location; nil: it finds no chain
	records *corev1.ContainerState // of the pod that restores the records of a desk; nil: it succeeds
}

// disk is what survives of a node on its volume.
type disk struct {
	account, consensus, vrf, peer keys.PrivateKey
	genesis                       *chain.Genesis
	hash                          chain.Hash // of the genesis
}

const (
	testNamespace = "default"
	testName      = "demo"
)

func init() {
	ctrllog.SetLogger(logr.Discard())
	debug.SetGCPercent(400) // the heap is small, and nearly all of it is garbage
}

// testScheme knows only what is used: the API in memory goes through all of it again and again.
var testScheme = func() *runtime.Scheme {
	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		corev1.AddToScheme, appsv1.AddToScheme, policyv1.AddToScheme, networkingv1.AddToScheme, rbacv1.AddToScheme, autoscalingv1.AddToScheme,
		batchv1.AddToScheme, v1alpha1.AddToScheme,
	} {
		if err := add(s); err != nil {
			panic(err)
		}
	}
	return s
}()

// newFakeCluster has one network, declared as a user writes it.
func newFakeCluster(t *testing.T, spec string) *fakeCluster {
	t.Helper()
	w := &fakeCluster{
		t: t, clock: time.Unix(1_700_000_000, 0), disks: map[string]*disk{}, down: map[string]bool{},
		noImage: map[string]bool{}, needs: map[int32]string{}, unplaced: map[int32]bool{}, full: map[string]bool{}, specs: map[string]string{},
		room: map[int32]chainclient.Disk{}, joins: map[int32]string{}, says: map[int32]string{}, forked: map[int32]bool{}, released: map[int32]bool{},
		stored: map[string]bool{}, adopted: map[string]bool{}, accounts: map[string]bool{},
	}
	objects := newStore(testScheme)
	w.objects = objects
	w.blocksPerRound = 10 // more than the default set delay
	changed := func(o client.Object) {
		if _, ok := o.(*corev1.Pod); ok {
			w.mu.Lock()
			w.stale = true
			w.mu.Unlock()
		}
	}
	w.api = fake.NewClientBuilder().WithInterceptorFuncs(objects.withDirectWrites(interceptor.Funcs{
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
				claim.UID, claim.CreationTimestamp = w.uid(), metav1.NewTime(w.clock)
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
	n := &v1alpha1.PoSNetwork{ObjectMeta: metav1.ObjectMeta{
		Name: testName, Namespace: testNamespace, UID: w.uid(), Generation: 1, CreationTimestamp: metav1.NewTime(w.clock),
	}}
	if err := yaml.UnmarshalStrict([]byte(spec), &n.Spec); err != nil {
		t.Fatalf("read the spec of the test: %v", err)
	}
	if !strings.Contains(spec, "private:") && n.Spec.Join == nil && n.Spec.Restore == nil {
		n.Spec.Private = new(false) // a test of the default says "private: null"
	}
	w.must(w.api.Create(t.Context(), n))
	if ref := n.Spec.Validators.KeysSecretRef; ref != nil {
		w.bringKeys(ref.Name, desired.Replicas(n))
	}
	return w
}

func (w *fakeCluster) uid() types.UID {
	w.next++
	return types.UID(fmt.Sprintf("00000000-0000-0000-0000-%012d", w.next))
}

func (w *fakeCluster) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// operator is a new process without memory.
func (w *fakeCluster) operator() *Reconciler {
	c := interceptor.NewClient(interceptor.NewClient(w.api, w.admission()), w.hooks())
	return &Reconciler{
		Client: c, Reader: c, Nodes: w, Events: events.NewFakeRecorder(1000), Log: slog.New(slog.DiscardHandler),
		Config: Config{Image: "posnet:v1", ClusterDomain: "cluster.local", PollInterval: 15 * time.Second, CanaryPeriod: 30 * time.Second},
		Now:    func() time.Time { return w.clock },
	}
}

// hooks count writes and let tests fail any call, before its effect or after it.
func (w *fakeCluster) hooks() interceptor.Funcs {
	call := func(name string, write bool, do func() error) error {
		if w.before != nil {
			if err := w.before(name); err != nil {
				return err
			}
		}
		if write {
			w.writes++
		}
		err := do()
		if write && (name == "apply" || strings.Contains(name, "StatefulSet")) {
			w.countGeneration()
		}
		if err == nil && w.after != nil {
			err = w.after(name)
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
				w.get(o.GetName(), o) // the API server counts the generation in the same write
			}
			return err
		},
		Apply: func(ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			err := call("apply", true, func() error { return c.Apply(ctx, o, opts...) })
			if err == nil && w.admit != nil { // without admission, the answer has the values of the request
				w.answer(o.(runtime.Unstructured))
			}
			return err
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
			return call("delete "+o.GetName(), true, func() error { return c.Delete(ctx, o, opts...) })
		},
		SubResourceCreate: func(ctx context.Context, c client.Client, sub string, o, body client.Object, opts ...client.SubResourceCreateOption) error {
			return call("create "+sub+" "+o.GetName(), true, func() error {
				if w.admit != nil {
					if err := w.admit("pods/"+sub, body); err != nil {
						return err
					}
				}
				if sub == "eviction" && !w.mayEvict(o.GetName()) {
					return apierrors.NewTooManyRequests("Cannot evict pod as it would violate the pod's disruption budget.", 10)
				}
				options := &client.DeleteOptions{Preconditions: body.(*policyv1.Eviction).DeleteOptions.Preconditions}
				if err := w.api.Delete(ctx, o, options); err != nil {
					return err
				}
				w.evicted = append(w.evicted, o.GetName())
				return nil
			})
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
			return call("patch "+sub, true, func() error { return c.SubResource(sub).Patch(ctx, o, p, opts...) })
		},
	}
}

var request = reconcile.Request{NamespacedName: types.NamespacedName{Namespace: testNamespace, Name: testName}}

// reconcile runs one reconcile; its error is returned, for tests that cause one.
func (w *fakeCluster) reconcile(r *Reconciler) error {
	_, err := r.Reconcile(w.t.Context(), request)
	w.record()
	return err
}

// untilReady passes and lets Kubernetes act until the network is Ready and as declared.
func (w *fakeCluster) untilReady(r *Reconciler) {
	w.t.Helper()
	for range 40 {
		w.must(w.reconcile(r))
		w.kubernetes()
		if w.condition(v1alpha1.ConditionReady).Status == metav1.ConditionTrue && w.condition(v1alpha1.ConditionReconciling).Status == metav1.ConditionFalse {
			return
		}
	}
	w.t.Fatalf("the network does not become Ready: %+v", w.network().Status.Conditions)
}

func (w *fakeCluster) network() *v1alpha1.PoSNetwork {
	w.t.Helper()
	n := &v1alpha1.PoSNetwork{}
	w.must(w.api.Get(w.t.Context(), request.NamespacedName, n))
	return n
}

func (w *fakeCluster) condition(kind string) metav1.Condition {
	w.t.Helper()
	if c := apimeta.FindStatusCondition(w.network().Status.Conditions, kind); c != nil {
		return *c
	}
	return metav1.Condition{}
}

func (w *fakeCluster) edit(change func(*v1alpha1.PoSNetwork)) {
	w.t.Helper()
	n := w.network()
	change(n)
	n.Generation++
	w.must(w.api.Update(w.t.Context(), n))
}

// get reads an object of the network; false if there is none.
func (w *fakeCluster) get(name string, o client.Object) bool {
	w.t.Helper()
	err := w.api.Get(w.t.Context(), client.ObjectKey{Namespace: testNamespace, Name: name}, o)
	if apierrors.IsNotFound(err) {
		return false
	}
	w.must(err)
	return true
}

func (w *fakeCluster) set() *appsv1.StatefulSet {
	w.t.Helper()
	s := &appsv1.StatefulSet{}
	if !w.get(testName, s) {
		w.t.Fatal("there is no StatefulSet")
	}
	return s
}

// countGeneration does what the API server does when the spec of the StatefulSet changes.
func (w *fakeCluster) countGeneration() {
	w.t.Helper()
	s := &appsv1.StatefulSet{}
	if !w.get(testName, s) {
		return
	}
	if isRecreated := w.orphanings > 0 && s.UID == "" && s.DeletionTimestamp.IsZero(); isRecreated {
		s.UID, s.Generation = w.uid(), 1
		w.must(w.api.Update(w.t.Context(), s))
	}
	spec, err := json.Marshal(s.Spec)
	w.must(err)
	if before, ok := w.specs[string(s.UID)]; before != string(spec) {
		w.specs[string(s.UID)] = string(spec)
		if ok {
			s.Generation++
			w.must(w.api.Update(w.t.Context(), s))
		}
	}
}

// adopt lets a node that waits start from the genesis that is there. It keeps its own copy and takes no other ever after.
func (w *fakeCluster) adopt(claim string) {
	stored := &corev1.ConfigMap{}
	d := w.disks[claim]
	if d.genesis != nil || !w.get(desired.GenesisName(testName), stored) {
		return
	}
	g, err := chain.ParseGenesis([]byte(stored.Data[desired.GenesisFile]))
	if err != nil {
		return
	}
	d.genesis, d.hash = g, g.Hash()
	w.adopted[d.hash.String()] = true
}

// record notes what must never be more than one.
func (w *fakeCluster) record() {
	w.t.Helper()
	stored := &corev1.ConfigMap{}
	if w.get(desired.GenesisName(testName), stored) && stored.Data[desired.GenesisFile] != w.recorded {
		w.recorded = stored.Data[desired.GenesisFile]
		if g, err := chain.ParseGenesis([]byte(w.recorded)); err == nil {
			w.stored[g.Hash().String()] = true
		}
	}
	s := &corev1.Secret{}
	if w.get(desired.TreasuryName(testName), s) {
		w.accounts[string(s.Data[desired.AddressKey])] = true
	}
}

func (w *fakeCluster) newDisk() *disk {
	d := &disk{}
	for _, k := range []*keys.PrivateKey{&d.account, &d.consensus, &d.vrf, &d.peer} {
		key, err := keys.Generate(w.entropy)
		w.must(err)
		*k = key
	}
	w.known = append(w.known, d.account.Public())
	return d
}

func (d *disk) keys() chain.ValidatorKeys {
	return chain.ValidatorKeys{Consensus: d.consensus.Public(), VRF: d.vrf.Public(), Peer: d.peer.Public()}
}

func (d *disk) identity(uid string, ordinal int32) chain.Identity {
	id := chain.Identity{NetworkUID: uid, Ordinal: uint64(ordinal), Address: d.account.Public(), Keys: d.keys()}
	m := chain.IdentityMessage(&id)
	id.AccountProof, id.ConsensusProof, id.VRFProof, id.PeerProof = d.account.Sign(m), d.consensus.Sign(m), d.vrf.Sign(m), d.peer.Sign(m)
	return id
}

var errDown = errors.New("connection refused")
