package controllers

import (
	"cmp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/keys"
)

// observation is what one reconcile has found about a network. Only [Reconciler.observe] writes it. When a step changes
// the cluster, the later steps get a changed copy.
type observation struct {
	net       *v1alpha1.PoSNetwork
	set       *appsv1.StatefulSet             // nil if there is none yet
	templates desired.Templates               // the good and the failed pod template, as the StatefulSet records them
	pods      []*podView                      // the pods of the StatefulSet, by ordinal
	claims    []*corev1.PersistentVolumeClaim // including those of pods that were scaled away
	refusal   podRefusal                      // why missing pods are not created
	genesis   *storedGenesis                  // nil if none is stored
	chain     *chainView                      // nil if no node with a chain answers
	history   validatorHistory                // the validators that pods run or have run
	peering   map[int32]*corev1.Service       // the Services of spec.peering, by ordinal

	live            *corev1.ConfigMap // the settings that nodes reload; nil if the network has none
	begun           string            // the hash of the genesis, once its chain has had a block
	check           chainCheck        // whether the pods still have that chain
	newTransactions bool              // a transaction is final above the height in the status
	archived        desired.Archived  // how far the backup reaches, for the nodes

	recovery       recovering.State  // the recovery records for the pods
	invitedRecords *recovery.List    // those that came with an invitation; nil if none did
	keptRecoveries *corev1.ConfigMap // the durable copy of those that they have adopted; nil if there is none

	restore restoring.State // how far spec.restore is

	tls                   tlsView // the certificate of the API
	serviceAccountMissing bool    // spec.podTemplate.serviceAccountName names none that exists

	// volumes are the PersistentVolumes of the claims, by ordinal; nil where the operator cannot read one.
	volumes map[int32]*corev1.PersistentVolume

	failedRequests []string                  // the requests to nodes that have failed, for messages
	terminating    []*corev1.Pod             // the pods that are being deleted, including those of an earlier StatefulSet
	templateEdit   *templateEdit             // nil unless the pod template was changed by hand
	declared       desired.DeclaredRevisions // the pod templates as the operator wrote them

	invitation         *invitation.Invitation // the invitation to this chain; nil if there is none
	invitationProblems problems               // what is wrong with the ConfigMap that spec.join names
	foreignGenesis     bool                   // without spec.join, the genesis is that of another network
	treasury           chain.Address          // the account that bonds the declared stake; zero if unknown
	scheduledUpgrade   string                 // what nodes read as VERSION@HEIGHT; set only while spec.upgrade is pending

	private      bool           // the nodes are to be private
	tokenRefused bool           // a node has refused to describe the chain to the operator
	podIDs       desired.PodIDs // the peer ids that the pods have attested; empty unless private

	// The following fields are set only on a chain of version 2 of the protocol.
	params      *chain.Params
	account     *chainclient.Account // the treasury's account; nil if unknown
	steadyBonds steadyBonds          // nil if the account is unknown
	treasuryKey *keys.PrivateKey     // nil if the operator changes no stake
}

// afterClaims is the observation with the volume claims that a step has left.
func (o *observation) afterClaims(claims []*corev1.PersistentVolumeClaim) *observation {
	next := *o
	next.claims = claims
	return &next
}

// afterStatefulSet is the observation with the StatefulSet that a step has left.
func (o *observation) afterStatefulSet(set *appsv1.StatefulSet) *observation {
	next := *o
	next.set = set
	return &next
}

// afterGenesis is the observation with the genesis that a step has stored, if it has stored one.
func (o *observation) afterGenesis(created *storedGenesis) *observation {
	next := *o
	next.genesis = cmp.Or(created, o.genesis)
	return &next
}

// podRefusal is why the API server refuses to create missing pods, such as a quota.
type podRefusal struct {
	why     string // empty if it refuses none, or no pod is missing
	current bool   // it has refused a pod since they are missing
}

// storedGenesis is a genesis and the ConfigMap that holds it.
type storedGenesis struct {
	*chain.Genesis
	configMap *corev1.ConfigMap
}

// hash is empty without a genesis.
func (g *storedGenesis) hash() string {
	if g == nil {
		return ""
	}
	return g.Hash().String()
}

func (g *storedGenesis) hasValidator(a chain.Address) bool {
	return slices.ContainsFunc(g.Validators, func(v chain.GenesisValidator) bool { return v.Address == a })
}

// chainView is the chain as seen by the most advanced node.
type chainView struct {
	status     chainclient.Status
	validators chainclient.Validators
	host       string // the node that answered; empty if the view is from an earlier reconcile
	protocol   uint64 // the chain's version of the protocol
	halted     bool   // work is due and the height does not change
}

// hearsQuorum reports whether the validators that the node reports as online have a quorum.
func (c *chainView) hearsQuorum() bool {
	var online uint64
	for _, v := range c.validators.Validators {
		if v.Online {
			online += v.Stake
		}
	}
	return policy.Quorum(online, c.validators.TotalStake)
}

// allRunning reports whether there are pods and every wanted one runs, so that only the nodes are waited for.
func (o *observation) allRunning(wanted int32) bool {
	return len(o.pods) >= max(1, int(wanted)) && every(o.pods, (*podView).running)
}

// withGenesis are the pods whose nodes report a genesis.
func (o *observation) withGenesis() []*podView {
	return filter(o.pods, func(v *podView) bool { return v.node != nil && v.node.GenesisHash != "" })
}

// ordinals are those of the pods that match.
func (o *observation) ordinals(matches func(*podView) bool) (list []int32) {
	for _, v := range filter(o.pods, matches) {
		list = append(list, v.ordinal)
	}
	return list
}

// validator is what the chain has of a registered validator; the zero value for any other address.
func (o *observation) validator(a chain.Address) chainclient.Validator {
	if o.chain == nil {
		return chainclient.Validator{}
	}
	return find(o.chain.validators.Validators, func(v chainclient.Validator) bool { return v.Address == a })
}

func (o *observation) claim(ordinal int32) *corev1.PersistentVolumeClaim {
	name := desired.ClaimName(o.net.Name, ordinal)
	return find(o.claims, func(c *corev1.PersistentVolumeClaim) bool { return c.Name == name })
}

func bound(c *corev1.PersistentVolumeClaim) bool {
	return c != nil && c.Status.Phase == corev1.ClaimBound
}

func (o *observation) pod(ordinal int32) *podView {
	return find(o.pods, func(v *podView) bool { return v.ordinal == ordinal })
}

// knownGenesisHash is the hash of the genesis with which the network began; empty if there is none.
func (o *observation) knownGenesisHash() string {
	return cmp.Or(o.net.Status.GenesisHash, o.genesis.hash())
}

// mayBeStranger reports whether the answer for a pod may be that of another network's node, which has got its IP address.
// A node without a genesis is believed only until its volume claim records an address.
func (o *observation) mayBeStranger(v *podView) bool {
	known := o.knownGenesisHash()
	if known == "" || v.node.GenesisHash == known {
		return false
	}
	c := o.claim(v.ordinal)
	return v.node.GenesisHash != "" || c != nil && c.Annotations[desired.AddressAnnotation] != ""
}

// answeredAddress is the validator address that the node of an ordinal reports.
func (o *observation) answeredAddress(ordinal int32) (chain.Address, bool) {
	if v := o.pod(ordinal); v != nil && v.reportsAddress() && !o.mayBeStranger(v) {
		return v.node.Address, true
	}
	return chain.Address{}, false
}

// addressOnVolume is the validator address of an ordinal from its node, else from its volume claim.
func (o *observation) addressOnVolume(ordinal int32) (chain.Address, bool) {
	if a, ok := o.answeredAddress(ordinal); ok {
		return a, true
	}
	c := o.claim(ordinal)
	if c == nil {
		return chain.Address{}, false
	}
	a, err := chain.ParseAddress(c.Annotations[desired.AddressAnnotation])
	return a, err == nil
}

// address is the validator address of an ordinal: from its volume, else from status.
func (o *observation) address(ordinal int32) (chain.Address, bool) {
	if a, ok := o.addressOnVolume(ordinal); ok {
		return a, true
	}
	a, err := chain.ParseAddress(o.recorded(ordinal).Address)
	if err != nil || o.pod(ordinal) == nil || o.history.of(a).Lost {
		return chain.Address{}, false // no volume is known to have the recorded keys
	}
	return a, true
}

// recorded is what the last status has about an ordinal.
func (o *observation) recorded(ordinal int32) v1alpha1.ValidatorStatus {
	return find(o.net.Status.Validators, func(v v1alpha1.ValidatorStatus) bool { return v.Ordinal == ordinal })
}
