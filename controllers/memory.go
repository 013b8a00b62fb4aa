package controllers

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/continuity"
	"github.com/posnet/posnet/controllers/internal/deliveries"
	"github.com/posnet/posnet/node/chain"
)

// memory is what the operator remembers of a network between reconciles. It may be lost: a new leader collects it again.
type memory struct {
	uid types.UID
	// identities collected for the genesis, by ordinal.
	identities []chain.Identity
	// chain is the last view of the chain, and chainSeen its time.
	chain     *chainView
	chainSeen time.Time
	// dueSince is since when work is due at the chain's height; zero if none is.
	dueSince time.Time
	// loss is since when the chain seems lost.
	loss continuity.Tracker
	// emptyUpTo is the height up to which the blocks above that in the status are known to be empty.
	emptyUpTo uint64
	// missingSince is since when pods are missing; zero if none is.
	missingSince time.Time
	// retriggered is when the StatefulSet controller was last asked to create missing pods.
	retriggered time.Time
	// pods are those last seen, by ordinal.
	pods map[int32]podHistory
	// pins are the pods that serve TLS. They are in the context of each reconcile, and observeTLS fills them.
	pins chainclient.Pins
	// writes are the times of recent writes, by kind, name and content hash.
	writes map[string][]time.Time
	// growing is since when volume claims grow, by name.
	growing map[string]time.Time
	// volumes are the PersistentVolumes of the claims, by name.
	volumes map[string]volumeReading
	// refusedGrowth is the last growth of a volume that the API server has refused.
	refusedGrowth refusedGrowth
	// joining is since when pods need a trusted block, by ordinal.
	joining map[int32]time.Time
	// trusted is the block that joining pods are offered, and trustedSince when it was chosen.
	trusted      desired.TrustedBlock
	trustedSince time.Time
	// zones are those of the machines of the pods, by name.
	zones map[string]knownZone
	// steadyBonds is since when the treasury's bonds are unchanged.
	steadyBonds steadyBonds
	// backup is what the writer of the backup has reported.
	backup backup.Tracker
	// books is what the exports and the webhooks have reported.
	books deliveries.Tracker
	// progress is what the current wait has reached.
	progress progressLog
	// failing is set while reconciles fail.
	failing failureStreak
	// carryOver is what the last decision has left for the next one.
	carryOver carryOver
	// reasons are the current label values of the condition metric, by condition type.
	reasons map[string]string
	// deliveryStates are those of the metric of exports and webhooks, by component.
	deliveryStates map[string]string
}

// memoryOf is the memory of a network. Only the map needs the lock: no two reconciles of one network run concurrently.
func (r *Reconciler) memoryOf(n *v1alpha1.PoSNetwork) *memory {
	r.mu.Lock()
	defer r.mu.Unlock()
	name := client.ObjectKeyFromObject(n)
	m := r.memories[name]
	if m != nil && m.uid == n.UID {
		return m
	}
	if m != nil {
		forgetMetrics(name) // the network was replaced by another of the same name
	}
	if r.memories == nil {
		r.memories = map[types.NamespacedName]*memory{}
	}
	m = &memory{
		uid: n.UID, writes: map[string][]time.Time{}, growing: map[string]time.Time{},
		joining: map[int32]time.Time{}, pods: map[int32]podHistory{}, pins: chainclient.Pins{},
	}
	r.memories[name] = m
	return m
}

// podHistory is which pod an ordinal has had, and when others from the same template took its place.
type podHistory struct {
	current, previous types.UID
	revision          string
	replaced          []time.Time
}

const (
	// After so many replacements within replacementWindow the cause is not a drain, but for example an eviction for
	// each new pod.
	manyReplacements  = 4
	replacementWindow = 10 * time.Minute
)

// recordPod notes the pod of an ordinal. It returns the UID of the pod before it if the ordinal has had
// manyReplacements within replacementWindow, and otherwise "".
func (m *memory) recordPod(ordinal int32, uid types.UID, revision string, now time.Time) (previous types.UID) {
	h := m.pods[ordinal]
	if h.revision != revision { // a rollout
		h = podHistory{revision: revision}
	} else if h.current != uid {
		h.previous = h.current
		h.replaced = append(h.replaced, now)
	}
	h.current = uid
	h.replaced = slices.DeleteFunc(h.replaced, func(t time.Time) bool { return now.Sub(t) >= replacementWindow })
	m.pods[ordinal] = h
	if len(h.replaced) < manyReplacements {
		return ""
	}
	return h.previous
}

func (r *Reconciler) forget(name types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.memories, name)
	forgetMetrics(name)
}

// recordChain stores the view of the chain, and decides by the operator's clock whether the chain is halted.
func (r *Reconciler) recordChain(n *v1alpha1.PoSNetwork, view *chainView) {
	m, now := r.memoryOf(n), r.Now()
	moved := m.chain == nil || m.chain.status.Height != view.status.Height
	switch {
	case view.status.Idle:
		m.dueSince = time.Time{}
	case moved || m.dueSince.IsZero():
		m.dueSince = now
	default:
		view.halted = now.Sub(m.dueSince) >= haltedAfter
	}
	m.chain, m.chainSeen = view, now
}

// haltedAfter is how long work may be due without a block. A round with an absent validator takes a second or two.
const haltedAfter = 30 * time.Second

// chainViewTTL is how long the last view of the chain is used when no node answers, in addition to the poll interval.
const chainViewTTL = 10 * time.Second

// recentChain is the last view of the chain; nil if it is too old.
func (r *Reconciler) recentChain(n *v1alpha1.PoSNetwork) *chainView {
	m := r.memoryOf(n)
	if m.chain == nil || r.Now().Sub(m.chainSeen) >= r.Config.PollInterval+chainViewTTL {
		return nil
	}
	earlier := *m.chain
	earlier.host = ""
	return &earlier
}

const (
	// After contestedWrites of the same content within contestedWindow, another write would not help.
	contestedWrites = 5
	contestedWindow = time.Minute
)

func (r *Reconciler) recordWrite(n *v1alpha1.PoSNetwork, writeKey string) {
	m, now := r.memoryOf(n), r.Now()
	recent := filter(m.writes[writeKey], func(t time.Time) bool { return now.Sub(t) < contestedWindow })
	m.writes[writeKey] = append(recent, now)
}

// contested reports whether the same content was written so often that another client must be reverting it.
func (r *Reconciler) contested(n *v1alpha1.PoSNetwork, writeKey string) bool {
	times := r.memoryOf(n).writes[writeKey]
	return len(times) >= contestedWrites && r.Now().Sub(times[len(times)-contestedWrites]) < contestedWindow
}
